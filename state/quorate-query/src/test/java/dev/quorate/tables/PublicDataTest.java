package dev.quorate.tables;

import static dev.quorate.tables.relation.Aggregate.average;
import static dev.quorate.tables.relation.Aggregate.count;
import static dev.quorate.tables.relation.Aggregate.countDistinct;
import static dev.quorate.tables.relation.Aggregate.last;
import static dev.quorate.tables.relation.Aggregate.max;
import static dev.quorate.tables.relation.Aggregate.min;
import static dev.quorate.tables.relation.Aggregate.sum;
import static dev.quorate.tables.relation.Aggregate.variance;
import static dev.quorate.tables.relation.Expr.column;
import static dev.quorate.tables.relation.SortKey.ascending;
import static dev.quorate.tables.relation.SortKey.descending;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.assertj.core.api.Assertions.withinPercentage;

import dev.quorate.node.Queries;
import dev.quorate.tables.graph.Graph;
import dev.quorate.tables.relation.Expr;
import dev.quorate.tables.relation.JoinKind;
import dev.quorate.tables.relation.Relation;
import dev.quorate.tables.search.Hit;
import dev.quorate.tables.search.Spatial;
import dev.quorate.tables.search.Text;
import dev.quorate.tables.search.Vectors;
import dev.quorate.tables.series.TimeSeries;
import dev.quorate.tables.store.TableClient;
import io.trino.tpch.CustomerGenerator;
import io.trino.tpch.LineItemGenerator;
import io.trino.tpch.OrderGenerator;
import io.trino.tpch.TextPool;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.TempDir;
import org.locationtech.jts.geom.Geometry;
import org.locationtech.jts.geom.util.GeometryFixer;
import org.locationtech.jts.io.WKTReader;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// The known answers of public data sets, on five nodes; `docs/TESTING.md` has their sources.
@Tag("full")
@Tag("needs:QUORATE_TEST_DATA")
@EnabledIfEnvironmentVariable(named = "QUORATE_TEST_DATA", matches = ".+")
class PublicDataTest {
    private static final Path DATA = Path.of(System.getenv().getOrDefault("QUORATE_TEST_DATA", ""));

    @TempDir static Path directory;
    private static TableNodes nodes;
    private static TableClient client;
    private static Queries queries;

