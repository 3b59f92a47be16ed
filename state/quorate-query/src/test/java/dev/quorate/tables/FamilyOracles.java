package dev.quorate.tables;

import static dev.quorate.tables.relation.Aggregate.approximateDistinct;
import static dev.quorate.tables.relation.Aggregate.count;
import static dev.quorate.tables.relation.Aggregate.first;
import static dev.quorate.tables.relation.Aggregate.frequentItems;
import static dev.quorate.tables.relation.Aggregate.last;
import static dev.quorate.tables.relation.Aggregate.quantiles;
import static dev.quorate.tables.relation.Aggregate.sum;
import static dev.quorate.tables.relation.Expr.column;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.quorate.node.Queries;
import dev.quorate.tables.array.TiledArray;
import dev.quorate.tables.graph.Graph;
import dev.quorate.tables.relation.Expr;
import dev.quorate.tables.search.Hit;
import dev.quorate.tables.search.Spatial;
import dev.quorate.tables.search.Sphere;
import dev.quorate.tables.search.Text;
import dev.quorate.tables.search.Vectors;
import dev.quorate.tables.series.TimeSeries;
import dev.quorate.tables.store.TableClient;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jgrapht.alg.connectivity.ConnectivityInspector;
import org.jgrapht.alg.scoring.PageRank;
import org.jgrapht.alg.shortestpath.BFSShortestPath;
import org.jgrapht.graph.DefaultEdge;
import org.jgrapht.graph.DirectedPseudograph;
import org.locationtech.jts.geom.Geometry;
import org.locationtech.jts.geom.Point;

/// Random rows for the families beside relations, and their answers from plain computations.
final class FamilyOracles {
    private static final Table DOCS =
            Table.of(
                    "docs",
                    Column.englishText("text"),
                    Column.integer("year"),
                    Column.vector("l2", 8, Column.Search.EUCLIDEAN),
                    Column.vector("cos", 8, Column.Search.COSINE),
                    Column.vector("dot", 8, Column.Search.DOT_PRODUCT),
                    Column.shape("at"));
    private static final Table EDGES =
            Table.of("edges", Column.integer("from"), Column.integer("to"));
    private static final TimeSeries SERIES = new TimeSeries("meters", Duration.ofMillis(100));
    private static final TiledArray ARRAY =
            new TiledArray(
                    "grid", new TiledArray.Dimension("x", 5), new TiledArray.Dimension("y", 3));
    private static final Spatial GRID =
            Spatial.of(Table.of("cells", Column.shape("at")), "at").onGrid(10);

    private final Random random = new Random(2);
    private final List<Row> docs = IntStream.range(0, 600).mapToObj(this::doc).toList();
    private final List<long[]> edges =
            Stream.generate(() -> new long[] {random.nextInt(300), random.nextInt(400)})
                    .limit(420)
                    .toList();
    private final List<Row> points =
            IntStream.range(0, 1_500)
                    .mapToObj(i ->
                            SERIES.point(
                                    i % 3 == 0 ? "}a" : "b",
                                    i / 2 - 300,
                                    random.nextInt(1 + random.nextInt(200))))
                    .toList();
    private final OneIndex index =
            new OneIndex(
                    new TreeMap<>(
                            docs.stream()
                                    .collect(
                                            Collectors.toMap(
                                                    Row::key, row -> row.getString("text")))));

    private float[] vector() {
        float[] vector = new float[8];
        for (int i = 0; i < vector.length; i++) {
            vector[i] = (float) random.nextGaussian();
        }
        return vector;
    }

    private Row doc(int number) {
        String text =
                Stream.generate(() -> "word" + random.nextInt(1 + random.nextInt(80)))
                        .limit(1L + random.nextInt(60))
                        .collect(Collectors.joining(" the "));
        double x = random.nextDouble(-180, 180);
        double y = random.nextDouble(-80, 80);
        return DOCS.row(
                "d" + number,
                text,
                number % 4,
                vector(),
                vector(),
                vector(),
                number % 5 == 0
                        ? Shapes.box(x, y, x > 150 ? x - 330 : x + 30, y + 9)
                        : Shapes.point(x, y));
    }

    void load(TableClient client) {
        client.put(DOCS, IntStream.range(450, 700).mapToObj(this::doc).toList());
        client.put(DOCS, docs);
        client.delete(DOCS, IntStream.range(600, 700).mapToObj(i -> "d" + i).toList());
        client.put(
                EDGES,
                IntStream.range(0, edges.size())
                        .mapToObj(i ->
                                EDGES.row(
                                        "{" + edges.get(i)[0] + "}" + i,
                                        edges.get(i)[0],
                                        edges.get(i)[1]))
                        .toList());
        client.put(SERIES.table(), points);
        client.put(
                ARRAY.table(),
                IntStream.range(0, 256)
                        .mapToObj(i -> ARRAY.cell(new long[] {i / 16 - 8, i % 16 - 8}, i, i))
                        .toList());
        client.delete(ARRAY.table(), List.of(ARRAY.key(0, 0)));
        Table cells = Table.of("cells", Column.shape("at"));
        client.put(
                cells,
                docs.stream()
                        .filter(row -> row.get("at") instanceof Point)
                        .map(row ->
                                cells.row(
                                        GRID.key(row.get("at", Point.class), row.key()),
                                        row.get("at")))
                        .toList());
    }

