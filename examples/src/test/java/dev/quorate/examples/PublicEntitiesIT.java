package dev.quorate.examples;

import static dev.quorate.examples.EntityOperationsIT.admin;
import static dev.quorate.examples.EntityOperationsIT.command;
import static dev.quorate.tables.relation.Aggregate.count;
import static dev.quorate.tables.relation.Aggregate.sum;
import static dev.quorate.tables.relation.Expr.column;
import static dev.quorate.tables.relation.SortKey.descending;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.NodeAdmin;
import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.entity.Sorted;
import dev.quorate.indexes.EntityTable;
import dev.quorate.message.Write;
import dev.quorate.node.Queries;
import dev.quorate.node.Quorate;
import dev.quorate.sim.TestCluster;
import dev.quorate.tables.Column;
import dev.quorate.tables.Row;
import dev.quorate.tables.Shapes;
import dev.quorate.tables.Tuple;
import dev.quorate.tables.ValueType;
import dev.quorate.tables.graph.Graph;
import dev.quorate.tables.relation.JoinKind;
import dev.quorate.tables.relation.Relation;
import dev.quorate.tables.search.Spatial;
import dev.quorate.tables.search.Text;
import dev.quorate.tables.search.Vectors;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.TempDir;
import org.locationtech.jts.geom.Geometry;
import org.locationtech.jts.geom.util.GeometryFixer;
import org.locationtech.jts.io.WKTReader;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// Public data sets as entities, before and after a restore to a point in time. `docs/TESTING.md`
/// has their sources.
@Tag("full")
@Tag("needs:QUORATE_TEST_DATA")
@EnabledIfEnvironmentVariable(named = "QUORATE_TEST_DATA", matches = ".+")
class PublicEntitiesIT {
    private static final Path DATA = Path.of(System.getenv().getOrDefault("QUORATE_TEST_DATA", ""));
    private static final Duration LIMIT = Duration.ofMinutes(3);

    record Flight(String origin, long delay) implements Write<Void> {}

    record Airport(String state) implements Write<Void> {}

    record Route(String to) implements Write<Void> {}

    @SuppressWarnings("ArrayRecordComponent") // it is never compared
    record Digit(float[] pixels, String label) implements Write<Void> {}

    record Paper(String text) implements Write<Void> {}

    record Area(String shape, boolean isCountry) implements Write<Void> {}

    private static final Sorted<String, Long> ROUTES =
            Sorted.of("routes", String.class, Long.class);
    private static final Entity<Flight> FLIGHT =
            replaceable("flight", Flight.class, new Flight("", 0));
    private static final Entity<Airport> AIRPORT =
            replaceable("airport", Airport.class, new Airport(""))
                    .with(ROUTES)
                    .onWrite(
                            Route.class,
                            (airport, route) -> {
                                airport.put(ROUTES, route.to(), 1L);
                                return null;
                            });
    private static final Entity<Digit> DIGIT =
            replaceable("digit", Digit.class, new Digit(new float[64], ""));
    private static final Entity<Paper> PAPER = replaceable("paper", Paper.class, new Paper(""));
    private static final Entity<Area> AREA =
            replaceable("area", Area.class, new Area("POINT (0 0)", false));

    private static final EntityTable<Flight> FLIGHTS =
            EntityTable.of(FLIGHT, Column.string("origin"), Column.integer("delay"))
                    .indexed("origin");
    private static final EntityTable<Airport> AIRPORTS =
            EntityTable.of(AIRPORT, Column.string("state"));
    private static final EntityTable<Long> EDGES = EntityTable.of(AIRPORT, ROUTES);
    private static final EntityTable<Digit> DIGITS =
            EntityTable.of(
                            DIGIT,
                            Column.vector("pixels", 64, Column.Search.EUCLIDEAN),
                            Column.string("label"))
                    .indexed("pixels");
    private static final EntityTable<Paper> PAPERS =
            EntityTable.of(PAPER, Column.englishText("text")).indexed("text");
    private static final EntityTable<Area> AREAS =
            EntityTable.of(AREA, Column.shape("shape"), Column.of("isCountry", ValueType.BOOLEAN))
                    .indexed("shape");
    private static final Entities ENTITIES =
            Entities.of(FLIGHT, AIRPORT, DIGIT, PAPER, AREA)
                    .with(FLIGHTS, AIRPORTS, EDGES, DIGITS, PAPERS, AREAS);

    @TempDir Path directory;

    /// A type whose value is also the message that sets it.
    private static <S extends Write<Void>> Entity<S> replaceable(
            String name, Class<S> type, S initial) {
        return Entity.of(name, initial)
                .onWrite(
                        type,
                        (entity, value) -> {
                            entity.set(value);
                            return null;
                        });
    }

