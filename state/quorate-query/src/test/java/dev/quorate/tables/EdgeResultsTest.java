package dev.quorate.tables;

import static dev.quorate.tables.relation.Expr.column;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.node.Queries;
import dev.quorate.node.Quorate;
import dev.quorate.node.RejectedException;
import dev.quorate.tables.relation.Aggregate;
import dev.quorate.tables.relation.JoinKind;
import dev.quorate.tables.relation.Relation;
import dev.quorate.tables.relation.SortKey;
import dev.quorate.tables.search.Geofences;
import dev.quorate.tables.search.Hit;
import dev.quorate.tables.search.Spatial;
import dev.quorate.tables.search.Text;
import dev.quorate.tables.search.Vectors;
import dev.quorate.tables.series.TimeSeries;
import dev.quorate.tables.store.TableClient;
import dev.quorate.tables.store.WriteFailed;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.locationtech.jts.geom.CoordinateFilter;
import org.locationtech.jts.geom.Geometry;
import org.locationtech.jts.geom.Point;

/// Results at the limits of numbers, sizes, the map and the calendar.
class EdgeResultsTest {
    @TempDir static Path directory;
    private static Quorate node;
    private static TableClient client;
    private static Queries all;

    @BeforeAll
    static void start() {
        node = Quorate.startSingle(directory, TableNodes.tables(directory));
        client = new TableClient(node);
        all = node.queries().within(TableNodes.LIMIT);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @ParameterizedTest
    @CsvSource({"EUCLIDEAN, 0, 1e-5", "COSINE, 1000, 0.3", "DOT_PRODUCT, 0, 1e-5"})
    void closeVectorsAreRankedExactly(Column.Search metric, double mean, double deviation) {
        Table table = Table.of("close-" + metric, Column.vector("v", 4, metric));
        Random random = new Random(1);
        Supplier<float[]> vectors =
                () -> {
                    float[] vector = new float[4];
                    for (int i = 0; i < vector.length; i++) {
                        vector[i] = (float) random.nextGaussian(mean, deviation);
                    }
                    return vector;
                };
        client.put(
                table,
                IntStream.range(0, 400)
                        .mapToObj(i -> table.row("{a}" + i, (Object) vectors.get()))
                        .toList());
        Vectors search = Vectors.of(table, "v");
        for (int candidates : List.of(1, 64, 10_000)) {
            float[] target = vectors.get();
            assertThat(search.candidates(candidates).nearest(all, target, 10).hits())
                    .isEqualTo(search.exact(all, target, 10));
        }
    }

    @Test
    void everyAcceptedFenceCanBeRead() {
        Geofences fences = new Geofences(node);
        Geometry overlapping =
                Shapes.parse(
                        "GEOMETRYCOLLECTION(POLYGON((170 0,-170.1 0,-170.1 10,170 10,170"
                                + " 0)),POLYGON((165 5,175 5,175 15,165 15,165 5)))");
        assertThat(Shapes.normalize("again", overlapping).equalsExact(overlapping)).isTrue();
        fences.define("pacific", overlapping);
        fences.define("tiny", Shapes.box(0, 0, 1e-20, 1e-20));
        fences.define("east", Shapes.box(170, 50, 180, 60));
        node.service(Geofences.FENCES)
                .write(
                        "fences",
                        new Geofences.Definition(
                                "old", "MULTIPOLYGON(((1 1,5 1,5 5,1 1)),((2 1,6 1,6 5,2 1)))"));
        Map.of(
                        "pacific",
                        Shapes.point(-170.1, 5),
                        "tiny",
                        Shapes.point(1e-20, 0),
                        "east",
                        Shapes.point(-180, 55),
                        "old",
                        Shapes.point(4, 2))
                .forEach((name, at) ->
                        assertThat(fences.report(name, at).entered()).containsExactly(name));
    }

    /// The oracle is JTS on the same shapes around longitude 0.
    @Test
    void theAntimeridianIsLikeAnyOtherMeridian() {
        List<Geometry> shapes =
                Stream.of(
                                "POINT(0 0)",
                                "POINT(0 4)",
                                "POINT(2 0)",
                                "LINESTRING(-2 0,2 0)",
                                "LINESTRING(0 -1,0 1)",
                                "LINESTRING(0 0,2 2)",
                                "LINESTRING(-2 -2,0 0)",
                                "POLYGON((-4 -4,4 -4,4 4,-4 4,-4 -4))",
                                "POLYGON((0 -2,2 -2,2 2,0 2,0 -2))",
                                "POLYGON((-2 -2,0 -2,0 2,-2 2,-2 -2))",
                                "POLYGON((-1 -1,1 -1,0 1,-1 -1))",
                                "POLYGON((-5 -5,5 -5,5 5,-5 5,-5 -5),(-1 -1,1 -1,1 1,-1 1,-1 -1))")
                        .map(Shapes::parse)
                        .toList();
        Table table = Table.of("seam", Column.shape("at"));
        client.put(
                table,
                shapes.stream()
                        .map(shape -> table.row(shape.toText(), turned(shape, 180)))
                        .toList());
        Spatial search = Spatial.of(table, "at");
        for (Geometry shape : shapes) {
            for (int side : List.of(-180, 180)) {
                BiConsumer<List<Hit>, Predicate<Geometry>> check =
                        (hits, oracle) ->
                                assertThat(hits)
                                        .as("%s at %d", shape, side)
                                        .map(Hit::key)
                                        .containsExactlyInAnyOrderElementsOf(
                                                shapes.stream()
                                                        .filter(oracle)
                                                        .map(Geometry::toText)
                                                        .toList());
                Geometry asked = turned(shape, side);
                check.accept(search.intersecting(all, asked), shape::intersects);
                check.accept(search.inside(all, asked), shape::contains);
                check.accept(search.containing(all, asked), shape::within);
                if (asked instanceof Point point) {
                    check.accept(search.withinDistance(all, point, 0), shape::intersects);
                }
            }
        }
        client.put(
                table,
                List.of(
                        table.row("pole", Shapes.point(10, 90)),
                        table.row("cap", Shapes.box(-180, 80, 180, 90))));
        assertThat(search.intersecting(all, Shapes.point(-70, 90))).hasSize(2);
        assertThat(search.containing(all, Shapes.point(-70, 90))).hasSize(2);
        assertThat(search.containing(all, Shapes.point(180, 85))).hasSize(1);
    }

    private static Geometry turned(Geometry shape, int side) {
        Geometry turned = shape.copy();
        turned.apply(
                (CoordinateFilter)
                        at -> at.setX(at.x == 0 ? side : at.x - Math.copySign(180, at.x)));
        turned.geometryChanged();
        return turned;
    }

    @Test
    void aLatePointFailsAloneAndALoadCanBeRepeated() {
        for (int attempt = 0; attempt < 2; attempt++) {
            TimeSeries series = new TimeSeries("late", Duration.ofDays(1));
            client.refuseBelow(series.table(), "time", 1_000);
            List<Row> rows =
                    IntStream.range(0, 600)
                            .mapToObj(i -> series.point("s" + i, i < 100 ? 5 : 5_000, 1, ""))
                            .toList();
            assertThatThrownBy(() -> client.load(series.table(), rows.iterator(), _ -> {}))
                    .isInstanceOfSatisfying(
                            WriteFailed.class,
                            failed ->
                                    assertThat(failed.parts())
                                            .flatMap(WriteFailed.Part::keys)
                                            .containsExactlyInAnyOrderElementsOf(
                                                    rows.stream()
                                                            .limit(100)
                                                            .map(Row::key)
                                                            .toList()));
            assertThat(Relation.of(series.table()).count(all)).isEqualTo(500);
        }
    }

    @Test
    @Tag("full")
    void loadsSetsAndHitsMayExceedOneMessage() {
        Table table =
                Table.of(
                        "large",
                        Column.string("s"),
                        Column.text("t"),
                        Column.shape("at"),
                        Column.integer("n"));
        client.refuseBelow(table, "n", 1);
        assertThatThrownBy(() ->
                        client.load(
                                table,
                                IntStream.rangeClosed(0, 600)
                                        .mapToObj(i ->
                                                table.row(
                                                        i == 0 ? "late" : "{a}" + i,
                                                        i + "x".repeat(30_000),
                                                        "word",
                                                        Shapes.point(i / 10.0, 0),
                                                        i))
                                        .iterator(),
                                _ -> {}))
                .isInstanceOf(WriteFailed.class);
        Aggregate distinct = Aggregate.countDistinct(column("s"));
        assertThat(Relation.of(table).aggregate(distinct).single(all.memory(8 << 20)).values())
                .isEqualTo(Tuple.of(600L));
        assertThat(Relation.of(table).aggregate(distinct, Aggregate.count()).single(all).values())
                .isEqualTo(Tuple.of(600L, 600L));
        assertThat(Text.of(table, "t").fetch("s").search(all, "word", 590))
                .map(Hit::key)
                .hasSize(590)
                .isSorted();
        assertThat(Spatial.of(table, "at").fetch("s").withinDistance(all, Shapes.point(0, 0), 1e8))
                .map(Hit::score)
                .hasSize(600)
                .isSorted();
    }

    @Test
    void bucketsFollowACalendarOrAnOrigin() {
        TimeSeries series = new TimeSeries("hours", Duration.ofDays(7));
        // from midnight on Saturday in Berlin; the Sunday has 23 hours, and the Monday is 1 April
        Instant first = Instant.parse("2024-03-29T23:00:00Z");
        client.put(
                series.table(),
                IntStream.range(0, 72)
                        .mapToObj(i -> series.point("s", first.toEpochMilli() + i * 3_600_000L, 1))
                        .toList());
        Relation points = Relation.of(series.table());
        Function<Relation, List<String>> shown =
                buckets ->
                        buckets.list(all).stream()
                                .map(row ->
                                        Instant.ofEpochMilli(row.getLong("bucket"))
                                                        .toString()
                                                        .substring(5, 13)
                                                + " "
                                                + row.get("count"))
                                .toList();
        Map.of(
                        ChronoUnit.DAYS,
                        List.of("03-29T23 24", "03-30T23 23", "03-31T22 24", "04-01T22 1"),
                        ChronoUnit.WEEKS,
                        List.of("03-24T23 47", "03-31T22 25"),
                        ChronoUnit.MONTHS,
                        List.of("02-29T23 47", "03-31T22 25"),
                        ChronoUnit.YEARS,
                        List.of("12-31T23 72"))
                .forEach((unit, expected) ->
                        assertThat(
                                        shown.apply(
                                                TimeSeries.buckets(
                                                        points,
                                                        unit,
                                                        ZoneId.of("Europe/Berlin"),
                                                        Aggregate.count())))
                                .isEqualTo(expected));
        assertThat(
                        shown.apply(
                                TimeSeries.buckets(
                                        points, Duration.ofDays(2), first, Aggregate.count())))
                .containsExactly("03-29T23 48", "03-31T23 24");
    }

    @Test
    void anOverflowIsTheSameErrorInEveryPlanAndAJoinNamesItsTables() {
        Table table = Table.of("huge", Column.integer("n"));
        client.put(table, List.of(table.row("a", Long.MAX_VALUE), table.row("b", 1)));
        Relation rows = Relation.of(table);
        Relation joined = rows.join(JoinKind.ANTI, Relation.of(Table.of("none")), "_key", "_key");
        for (Relation source :
                List.of(rows, joined, rows.limit(5), rows.orderBy(SortKey.ascending("n")))) {
            for (Relation overflow :
                    List.of(
                            source.aggregate(Aggregate.sum(column("n"))),
                            source.with("m", column("n").plus(1)))) {
                assertThatThrownBy(() -> overflow.list(all))
                        .isInstanceOf(RejectedException.class)
                        .hasMessageContaining("exceeds 64 bits");
            }
        }
        try (Stream<Row> _ = joined.stream(all)) {
            assertThat(all.running().queries().toString()).contains("quorate.join huge, none");
        }
    }

    @Test
    void pagesContinueThroughAProjection() {
        Table table = Table.of("pages", Column.string("other"), Column.integer("n"));
        client.put(
                table,
                IntStream.range(0, 20)
                        .mapToObj(i ->
                                table.row(
                                        "k" + i,
                                        i % 2 == 0 ? null : "x",
                                        i % 5 == 0 ? null : (Object) (i % 3)))
                        .toList());
        Relation sorted = Relation.of(table).orderBy(SortKey.descending("n"));
        Relation selected = sorted.select("n", "_key").as("p");
        List<Row> expected = selected.list(all);
        for (int i = 0; i < 20; i++) {
            assertThat(selected.limit(3).after(expected.get(i)).list(all))
                    .isEqualTo(expected.subList(i + 1, Math.min(20, i + 4)));
        }
        for (Relation lacking : List.of(sorted.select("n"), sorted.select("_key"))) {
            assertThatThrownBy(() -> lacking.after(lacking.list(all).getFirst()))
                    .hasMessageContaining("select that column too");
        }
    }

    @Test
    void aNullKeyIsInvalidInput() {
        Table table = Table.of("nulls", Column.integer("n"));
        for (Runnable use :
                List.<Runnable>of(
                        () -> table.row(null, 1),
                        () -> client.get(table, null),
                        () -> client.delete(table, Collections.singleton(null)))) {
            assertThatThrownBy(use::run)
                    .isInstanceOf(InvalidInput.class)
                    .hasMessage("_key: it must not be null");
        }
        assertThat(table.row("k", (Object[]) null).get("n")).isNull();
    }

    @Test
    void equalDecimalsFormOneGroupWithTheLargestScale() {
        Table table = Table.of("scales", Column.decimal("a", 1), Column.decimal("b", 3));
        client.put(table, table.row("k", new BigDecimal("10.5"), new BigDecimal("10.5")));
        Relation a = Relation.of(table).select("a");
        Relation b = Relation.of(table).select("b");

        for (Relation both : List.of(a.union(b), b.union(a))) {
            assertThat(both.distinct().single(all).values().get(0)).hasToString("10.500");
        }
    }
}
