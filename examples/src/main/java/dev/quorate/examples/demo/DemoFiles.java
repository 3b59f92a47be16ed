package dev.quorate.examples.demo;

import dev.quorate.examples.demo.DemoData.Airport;
import dev.quorate.examples.demo.DemoData.Flight;
import dev.quorate.examples.demo.DemoData.Rainfall;
import dev.quorate.examples.demo.DemoData.Route;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import java.util.stream.Stream;

/// Finds and reads the files of `--data`. Methods throw a [BadDataFile].
final class DemoFiles {
    static final int COUNT = 4;

    private static final List<String> FOLDERS = List.of("flights", "array", "data");

    private DemoFiles() {}

    /// Reads all files.
    ///
    /// @param progress gets the number of files read so far
    static DemoData read(Path directory, IntConsumer progress) {
        if (!Files.isDirectory(directory)) {
            throw new BadDataFile(
                    directory.toString(),
                    Files.exists(directory) ? "not a directory" : "no such directory");
        }
        List<Airport> airports = airports(find(directory, "airports.csv"));
        progress.accept(1);
        List<Route> routes = routes(find(directory, "flights-airport.csv"));
        progress.accept(2);
        List<Flight> flights = flights(find(directory, "flights-20k.json"));
        progress.accept(3);
        Rainfall rainfall = rainfall(find(directory, "annual-precip.json"));
        progress.accept(COUNT);
        return new DemoData("read from " + directory, airports, routes, flights, rainfall);
    }

    private static Path find(Path directory, String name) {
        return Stream.concat(
                        Stream.of(directory),
                        FOLDERS.stream()
                                .flatMap(folder -> named(directory, folder))
                                .filter(Files::isDirectory))
                .flatMap(folder -> named(folder, name))
                .findFirst()
                .orElseThrow(() ->
                        new BadDataFile(
                                directory.resolve(name).toString(),
                                "no such file, also not in the folders "
                                        + String.join(", ", FOLDERS)));
    }

    /// The entries with a name in any letter case; lower case first.
    private static Stream<Path> named(Path directory, String name) {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries
                    .filter(entry -> name.equalsIgnoreCase(String.valueOf(entry.getFileName())))
                    .sorted()
                    .toList()
                    .reversed()
                    .stream();
        } catch (IOException failure) {
            throw DecodedFile.unreadable(directory, failure);
        }
    }

    static List<Airport> airports(Path file) {
        Map<String, Integer> lines = new HashMap<>();
        List<Airport> airports =
                CsvRecords.read(
                        DecodedFile.read(file),
                        List.of("iata", "name", "state", "latitude", "longitude"),
                        row -> {
                            String code = row.code("iata");
                            Integer earlier = lines.put(code, row.line());
                            if (earlier != null) {
                                throw row.error("airport " + code + " is also in line " + earlier);
                            }
                            return new Airport(
                                    code,
                                    row.optional("name"),
                                    row.optional("state"),
                                    row.degrees("longitude", 180),
                                    row.degrees("latitude", 90));
                        });
        if (airports.stream().noneMatch(Airport::hasPosition)) {
            throw new BadDataFile(file, 1, "no airport has a latitude and a longitude");
        }
        return airports;
    }

    static List<Route> routes(Path file) {
        return CsvRecords.read(
                DecodedFile.read(file),
                List.of("origin", "destination"),
                row -> new Route(row.code("origin"), row.code("destination")));
    }

    static List<Flight> flights(Path file) {
        List<Flight> flights =
                JsonRecords.read(
                        DecodedFile.read(file),
                        row ->
                                new Flight(
                                        row.code("origin"),
                                        row.time("date"),
                                        row.measurement("delay")),
                        (_, _) -> {});
        if (flights.stream().noneMatch(Flight::hasDelay)) {
            throw new BadDataFile(file, 1, "delay is missing in every object");
        }
        return flights;
    }

    static Rainfall rainfall(Path file) {
        List<Double> values = new ArrayList<>();
        List<FileRecord> grids =
                JsonRecords.read(
                        DecodedFile.read(file),
                        grid -> grid,
                        (name, element) -> {
                            if (name.equals("values")) {
                                values.add(element.measurement(name));
                            }
                        });
        FileRecord grid = grids.getLast();
        if (grids.size() > 1) {
            throw grid.error("expected one object with width, height and values");
        }
        int width = size(grid, "width");
        int height = size(grid, "height");
        if ((long) width * height != values.size()) {
            throw grid.error(
                    "values has "
                            + values.size()
                            + " numbers, expected "
                            + height
                            + " rows of "
                            + width);
        }
        return new Rainfall(width, values);
    }

    private static int size(FileRecord grid, String name) {
        double size = grid.number(name);
        if (size < 1 || size != (int) size) {
            throw grid.invalid(name, "a positive integer");
        }
        return (int) size;
    }
}