    void check(Queries queries) {
        for (String text : List.of("word1 word30 word30 unknown", "word70", "the word2s word0")) {
            index.check(Text.of(DOCS, "text").search(queries, text, 10), text);
        }
        checkVectors(queries);
        checkShapes(queries);
        checkGraph(queries);
        checkSeries(queries);
        for (int i = 0; i < 4; i++) {
            checkBox(
                    queries,
                    random.nextInt(8) - 8,
                    random.nextInt(8) - 8,
                    random.nextInt(10) - 2,
                    random.nextInt(8));
        }
    }

    private List<String> nearest(Predicate<Row> filter, ToDoubleFunction<Row> distance, int count) {
        return docs.stream()
                .filter(filter)
                .sorted(Comparator.comparingDouble(distance).thenComparing(Row::key))
                .limit(count)
                .map(Row::key)
                .toList();
    }

    private static double dot(float[] a, float[] b) {
        return IntStream.range(0, a.length).mapToDouble(i -> (double) a[i] * b[i]).sum();
    }

    private void checkVectors(Queries queries) {
        float[] at = vector();
        Map<String, ToDoubleFunction<float[]>> metrics =
                Map.of(
                        "l2",
                        v -> dot(v, v) - 2 * dot(v, at),
                        "cos",
                        v -> -dot(v, at) / Math.sqrt(dot(v, v)),
                        "dot",
                        v -> -dot(v, at));
        metrics.forEach((name, metric) -> {
            List<String> expected =
                    nearest(
                            row -> row.getLong("year") != 1,
                            row -> metric.applyAsDouble(row.get(name, float[].class)),
                            10);
            Vectors search = Vectors.of(DOCS, name).where(column("year").ne(1));
            assertThat(search.exact(queries, at, 10)).map(Hit::key).isEqualTo(expected);
            assertThat(search.candidates(600).nearest(queries, at, 10).hits())
                    .map(Hit::key)
                    .isEqualTo(expected);
        });
    }

    private void checkShapes(Queries queries) {
        Spatial search = Spatial.of(DOCS, "at");
        Geometry area = Shapes.parse("POLYGON ((150 -30, -160 -30, -160 40, 150 -30))");
        Point centre = Shapes.point(179, random.nextInt(70));
        Function<Row, Geometry> shape = row -> row.get("at", Geometry.class);
        ToDoubleFunction<Row> distance = row -> Sphere.distance(centre, shape.apply(row));
        assertThat(search.intersecting(queries, area))
                .map(Hit::key)
                .isNotEmpty()
                .isEqualTo(nearest(row -> area.intersects(shape.apply(row)), _ -> 0, 600));
        assertThat(search.inside(queries, area))
                .map(Hit::key)
                .isEqualTo(nearest(row -> area.contains(shape.apply(row)), _ -> 0, 600));
        Point covered = shape.apply(docs.getFirst()).getInteriorPoint();
        assertThat(search.containing(queries, covered))
                .map(Hit::key)
                .isNotEmpty()
                .isEqualTo(nearest(row -> shape.apply(row).contains(covered), _ -> 0, 600));
        assertThat(search.nearest(queries, centre, 7))
                .map(Hit::key)
                .isEqualTo(nearest(_ -> true, distance, 7));
        assertThat(search.withinDistance(queries, centre, 2e6))
                .map(Hit::key)
                .isEqualTo(nearest(row -> distance.applyAsDouble(row) <= 2e6, distance, 600));
        assertThat(GRID.withinDistance(queries, centre, 2e6))
                .map(hit -> hit.key().replaceAll(".*}", ""))
                .isEqualTo(
                        nearest(
                                row ->
                                        shape.apply(row) instanceof Point
                                                && distance.applyAsDouble(row) <= 2e6,
                                distance,
                                600));
    }

