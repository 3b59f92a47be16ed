package dev.quorate.examples.demo;

import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.dataformat.csv.CsvFactory;
import com.fasterxml.jackson.dataformat.csv.CsvParser;
import com.fasterxml.jackson.dataformat.csv.CsvSchema;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;

/// Reads a CSV file by the names in its header. The separator is the one that gives a header with
/// all required columns; titles above the header and blank rows are skipped.
final class CsvRecords {
    private static final List<Character> SEPARATORS = List.of(',', ';', '\t', '|');
    private static final int HEADER_LINE_MAX = 50;
    private static final CsvFactory CSV =
            CsvFactory.builder().enable(CsvParser.Feature.TRIM_SPACES).build();

    private record Cells(char separator, int line, List<String> values) {
        List<String> names() {
            return values.stream().map(FileRecord::nameOf).toList();
        }

        /// The number of cells up to the last one that is not blank.
        int width() {
            int width = values.size();
            while (width > 0 && FileRecord.clean(values.get(width - 1)).isEmpty()) {
                width--;
            }
            return width;
        }

        List<String> missing(List<String> columns) {
            List<String> names = names();
            return columns.stream().filter(column -> !names.contains(column)).toList();
        }
    }

    private CsvRecords() {}

    static <T> List<T> read(
            DecodedFile file, List<String> columns, Function<FileRecord, T> convert) {
        Cells header = header(file, columns);
        List<String> names = header.names();
        List<T> rows = new ArrayList<>();
        scan(
                file,
                header.separator(),
                row -> {
                    if (row.line() > header.line() && !row.names().equals(names)) {
                        if (row.values().size() < header.width() || row.width() > header.width()) {
                            throw new BadDataFile(
                                    file.path(),
                                    row.line(),
                                    row.values().size()
                                            + " fields, but the header has "
                                            + header.width());
                        }
                        Map<String, String> fields = new LinkedHashMap<>();
                        columns.forEach(
                                name -> fields.put(name, row.values().get(names.indexOf(name))));
                        rows.add(convert.apply(new FileRecord(file.path(), row.line(), fields)));
                    }
                    return true;
                });
        if (rows.isEmpty()) {
            throw new BadDataFile(file.path(), header.line(), "no rows follow the header");
        }
        return rows;
    }

    /// The names in the first row, by the separator that gives the most.
    static List<String> firstRow(DecodedFile file) {
        List<Cells> candidates = new ArrayList<>();
        for (char separator : SEPARATORS) {
            try {
                scan(
                        file,
                        separator,
                        row -> {
                            candidates.add(row);
                            return false;
                        });
            } catch (BadDataFile _) {
                // a wrong separator can fail at quotes
            }
        }
        return candidates.stream()
                .max(Comparator.comparingInt(Cells::width))
                .map(row -> row.names().subList(0, row.width()))
                .orElseThrow(() -> new BadDataFile(file.path(), 1, "the file has no header"));
    }

    private static Cells header(DecodedFile file, List<String> columns) {
        List<Cells> candidates = new ArrayList<>();
        for (char separator : SEPARATORS) {
            try {
                scan(file, separator, row -> candidates.add(row) && row.line() < HEADER_LINE_MAX);
            } catch (BadDataFile _) {
                // a wrong separator can fail at quotes; errors of the right one recur in `read`
            }
        }
        Cells best = new Cells(',', 1, List.of());
        for (Cells row : candidates) {
            if (row.missing(columns).size() < best.missing(columns).size()) {
                best = row;
            }
        }
        if (!best.missing(columns).isEmpty()) {
            throw new BadDataFile(
                    file.path(),
                    best.line(),
                    "the header lacks " + String.join(", ", best.missing(columns)));
        }
        for (String column : columns) {
            if (Collections.frequency(best.names(), column) > 1) {
                throw new BadDataFile(file.path(), best.line(), "the header repeats " + column);
            }
        }
        return best;
    }

    /// Passes each row that is not blank to a visitor, until it returns false.
    private static void scan(DecodedFile file, char separator, Predicate<Cells> visitor) {
        int line = 1;
        try (CsvParser parser = CSV.createParser(file.text())) {
            parser.setSchema(CsvSchema.emptySchema().withColumnSeparator(separator));
            while (parser.nextToken() == JsonToken.START_ARRAY) {
                line = parser.currentLocation().getLineNr();
                List<String> values = new ArrayList<>();
                while (parser.nextToken() == JsonToken.VALUE_STRING) {
                    values.add(parser.getText());
                }
                Cells row = new Cells(separator, line, values);
                if (row.width() > 0 && !visitor.test(row)) {
                    return;
                }
            }
        } catch (IOException failure) {
            throw file.malformed("CSV", line, failure);
        }
    }
}
