package dev.quorate.examples.manual;

import static dev.quorate.tables.relation.Aggregate.average;
import static dev.quorate.tables.relation.Aggregate.count;
import static dev.quorate.tables.relation.Aggregate.quantiles;
import static dev.quorate.tables.relation.Aggregate.sum;
import static dev.quorate.tables.relation.Expr.column;
import static dev.quorate.tables.relation.SortKey.descending;

import dev.quorate.api.ReadLevel;
import dev.quorate.node.Queries;
import dev.quorate.node.Quorate;
import dev.quorate.query.Formats;
import dev.quorate.query.GatherOperation;
import dev.quorate.query.Receipt;
import dev.quorate.tables.Approximation;
import dev.quorate.tables.Column;
import dev.quorate.tables.Row;
import dev.quorate.tables.Scannable;
import dev.quorate.tables.Shapes;
import dev.quorate.tables.Table;
import dev.quorate.tables.array.TiledArray;
import dev.quorate.tables.graph.Graph;
import dev.quorate.tables.relation.JoinKind;
import dev.quorate.tables.relation.Relation;
import dev.quorate.tables.search.Hit;
import dev.quorate.tables.search.Spatial;
import dev.quorate.tables.search.Text;
import dev.quorate.tables.search.Vectors;
import dev.quorate.tables.series.TimeSeries;
import dev.quorate.tables.store.TableClient;
import dev.quorate.tables.store.Tables;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The examples of `docs/queries.md`.
final class QueryExamples {
    static final Table AIRPORTS =
            Table.of(
                    "airports",
                    Column.text("name"),
                    Column.string("state"),
                    Column.shape("place"),
                    Column.vector("traffic", 3, Column.Search.COSINE));
    static final Table FLIGHTS =
            Table.of(
                    "flights", Column.string("from"), Column.string("to"), Column.integer("delay"));

    static final GatherOperation<Scannable, String, Long> COUNT_ROWS =
            GatherOperation.of(
                    "count-rows",
                    Scannable.class,
                    Formats.TEXT,
                    Formats.LONG,
                    (view, vshards, table, budget) -> {
                        long rows = 0;
                        for (var at = view.scan(Table.of(table), vshards, budget); at.next(); ) {
                            rows++;
                        }
                        return rows;
                    },
                    (_, left, right) -> left + right);

    private QueryExamples() {}

    static Quorate start(Path directory) {
        return Quorate.startSingle(directory, Tables.in(directory.resolve("data")));
    }

    static void write(Quorate node) {
        TableClient tables = new TableClient(node);
        tables.put(
                AIRPORTS,
                List.of(
                        AIRPORTS.row(
                                "SLC",
                                "Salt Lake City",
                                "UT",
                                Shapes.point(-111.98, 40.79),
                                new float[] {9, 4, 1}),
                        AIRPORTS.row(
                                "DEN",
                                "Denver",
                                "CO",
                                Shapes.point(-104.67, 39.86),
                                new float[] {2, 5, 8})));
        tables.put(FLIGHTS, FLIGHTS.row("f1", "SLC", "DEN", 12));
    }

    static List<Hit> byName(Queries all) {
        return Text.of(AIRPORTS, "name").fetch("name").search(all, "lake regional", 10);
    }

    static List<Row> mostDelayed(Queries all) {
        return Relation.of(FLIGHTS)
                .where(column("delay").gt(0))
                .groupBy(List.of("from"), count(), average(column("delay")))
                .orderBy(descending("count"))
                .limit(10)
                .list(all);
    }

    static List<Row> perState(Queries all) {
        return Relation.of(FLIGHTS)
                .join(JoinKind.INNER, Relation.of(AIRPORTS).as("a"), "from", "a._key")
                .groupBy(List.of("a.state"), count())
                .list(all);
    }

    static List<Map.Entry<Object, Double>> hubs(Queries all) {
        return Graph.of(FLIGHTS, "from", "to").pageRank(all).top(5);
    }

    static List<Hit> similar(Queries all) {
        return Vectors.of(AIRPORTS, "traffic")
                .where(column("state").ne("UT"))
                .nearest(all, new float[] {9, 4, 1}, 10)
                .hits();
    }

    static List<Hit> nearby(Queries all) {
        return Spatial.of(AIRPORTS, "place").withinDistance(all, Shapes.point(-105, 40), 100_000);
    }

    static double median(TableClient tables, Queries all, long now) {
        TimeSeries delays = new TimeSeries("delays", Duration.ofDays(7));
        tables.put(delays.table(), delays.point("SLC", now, 12));
        List<Row> days =
                TimeSeries.buckets(
                                delays.points(all, "SLC", now - 86_400_000, now + 1),
                                Duration.ofDays(1),
                                quantiles(TimeSeries.VALUE, 200))
                        .list(all);
        return days.getLast().get("quantiles", Approximation.Quantiles.class).at(0.5);
    }

    static List<Row> rainPerColumn(TableClient tables, Queries all) {
        TiledArray rain =
                new TiledArray(
                        "rain",
                        new TiledArray.Dimension("x", 16),
                        new TiledArray.Dimension("y", 16));
        tables.put(rain.table(), rain.cell(new long[] {3, -20}, 0.5));
        return rain.slice(new long[] {0, -50}, new long[] {9, 50})
                .groupBy(List.of("x"), sum(column("value")))
                .list(all);
    }

    static long total(Quorate node) {
        return node.service(Accounts.ACCOUNTS).readEach(new Accounts.Sum()).stream()
                .mapToLong(Long::longValue)
                .sum();
    }

    static long countFlights(Quorate node) {
        node.queries().register(COUNT_ROWS);
        return node.queries().within(Duration.ofSeconds(2)).gather(COUNT_ROWS, "flights");
    }

    static boolean neverFewer(Queries all) {
        List<Receipt> receipts = new ArrayList<>();
        long first = Relation.of(FLIGHTS).count(all.onReceipt(receipts::add));
        long second =
                Relation.of(FLIGHTS).count(all.level(ReadLevel.LOCAL).atLeast(receipts.getLast()));
        return second >= first;
    }

    static Table rewrite(TableClient tables) {
        Table next = Table.of("flights2", Column.text("from"), Column.real("delay"));
        try (Stream<Row> rows = tables.storedRows("flights")) {
            tables.load(
                    next,
                    rows.map(old -> next.row(old.key(), old.get("from"), old.get("delay")))
                            .iterator(),
                    _ -> {});
        }
        tables.drop("flights");
        return next;
    }
}
