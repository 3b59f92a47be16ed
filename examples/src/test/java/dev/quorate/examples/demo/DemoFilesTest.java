package dev.quorate.examples.demo;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.examples.demo.DemoData.Airport;
import dev.quorate.examples.demo.DemoData.Flight;
import dev.quorate.examples.demo.DemoData.Rainfall;
import dev.quorate.examples.demo.DemoData.Route;
import dev.quorate.tables.Column;
import dev.quorate.tables.Table;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Files as people save them give the same rows as clean ones, or an error with their line.
class DemoFilesTest {
    private static final String HEADER = "iata,name,state,latitude,longitude\n";
    private static final String CLEAN = HEADER + "ZRH,\"Zürich, Kloten\",ZH,47.5,8.5\n";
    private static final String FLIGHT =
            "{\"date\":\"2001/01/31 18:05\",\"delay\":-5,\"origin\":\"ZRH\"}";
    private static final Airport ZURICH = new Airport("ZRH", "Zürich, Kloten", "ZH", 8.5, 47.5);

    @Test
    void otherEncodingsAreRefused(@TempDir Path directory) throws IOException {
        for (Charset charset : List.of(UTF_16, UTF_16LE, Charset.forName("windows-1252"))) {
            Path file = Files.writeString(directory.resolve("a.csv"), CLEAN, charset);
            assertThatThrownBy(() -> DemoFiles.airports(file))
                    .hasMessage(file + ": not UTF-8 text; save the file as CSV or JSON in UTF-8");
        }
    }

    @Test
    void otherSeparatorsAreRefused(@TempDir Path directory) throws IOException {
        for (String text : List.of("a;b\n1;2", "a\tb\n1\t2", "a|b\n1|2", "\"a\";\"b\"\n1;2")) {
            Path file = Files.writeString(directory.resolve("a.csv"), text);
            assertThatThrownBy(() -> OwnTable.read(file))
                    .hasMessageContainingAll(file.toString(), "save the file with commas");
        }
    }

