package dev.quorate.examples.demo;

import dev.quorate.tables.Column;
import dev.quorate.tables.Row;
import dev.quorate.tables.Shapes;
import dev.quorate.tables.Table;
import dev.quorate.tables.array.TiledArray;
import dev.quorate.tables.series.TimeSeries;
import dev.quorate.tables.store.TableClient;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/// Declares and loads the tables of the demo.
final class DemoTables {
    static final Table AIRPORTS =
            Table.of(
                    "airports",
                    Column.string("code"),
                    Column.text("name"),
                    Column.string("state"),
                    Column.shape("at"));
    static final Table ROUTES =
            Table.of("routes", Column.string("origin"), Column.string("destination"));
    static final Table FLIGHTS = Table.of("flights", Column.string("origin"));
    static final Table SCHEDULES =
            Table.of(
                    "schedules",
                    Column.string("code"),
                    Column.vector("hours", DemoData.HOURS, Column.Search.COSINE));
    static final TimeSeries DELAYS = new TimeSeries("delays", Duration.ofDays(1));
    static final TiledArray RAINFALL =
            new TiledArray(
                    "rainfall",
                    new TiledArray.Dimension("row", 16),
                    new TiledArray.Dimension("column", 16));

    private static final int BATCH_ROWS = 5_000;

    private DemoTables() {}

    static void load(TableClient client, Map<Table, List<Row>> tables) {
        DemoProgress progress =
                new DemoProgress(
                        "Loading", tables.values().stream().mapToInt(List::size).sum(), "rows");
        int done = 0;
        for (Map.Entry<Table, List<Row>> table : tables.entrySet()) {
            // rows with the same tag become neighbours, and share a command
            List<Row> rows =
                    table.getValue().stream().sorted(Comparator.comparing(Row::key)).toList();
            for (int from = 0; from < rows.size(); from += BATCH_ROWS) {
                List<Row> batch = rows.subList(from, Math.min(rows.size(), from + BATCH_ROWS));
                client.put(table.getKey(), batch);
                done += batch.size();
                progress.accept(done);
            }
        }
    }

    static Map<Table, List<Row>> rowsOf(DemoData data) {
        Map<Table, List<Row>> tables = new LinkedHashMap<>();
        tables.put(
                AIRPORTS,
                data.airports().stream()
                        .map(one ->
                                AIRPORTS.row(
                                        one.code(),
                                        one.code(),
                                        one.name(),
                                        one.state(),
                                        one.hasPosition()
                                                ? Shapes.point(one.longitude(), one.latitude())
                                                : null))
                        .toList());
        tables.put(
                ROUTES,
                numbered(
                        data.routes().size(),
                        i -> {
                            DemoData.Route route = data.routes().get(i);
                            return ROUTES.row(
                                    "{" + route.origin() + "}" + i,
                                    route.origin(),
                                    route.destination());
                        }));
        tables.put(
                FLIGHTS,
                numbered(
                        data.flights().size(),
                        i -> {
                            String origin = data.flights().get(i).origin();
                            return FLIGHTS.row("{" + origin + "}" + i, origin);
                        }));
        tables.put(
                SCHEDULES,
                data.schedules().entrySet().stream()
                        .map(one -> SCHEDULES.row(one.getKey(), one.getKey(), one.getValue()))
                        .toList());
        tables.put(
                DELAYS.table(),
                data.flights().stream()
                        .filter(DemoData.Flight::hasDelay)
                        .map(one -> DELAYS.point("departure", one.epochMillis(), one.delay()))
                        .toList());
        List<Double> rain = data.rainfall().values();
        int width = data.rainfall().width();
        tables.put(
                RAINFALL.table(),
                IntStream.range(0, rain.size())
                        .filter(i -> !rain.get(i).isNaN())
                        .mapToObj(
                                i -> RAINFALL.cell(new long[] {i / width, i % width}, rain.get(i)))
                        .toList());
        return tables;
    }

    private static List<Row> numbered(int count, IntFunction<Row> row) {
        return IntStream.range(0, count).mapToObj(row).toList();
    }
}