    @BeforeAll
    static void start() throws IOException {
        nodes = new TableNodes(directory, 5);
        client = new TableClient(nodes.first());
        queries = nodes.last().queries().within(TableNodes.LIMIT);
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private static String read(String file) throws IOException {
        return Files.readString(DATA.resolve(file), StandardCharsets.ISO_8859_1);
    }

    private static List<String[]> fields(String text, String separator) {
        return text.lines()
                .filter(line -> !line.isBlank())
                .map(line -> line.strip().split(separator, -1))
                .toList();
    }

    private static float[] pixels(String[] digit) {
        float[] vector = new float[64];
        for (int i = 0; i < vector.length; i++) {
            vector[i] = Float.parseFloat(digit[i]);
        }
        return vector;
    }

    @Test
    void digits() throws IOException {
        Table table =
                Table.of(
                        "digits",
                        Column.vector("pixels", 64, Column.Search.EUCLIDEAN),
                        Column.string("label"));
        List<String[]> training = fields(read("vector/optdigits.tra"), ",");
        client.put(
                table,
                IntStream.range(0, training.size())
                        .mapToObj(i ->
                                table.row("d" + i, pixels(training.get(i)), training.get(i)[64]))
                        .toList());
        Vectors search = Vectors.of(table, "pixels").fetch("label");
        List<String[]> tests = fields(read("vector/optdigits.tes"), ",");

        assertThat(
                        tests.parallelStream()
                                .filter(digit ->
                                        search.exact(queries, pixels(digit), 1)
                                                .getFirst()
                                                .row()
                                                .getString("label")
                                                .equals(digit[64]))
                                .count())
                .isEqualTo(1_761);
        assertThat(
                        tests.stream()
                                .limit(100)
                                .filter(digit ->
                                        search.nearest(queries, pixels(digit), 10)
                                                .hits()
                                                .equals(search.exact(queries, pixels(digit), 10)))
                                .count())
                .isGreaterThan(90);
    }

    private static List<String> elements(String xml, String name) {
        return Pattern.compile("<" + name + ">(.*?)</" + name + ">", Pattern.DOTALL)
                .matcher(xml)
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    @Test
    void cranfieldHasTheScoresOfOneIndexAfterAFifthIsRewritten() throws IOException {
        Table table = Table.of("cranfield", Column.englishText("text"));
        List<String> texts = elements(read("text/cran.all.1400.xml"), "text");
        SortedMap<String, String> documents = new TreeMap<>();
        IntStream.range(0, texts.size())
                .forEach(i -> documents.put("%04d".formatted(i + 1), texts.get(i)));
        List<Row> rows =
                documents.entrySet().stream()
                        .map(one -> table.row(one.getKey(), one.getValue()))
                        .toList();
        client.put(table, rows);
        assertThat(Relation.of(table).count(queries)).isEqualTo(1_400);
        client.put(table, rows.subList(0, 280));
        OneIndex oracle = new OneIndex(documents);
        Set<String> relevant =
                fields(read("text/cranqrel.trec.txt"), "\\s+").stream()
                        .filter(line -> Integer.parseInt(line[3]) > 0)
                        .map(line -> line[0] + " " + line[2])
                        .collect(Collectors.toSet());

        int number = 0;
        int found = 0;
        for (String question : elements(read("text/cran.qry.xml"), "title")) {
            number++;
            List<Hit> hits = Text.of(table, "text").search(queries, question, 10);
            oracle.check(hits, question);
            for (Hit hit : hits) {
                found += relevant.contains(number + " " + Integer.parseInt(hit.key())) ? 1 : 0;
            }
        }
        assertThat(List.of(number, found)).containsExactly(225, 514);
    }

    /// Each line is a vertex and its targets.
    private static Graph graph(String name, List<String[]> lines) {
        Table edges = Table.of(name, Column.integer("from"), Column.integer("to"));
        Table vertices = Table.of(name + "-vertices", Column.integer("id"));
        client.put(
                vertices,
                lines.stream()
                        .map(line -> vertices.row(line[0], Long.parseLong(line[0])))
                        .toList());
        client.put(
                edges,
                lines.stream()
                        .flatMap(line ->
                                Arrays.stream(line)
                                        .skip(1)
                                        .map(to ->
                                                edges.row(
                                                        "{" + line[0] + "}" + to,
                                                        Long.parseLong(line[0]),
                                                        Long.parseLong(to))))
                        .toList());
        return Graph.of(edges, "from", "to").withVertices(vertices, "id");
    }

    private static Graph ldbc(String name) throws IOException {
        return graph(name, fields(read("graph/ldbc/" + name + "-dir-input"), " "));
    }

    private static void same(Map<Object, ?> found, String answers) throws IOException {
        List<String[]> expected = fields(read("graph/ldbc/" + answers), " ");
        assertThat(found).hasSize(expected.size());
        for (String[] line : expected) {
            assertThat(
                            Math.min(
                                    (double) Long.MAX_VALUE,
                                    ((Number) found.get(Long.parseLong(line[0]))).doubleValue()))
                    .as(answers + " " + line[0])
                    .isCloseTo(Double.parseDouble(line[1]), withinPercentage(0.01));
        }
    }

    @Test
    void ldbcAndRoget() throws IOException {
        same(ldbc("pr").pageRank(queries, List.of(), 0.85, 14, 0).values(), "pr-dir-output");
        same(ldbc("bfs").breadthFirst(queries, 1).values(), "bfs-dir-output");
        same(ldbc("wcc").components(queries), "wcc-dir-output");
        Graph example =
                graph(
                        "example",
                        Stream.concat(
                                        fields(read("graph/ldbc/example-directed.v"), " ").stream(),
                                        fields(read("graph/ldbc/example-directed.e"), " ").stream()
                                                .map(edge -> Arrays.copyOf(edge, 2)))
                                .toList());
        same(example.pageRank(queries, List.of(), 0.85, 2, 0).values(), "example-directed-PR");
        same(example.breadthFirst(queries, 1).values(), "example-directed-BFS");
        same(example.components(queries), "example-directed-WCC");

        Graph roget =
                graph(
                        "roget",
                        fields(
                                read("graph/roget.dat")
                                        .replaceAll("(?m)^\\*.*$|\\\\\n", "")
                                        .replaceAll("[^\\d\n]+", " "),
                                " "));
        assertThat(roget.components(queries).values())
                .hasSize(1_022)
                .satisfies(labels -> assertThat(new HashSet<Object>(labels)).hasSize(21));
        Map.Entry<Object, Double> best = roget.pageRank(queries).top(1).getFirst();
        assertThat(best.getKey()).isEqualTo(171L);
        assertThat(best.getValue()).isCloseTo(0.00678427, within(1e-8));
        assertThat(
                        roget.undirected()
                                .match("a", "b")
                                .edge("b", "c")
                                .edge("c", "a")
                                .matches()
                                .where(column("a").lt(column("b")).and(column("b").lt(column("c"))))
                                .distinct()
                                .count(queries))
                .isEqualTo(1_550);
    }

    @Test
    void nistAndNab() throws Exception {
        TimeSeries nist = new TimeSeries("nist", Duration.ofMillis(7));
        for (String[] known :
                fields(
                        """
                        Lew -177.435 277.332168044316
                        Michelso 299.8524 0.0790105478190518
                        NumAcc3 1000000.2 0.1\
                        """,
                        " ")) {
            List<String[]> values =
                    fields(
                            read("series/nist/" + known[0] + ".dat")
                                    .replaceAll("(?s).*\\n-{5,}", ""),
                            " ");
            client.put(
                    nist.table(),
                    IntStream.range(0, values.size())
                            .mapToObj(i ->
                                    nist.point(known[0], i, Double.parseDouble(values.get(i)[0])))
                            .toList());
            Row row =
                    nist.points(queries, known[0], 0, 10_000)
                            .aggregate(average(TimeSeries.VALUE), variance(TimeSeries.VALUE))
                            .single(queries);
            assertThat(row.getDouble("average"))
                    .isCloseTo(Double.parseDouble(known[1]), withinPercentage(1e-12));
            assertThat(Math.sqrt(row.getDouble("variance")))
                    .isCloseTo(Double.parseDouble(known[2]), withinPercentage(1e-7));
        }
        TimeSeries nab = new TimeSeries("nab", Duration.ofDays(1));
        List<Row> points = new ArrayList<>();
        for (String name : List.of("nyc_taxi", "ec2_network_in_5abac7")) {
            fields(read("series/nab/" + name + ".csv"), ",").stream()
                    .skip(1)
                    .forEach(line ->
                            points.add(
                                    nab.point(
                                            name,
                                            Instant.parse(line[0].replace(' ', 'T') + "Z")
                                                    .toEpochMilli(),
                                            Double.parseDouble(line[1]))));
        }
        client.put(nab.table(), points);
        assertThat(
                        nab.points(queries, "nyc_taxi", 0, Long.MAX_VALUE)
                                .aggregate(count(), sum(TimeSeries.VALUE))
                                .single(queries)
                                .values())
                .isEqualTo(Tuple.of(10_320L, 156_219_716.0));
        assertThat(
                        nab.points(queries, "ec2_network_in_5abac7", 0, Long.MAX_VALUE)
                                .aggregate(count(), countDistinct(TimeSeries.TIME))
                                .single(queries)
                                .values())
                .isEqualTo(Tuple.of(4_730L, 4_719L));
        try (RelationOracle oracle = new RelationOracle()) {
            oracle.copy(nab.table(), points);
            oracle.same(
                    TimeSeries.buckets(
                                    nab.points(queries, 0, Long.MAX_VALUE),
                                    Duration.ofDays(7),
                                    count(),
                                    min(TimeSeries.VALUE),
                                    max(TimeSeries.VALUE),
                                    variance(TimeSeries.VALUE),
                                    last(TimeSeries.VALUE, TimeSeries.TIME))
                            .list(queries),
                    "SELECT time - time % 604800000, count(*), min(value), max(value),"
                        + " var_samp(value), arg_max(value, time) FROM nab GROUP BY 1 ORDER BY 1");
        }
    }

    private static List<Geometry> features(String file) throws IOException {
        List<Geometry> shapes = new ArrayList<>();
        for (JsonNode feature :
                new ObjectMapper().readTree(DATA.resolve(file).toFile()).get("features")) {
            String points =
                    feature.get("geometry")
                            .get("coordinates")
                            .toString()
                            .replaceAll("\\[([^\\[\\],]+),([^\\[\\],]+)]", "$1 $2")
                            .replace('[', '(')
                            .replace(']', ')');
            try {
                shapes.add(
                        GeometryFixer.fix(
                                new WKTReader()
                                        .read(
                                                feature.get("geometry").get("type").asString()
                                                        + (points.startsWith("(")
                                                                ? points
                                                                : "(" + points + ")"))));
            } catch (org.locationtech.jts.io.ParseException failure) {
                throw new IOException(failure);
            }
        }
        return shapes;
    }

    @Test
    void naturalEarth() throws IOException {
        Table countries = Table.of("countries", Column.shape("shape"));
        Table places = Table.of("places", Column.shape("shape"));
        List<Geometry> areas = features("spatial/ne_110m_admin_0_countries.json");
        List<Geometry> points = features("spatial/ne_110m_populated_places_simple.json");
        client.put(
                countries,
                IntStream.range(0, areas.size())
                        .mapToObj(i -> countries.row("c" + i, areas.get(i)))
                        .toList());
        client.put(
                places,
                IntStream.range(0, points.size())
                        .mapToObj(i -> places.row("p" + i, points.get(i)))
                        .toList());

        int inside = 0;
        for (Geometry point : points) {
            List<Hit> hits = Spatial.of(countries, "shape").containing(queries, point);
            assertThat(hits)
                    .map(Hit::key)
                    .isEqualTo(
                            IntStream.range(0, areas.size())
                                    .filter(i -> areas.get(i).contains(point))
                                    .mapToObj(i -> "c" + i)
                                    .toList());
            inside += hits.size();
        }
        assertThat(inside).isEqualTo(210);
        Geometry usa =
                Spatial.of(countries, "shape")
                        .fetch("shape")
                        .containing(queries, Shapes.point(-100, 40))
                        .getFirst()
                        .row()
                        .get("shape", Geometry.class);
        assertThat(Spatial.of(places, "shape").inside(queries, usa)).hasSize(9);
        assertThat(
                        Spatial.of(places, "shape")
                                .intersecting(queries, Shapes.box(170, -90, -170, 90)))
                .hasSize(8);
    }

    private static BigDecimal cents(long value) {
        return BigDecimal.valueOf(value, 2);
    }

    private static long day(String date) {
        return LocalDate.parse(date).toEpochDay();
    }

    /// Compares to the digits that the answer has.
    private static void same(Relation query, int number) throws IOException {
        List<Row> rows = query.list(queries);
        try (InputStream in =
                TextPool.class.getResourceAsStream("queries/q" + number + ".result")) {
            List<String[]> expected =
                    fields(
                            new String(in.readAllBytes(), StandardCharsets.UTF_8)
                                    .replaceAll("(?m)^--.*|\\|$", ""),
                            "\\|");
            assertThat(rows).hasSameSizeAs(expected);
            for (int row = 0; row < rows.size(); row++) {
                for (int i = 0; i < expected.get(row).length; i++) {
                    String wanted =
                            expected.get(row)[i].matches("\\d+-\\d+-\\d+")
                                    ? Long.toString(day(expected.get(row)[i]))
                                    : expected.get(row)[i];
                    Object value = rows.get(row).values().get(i);
                    assertThat(
                                    value instanceof Number
                                            ? new BigDecimal(value.toString())
                                                    .setScale(
                                                            new BigDecimal(wanted).scale(),
                                                            RoundingMode.HALF_UP)
                                                    .toString()
                                            : value)
                            .as("query " + number)
                            .isEqualTo(wanted);
                }
            }
        }
    }

    @Test
    void tpch() throws IOException {
        Table customer = Table.of("customer", Column.integer("c_key"), Column.string("segment"));
        Table orders =
                Table.of(
                                "orders",
                                Column.integer("o_key"),
                                Column.integer("o_customer"),
                                Column.integer("date"),
                                Column.string("priority"),
                                Column.integer("ship_priority"),
                                Column.string("comment"))
                        .placedBy("o_key");
        Table lines =
                Table.of(
                                "lineitem",
                                Column.integer("l_order"),
                                Column.decimal("quantity", 2),
                                Column.decimal("price", 2),
                                Column.decimal("discount", 2),
                                Column.decimal("tax", 2),
                                Column.string("flag"),
                                Column.string("status"),
                                Column.integer("shipped"),
                                Column.integer("committed"),
                                Column.integer("received"))
                        .placedBy("l_order");
        client.put(
                customer,
                StreamSupport.stream(new CustomerGenerator(0.01, 1, 1).spliterator(), false)
                        .map(c ->
                                customer.row(
                                        "c" + c.customerKey(), c.customerKey(), c.marketSegment()))
                        .toList());
        client.put(
                orders,
                StreamSupport.stream(new OrderGenerator(0.01, 1, 1).spliterator(), false)
                        .map(o ->
                                orders.row(
                                        Long.toString(o.orderKey()),
                                        o.orderKey(),
                                        o.customerKey(),
                                        o.orderDate(),
                                        o.orderPriority(),
                                        o.shipPriority(),
                                        o.comment()))
                        .toList());
        client.load(
                lines,
                StreamSupport.stream(new LineItemGenerator(0.01, 1, 1).spliterator(), false)
                        .map(l ->
                                lines.row(
                                        "{" + l.orderKey() + "}" + l.lineNumber(),
                                        l.orderKey(),
                                        l.quantity(),
                                        cents(l.extendedPriceInCents()),
                                        cents(l.discountPercent()),
                                        cents(l.taxPercent()),
                                        l.returnFlag(),
                                        l.status(),
                                        l.shipDate(),
                                        l.commitDate(),
                                        l.receiptDate()))
                        .iterator(),
                _ -> {});
        Relation items = Relation.of(lines);
        Expr revenue = column("price").times(Expr.constant(1).minus(column("discount")));

        same(
                items.where(column("shipped").le(day("1998-12-01") - 90))
                        .groupBy(
                                List.of("flag", "status"),
                                sum(column("quantity")).as("a"),
                                sum(column("price")).as("b"),
                                sum(revenue).as("c"),
                                sum(revenue.times(column("tax").plus(1))).as("d"),
                                average(column("quantity")).as("e"),
                                average(column("price")).as("f"),
                                average(column("discount")).as("g"),
                                count())
                        .orderBy(ascending("flag"), ascending("status")),
                1);
        same(
                items.where(column("shipped").gt(day("1995-03-15")))
                        .join(
                                JoinKind.INNER,
                                Relation.of(orders)
                                        .where(column("date").lt(day("1995-03-15")))
                                        .join(
                                                JoinKind.INNER,
                                                Relation.of(customer)
                                                        .where(column("segment").eq("BUILDING")),
                                                "o_customer",
                                                "c_key"),
                                "l_order",
                                "o_key")
                        .groupBy(List.of("l_order", "date", "ship_priority"), sum(revenue))
                        .orderBy(descending("sum"), ascending("date"))
                        .limit(10)
                        .select("l_order", "sum", "date", "ship_priority"),
                3);
        same(
                Relation.of(orders)
                        .where(column("date").between(day("1993-07-01"), day("1993-09-30")))
                        .join(
                                JoinKind.SEMI,
                                items.where(column("committed").lt(column("received"))),
                                "o_key",
                                "l_order")
                        .groupBy(List.of("priority"), count())
                        .orderBy(ascending("priority")),
                4);
        same(
                items.where(
                                column("shipped")
                                        .between(day("1994-01-01"), day("1994-12-31"))
                                        .and(column("discount").between(cents(5), cents(7)))
                                        .and(column("quantity").lt(24)))
                        .aggregate(sum(column("price").times(column("discount")))),
                6);
        same(
                Relation.of(customer)
                        .join(
                                JoinKind.LEFT,
                                Relation.of(orders)
                                        .where(column("comment").like("%special%requests%").not()),
                                "c_key",
                                "o_customer")
                        .groupBy(List.of("c_key"), count(column("o_key")).as("orders"))
                        .groupBy(List.of("orders"), count())
                        .orderBy(descending("count"), descending("orders")),
                13);
    }
}