    private void checkGraph(Queries queries) {
        var plain = new DirectedPseudograph<Long, DefaultEdge>(DefaultEdge.class);
        for (long[] edge : edges) {
            plain.addVertex(edge[0]);
            plain.addVertex(edge[1]);
            plain.addEdge(edge[0], edge[1]);
        }
        Graph graph = Graph.of(EDGES, "from", "to");
        Graph.VertexValues ranks = graph.pageRank(queries, List.of(), 0.85, 12, 0);
        assertThat(ranks.converged()).isFalse();
        assertThat(ranks.values()).hasSameSizeAs(plain.vertexSet());
        assertThat(ranks.values().values().stream().mapToDouble(rank -> rank).sum())
                .isCloseTo(1, within(1e-9));
        new PageRank<>(plain, 0.85, 12, 1e-300)
                .getScores()
                .forEach((vertex, rank) ->
                        assertThat(ranks.values().get(vertex)).isCloseTo(rank, within(1e-12)));
        Map<Object, Object> labels = new HashMap<>();
        new ConnectivityInspector<>(plain)
                .connectedSets()
                .forEach(set -> set.forEach(vertex -> labels.put(vertex, Collections.min(set))));
        assertThat(graph.components(queries)).isEqualTo(labels);
        long source =
                (Long)
                        ranks.values().keySet().stream()
                                .max(
                                        Comparator.comparingInt(
                                                vertex -> plain.outDegreeOf((Long) vertex)))
                                .orElseThrow();
        var paths = new BFSShortestPath<>(plain).getPaths(source);
        assertThat(graph.breadthFirst(queries, source).values())
                .isEqualTo(
                        plain.vertexSet().stream()
                                .collect(Collectors.toMap(vertex -> vertex, paths::getWeight)));
        long[] first = edges.getFirst();
        assertThat(graph.pageRank(queries, List.of(first[0]), 0.5, 1, 0).values().get(first[0]))
                .isGreaterThan(0.5);
        // b has an edge to a, and a path of one or two other edges to c
        long matches = 0;
        for (long[] a : edges) {
            for (long[] b : edges) {
                if (b[0] == a[0] && edges.indexOf(a) != edges.indexOf(b)) {
                    matches +=
                            1
                                    + edges.stream()
                                            .filter(c -> c[0] == b[1] && !List.of(a, b).contains(c))
                                            .count();
                }
            }
        }
        assertThat(graph.match("b", "a").path("b", "c", 1, 2).matches().count(queries))
                .isEqualTo(matches);
    }

    private void checkSeries(Queries queries) {
        Expr value = TimeSeries.VALUE;
        Map<Long, List<Row>> expected =
                new TreeMap<>(
                        points.stream()
                                .filter(row ->
                                        row.getString("series").equals("}a")
                                                && row.getLong("time") >= -250
                                                && row.getLong("time") < 333)
                                .collect(
                                        Collectors.groupingBy(row ->
                                                Math.floorDiv(row.getLong("time"), 70) * 70)));
        List<Row> buckets =
                TimeSeries.buckets(
                                SERIES.points(queries, "}a", -250, 333),
                                Duration.ofMillis(70),
                                count(),
                                sum(value),
                                first(value, TimeSeries.TIME),
                                last(value, TimeSeries.TIME))
                        .list(queries);
        assertThat(buckets)
                .map(Row::values)
                .isEqualTo(
                        expected.entrySet().stream()
                                .map(one ->
                                        Tuple.of(
                                                one.getKey(),
                                                (long) one.getValue().size(),
                                                one.getValue().stream()
                                                        .mapToDouble(row -> row.getDouble("value"))
                                                        .sum(),
                                                one.getValue().getFirst().get("value"),
                                                one.getValue().getLast().get("value")))
                                .toList());
        Row all =
                SERIES.points(queries, Long.MIN_VALUE, Long.MAX_VALUE)
                        .aggregate(
                                approximateDistinct(value, 12),
                                quantiles(value, 200),
                                frequentItems(value, 6))
                        .single(queries);
        Map<String, Long> counts =
                points.stream()
                        .collect(
                                Collectors.groupingBy(
                                        row -> String.valueOf(row.get("value")),
                                        Collectors.counting()));
        assertThat(all.get("distinct", Approximation.DistinctCount.class).estimate())
                .isCloseTo(counts.size(), within(2.0));
        double median = all.get("quantiles", Approximation.Quantiles.class).at(0.5);
        assertThat(
                        (double)
                                        points.stream()
                                                .filter(row -> row.getDouble("value") <= median)
                                                .count()
                                / points.size())
                .isCloseTo(0.5, within(0.06));
        var frequent = all.get("frequent", Approximation.FrequentItems.class);
        frequent.items()
                .forEach(item ->
                        assertThat(counts.remove(item.value()))
                                .isBetween(item.lower(), item.upper()));
        assertThat(counts.values()).allMatch(count -> count <= frequent.errorMax());
    }

    /// Compares a box of the array, whose cells have the values 0 to 255, with a plain computation.
    static void checkBox(Queries queries, int west, int south, int east, int north) {
        long[] expected =
                LongStream.range(0, 256)
                        .filter(i ->
                                i != 8 * 16 + 8
                                        && i / 16 - 8 >= west
                                        && i / 16 - 8 <= east
                                        && i % 16 - 8 >= south
                                        && i % 16 - 8 <= north)
                        .toArray();
        long[] from = {west, south};
        long[] to = {east, north};
        assertThat(ARRAY.ids(queries, from, to).toArray()).isEqualTo(expected);
        if ((west + south + east + north) % 4 == 0) {
            assertThat(
                            ARRAY
                                    .slice(from, to)
                                    .groupBy(List.of("x"), sum(column("value")))
                                    .list(queries)
                                    .stream()
                                    .collect(
                                            Collectors.toMap(
                                                    row -> row.getLong("x"),
                                                    row -> (long) row.getDouble("sum"))))
                    .isEqualTo(
                            Arrays.stream(expected)
                                    .boxed()
                                    .collect(
                                            Collectors.groupingBy(
                                                    i -> i / 16 - 8,
                                                    Collectors.summingLong(i -> i))));
        }
    }
}