    @Test
    void aTableWithoutAHeaderIsRefused(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("a.csv"), "ZRH,47.5\nGVA,46.2\n");
        assertThatThrownBy(() -> OwnTable.read(file)).hasMessageContaining("must name the columns");
    }

    @Test
    void layoutsGiveTheSameRows(@TempDir Path directory) throws IOException {
        for (String text :
                List.of(
                        "\uFEFF" + CLEAN,
                        CLEAN.replace("\n", "\r\n"),
                        "\n" + CLEAN.replace("\n", "\n\n,,,,\n"),
                        "Name,IATA,State,Longitude,Latitude\n"
                                + "\"Zürich, Kloten\", ZRH ,ZH,8.5,47.5,")) {
            Path file = Files.writeString(directory.resolve("a.csv"), text);
            assertThat(DemoFiles.airports(file)).as(text).containsExactly(ZURICH);
        }
    }

    @Test
    void filesAreFoundInFoldersInAnyLetterCase(@TempDir Path directory) throws IOException {
        Path folder = Files.createDirectories(directory.resolve("données/Data"));
        Files.writeString(folder.resolve("Airports.CSV"), CLEAN);
        Files.writeString(folder.resolve("flights-airport.csv"), "origin,destination\nZRH,GVA\n");
        Files.writeString(folder.resolve("flights-20k.json"), "[" + FLIGHT + "]");
        assertThatThrownBy(() -> DemoFiles.read(directory.resolve("données"), _ -> {}))
                .hasMessageContaining("annual-precip.json: no such file");
        Files.writeString(
                folder.resolveSibling("annual-precip.json"),
                "{\"Width\":2,\"height\":1,\"scale\":[1],\"values\":[3,4.5]}");

        DemoData data = DemoFiles.read(directory.resolve("données"), _ -> {});

        assertThat(data.airports()).containsExactly(ZURICH);
        assertThat(data.routes()).containsExactly(new Route("ZRH", "GVA"));
        assertThat(data.flights())
                .containsExactly(new Flight("ZRH", LocalDateTime.of(2001, 1, 31, 18, 5), -5));
        assertThat(data.rainfall()).isEqualTo(new Rainfall(2, List.of(3.0, 4.5)));
    }

    @Test
    void aMissingNumberAffectsOnlyItsValue(@TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve("airports.csv"), CLEAN + "GVA,Geneva,GE,,\n");
        Files.writeString(
                directory.resolve("flights-airport.csv"), "origin,destination\nZRH,GVA\n");
        Files.writeString(
                directory.resolve("flights-20k.json"), FLIGHT + FLIGHT.replace("-5", "null"));
        Files.writeString(
                directory.resolve("annual-precip.json"),
                "{\"width\":2,\"height\":1,\"values\":[null,4.5]}");
        var tables = DemoContent.of(DemoFiles.read(directory, _ -> {})).tables();
        assertThat(
                        List.of(
                                DemoTables.AIRPORTS,
                                DemoTables.FLIGHTS,
                                DemoTables.DELAYS.table(),
                                DemoTables.RAINFALL.table()))
                .map(table -> tables.get(table).size())
                .containsExactly(2, 2, 1, 1);
    }

    @Test
    void anyFileBecomesATableWithInferredTypes(@TempDir Path directory) throws IOException {
        Table table =
                Table.of("data", Column.string("zip_code"), Column.integer("n"), Column.real("r"));
        for (String text :
                List.of(
                        "Zip Code,n,r\n007,1,2\n[1],,2.5\n",
                        "[{\"zip code\":\"007\",\"n\":1,\"r\":2},{\"r\":2.5,\"n\":null,\"zip"
                                + " code\": [1] }]")) {
            assertThat(OwnTable.read(Files.writeString(directory.resolve("own"), text)).tables())
                    .containsEntry(
                            table,
                            List.of(table.row("1", "007", 1, 2), table.row("2", "[1]", null, 2.5)));
        }
    }

    @Test
    void csvErrorsNameFileLineAndCause(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("a.csv");
        Function<Path, ?> read = DemoFiles::airports;
        refuses(file, read, "", "1: the file is empty");
        refuses(file, read, HEADER, "1: no rows");
        refuses(file, read, "Airports\n" + CLEAN, "1: the header lacks iata; the first row must");
        refuses(file, OwnTable::read, "Airports\n" + CLEAN, "2: 5 fields, but the header has 1;");
        refuses(file, read, CLEAN + CLEAN, "3: a second header");
        refuses(file, read, "\niata,name,state,latitude\n", "2: the header lacks longitude");
        refuses(file, read, CLEAN + "\nGVA,Gen", "4: 2 fields, but the header has 5");
        refuses(file, read, CLEAN + "GVA,\"Gen\n\n", "3: invalid or truncated CSV");
        refuses(file, read, CLEAN + "A,\"a\nb\",c,1,2\nB,b,c,91,2", "5: latitude is \"91\"");
        refuses(file, read, CLEAN + "zrh,b,c,1,2", "3: airport ZRH is also in line 2");
    }

    @Test
    void jsonErrorsNameFileLineAndCause(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("a.json");
        Function<Path, ?> read = DemoFiles::flights;
        refuses(file, read, "[]", "1: the file has no JSON objects");
        refuses(file, read, "[\n" + FLIGHT, "2: invalid or truncated JSON");
        refuses(file, read, FLIGHT.replace("-5", "null"), "1: delay is missing in every object");
        refuses(file, read, FLIGHT.replace("2001/01/31", "01/02/2001"), "1: date is \"01/02/2001");
        refuses(
                file,
                DemoFiles::rainfall,
                "{\"width\":2,\"height\":2,\"values\":[1]}",
                "1: values has 1 numbers");
    }

    private static void refuses(Path file, Function<Path, ?> read, String text, String error)
            throws IOException {
        Files.writeString(file, text);
        assertThatThrownBy(() -> assertThat(read.apply(file)).isNull())
                .isInstanceOf(BadDataFile.class)
                .hasMessageStartingWith(file + ", line " + error)
                .hasMessageNotContaining("\n");
    }

    @Test
    void numbersThatDependOnTheLocaleAreRefused(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("a.csv");
        refuses(file, OwnTable::read, "item,price\ntea,\"19,99\"", "2: price is \"19,99\"");
        Table table = Table.of("data", Column.string("item"), Column.real("kg"));
        assertThat(OwnTable.read(Files.writeString(file, "item,kg\ntea,1.200")).tables().get(table))
                .contains(table.row("1", "tea", 1.2));
    }
}