    @Test
    void theKnownAnswersHoldAlsoAfterARestore() throws Exception {
        Path backups = directory.resolve("backups");
        Instant moment;
        try (TestCluster cluster = TestCluster.start(directory.resolve("three"), ENTITIES);
                NodeAdmin admin = admin(cluster.node(1))) {
            Quorate node = cluster.node(1);
            put(node, PAPER, List.of(new Paper("a draft about wings and boundary layers")));
            command(0, node, admin, "backup", backups, "--continuous");
            load(node);
            check(cluster.node(2).queries().within(LIMIT));
            moment = Instant.now().truncatedTo(ChronoUnit.MICROS);

            put(node, PAPER, Collections.nCopies(1_400, new Paper("lost")));
            put(node, FLIGHT, Collections.nCopies(100, new Flight("", 1)));
            command(0, node, admin, "backup", backups, "--stop");
        }
        try (Quorate node = Quorate.startSingle(directory.resolve("one"), ENTITIES);
                NodeAdmin admin = admin(node)) {
            command(0, node, admin, "restore", backups, "--at", moment);
            check(node.queries().within(LIMIT));
        }
    }

    private static void load(Quorate node) throws IOException {
        put(
                node,
                FLIGHT,
                new ObjectMapper()
                        .readTree(read("flights/flights-20k.json"))
                        .valueStream()
                        .map(one ->
                                new Flight(one.get("origin").asString(), one.get("delay").asLong()))
                        .toList());
        // names and cities may have commas, so the state is counted from the end
        write(
                node,
                AIRPORT,
                lines("flights/airports.csv", ",")
                        .skip(1)
                        .map(line -> Map.entry(line[0], new Airport(line[line.length - 4]))));
        write(
                node,
                AIRPORT,
                lines("flights/flights-airport.csv", ",")
                        .skip(1)
                        .map(line -> Map.entry(line[0], new Route(line[1]))));
        put(node, DIGIT, digits("tra"));
        put(
                node,
                PAPER,
                elements("text/cran.all.1400.xml", "text").stream().map(Paper::new).toList());
        put(
                node,
                AREA,
                Stream.concat(
                                shapes("admin_0_countries").stream()
                                        .map(shape -> new Area(shape.toText(), true)),
                                shapes("populated_places_simple").stream()
                                        .map(shape -> new Area(shape.toText(), false)))
                        .toList());
    }

    /// The keys are the positions, from 1.
    private static void put(Quorate node, Entity<?> type, List<? extends Write<Void>> values) {
        write(
                node,
                type,
                IntStream.range(0, values.size())
                        .mapToObj(i -> Map.entry("%05d".formatted(i + 1), values.get(i))));
    }

    private static void write(
            Quorate node, Entity<?> type, Stream<Map.Entry<String, Write<Void>>> writes) {
        writes.gather(Gatherers.windowFixed(256))
                .forEach(some ->
                        some.stream()
                                .map(one ->
                                        node.entity(type, one.getKey())
                                                .withDeadline(LIMIT)
                                                .askAsync(one.getValue()))
                                .toList()
                                .forEach(CompletableFuture::join));
    }

    private static void check(Queries all) throws IOException {
        checkFlights(all);
        await().atMost(LIMIT)
                .ignoreExceptions()
                .until(() ->
                        Text.of(PAPERS.table(), "text").search(all, "wing", 1).size()
                                        + Vectors.of(DIGITS.table(), "pixels")
                                                .nearest(all, new float[64], 1)
                                                .hits()
                                                .size()
                                        + Spatial.of(AREAS.table(), "shape")
                                                .nearest(all, Shapes.point(0, 0), 1)
                                                .size()
                                == 3);

        Vectors digits = Vectors.of(DIGITS.table(), "pixels").fetch("label");
        List<Digit> tests = digits("tes");
        // with so many candidates, the index misses no nearest row
        assertThat(
                        tests.parallelStream()
                                .filter(one ->
                                        digits.candidates(300)
                                                .nearest(all, one.pixels(), 1)
                                                .hits()
                                                .getFirst()
                                                .row()
                                                .getString("label")
                                                .equals(one.label()))
                                .count())
                .isEqualTo(1_761);
        assertThat(
                        tests.stream()
                                .limit(100)
                                .filter(one ->
                                        digits.nearest(all, one.pixels(), 10)
                                                .hits()
                                                .equals(digits.exact(all, one.pixels(), 10)))
                                .count())
                .isGreaterThan(90);

        Set<String> relevant =
                lines("text/cranqrel.trec.txt", "\\s+")
                        .filter(line -> Integer.parseInt(line[3]) > 0)
                        .map(line -> line[0] + " " + line[2])
                        .collect(Collectors.toSet());
        List<String> questions = elements("text/cran.qry.xml", "title");
        assertThat(
                        IntStream.range(0, questions.size())
                                .boxed()
                                .flatMap(i ->
                                        Text.of(PAPERS.table(), "text")
                                                .search(all, questions.get(i), 10)
                                                .stream()
                                                .map(hit ->
                                                        (i + 1)
                                                                + " "
                                                                + Integer.parseInt(hit.key())))
                                .filter(relevant::contains)
                                .count())
                .isEqualTo(514);

        Spatial countries = Spatial.of(AREAS.table(), "shape").where(column("isCountry").eq(true));
        Spatial places = Spatial.of(AREAS.table(), "shape").where(column("isCountry").eq(false));
        assertThat(
                        shapes("populated_places_simple").stream()
                                .mapToInt(place -> countries.containing(all, place).size())
                                .sum())
                .isEqualTo(210);
        Geometry usa =
                countries
                        .fetch("shape")
                        .containing(all, Shapes.point(-100, 40))
                        .getFirst()
                        .row()
                        .get("shape", Geometry.class);
        assertThat(places.inside(all, usa)).hasSize(9);
        assertThat(places.intersecting(all, Shapes.box(170, -90, -170, 90))).hasSize(8);
    }

    private static void checkFlights(Queries all) {
        Relation flights = Relation.of(FLIGHTS.table());
        Relation airports = Relation.of(AIRPORTS.table()).as("a");
        assertThat(flights.aggregate(sum(column("delay"))).single(all).getLong("sum"))
                .isEqualTo(154_078);
        assertThat(
                        flights.join(JoinKind.INNER, airports, "origin", "a._key")
                                .groupBy(List.of("a.state"), count())
                                .orderBy(descending("count"))
                                .limit(3)
                                .list(all))
                .extracting(Row::values)
                .containsExactly(
                        Tuple.of("TX", 2_400L), Tuple.of("CA", 2_380L), Tuple.of("FL", 1_413L));
        assertThat(airports.join(JoinKind.ANTI, flights, "a._key", "origin").count(all))
                .isEqualTo(3_156);
        assertThat(Relation.of(EDGES.table()).count(all)).isEqualTo(5_366);
        Map<Object, Double> ranks =
                Graph.of(EDGES.table(), "_key", "_element").pageRank(all).values();
        assertThat(ranks).hasSize(305);
        assertThat(ranks.get("ATL")).isCloseTo(0.03595019, within(1e-7));
    }

    private static String read(String file) throws IOException {
        return Files.readString(DATA.resolve(file), StandardCharsets.ISO_8859_1);
    }

    private static Stream<String[]> lines(String file, String separator) throws IOException {
        return read(file)
                .lines()
                .filter(line -> !line.isBlank())
                .map(line -> line.strip().split(separator, -1));
    }

    private static List<String> elements(String file, String name) throws IOException {
        return Pattern.compile("<" + name + ">(.*?)</" + name + ">", Pattern.DOTALL)
                .matcher(read(file))
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    private static List<Digit> digits(String part) throws IOException {
        return lines("vector/optdigits." + part, ",")
                .map(line -> {
                    float[] pixels = new float[64];
                    IntStream.range(0, pixels.length)
                            .forEach(i -> pixels[i] = Float.parseFloat(line[i]));
                    return new Digit(pixels, line[64]);
                })
                .toList();
    }

    private static List<Geometry> shapes(String name) throws IOException {
        List<Geometry> shapes = new ArrayList<>();
        for (JsonNode feature :
                new ObjectMapper()
                        .readTree(read("spatial/ne_110m_" + name + ".json"))
                        .get("features")) {
            JsonNode geometry = feature.get("geometry");
            String points =
                    geometry.get("coordinates")
                            .toString()
                            .replaceAll("\\[([^\\[\\],]+),([^\\[\\],]+)]", "$1 $2")
                            .replace('[', '(')
                            .replace(']', ')');
            try {
                shapes.add(
                        GeometryFixer.fix(
                                new WKTReader()
                                        .read(
                                                geometry.get("type").asString()
                                                        + (points.startsWith("(")
                                                                ? points
                                                                : "(" + points + ")"))));
            } catch (org.locationtech.jts.io.ParseException failure) {
                throw new IOException(failure);
            }
        }
        return shapes;
    }
}
