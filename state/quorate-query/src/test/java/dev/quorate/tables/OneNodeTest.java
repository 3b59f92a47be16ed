package dev.quorate.tables;

import static dev.quorate.tables.relation.Aggregate.count;
import static dev.quorate.tables.relation.Aggregate.sum;
import static dev.quorate.tables.relation.Expr.column;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.api.ReadLevel;
import dev.quorate.node.Queries;
import dev.quorate.node.QueryStatus;
import dev.quorate.node.Quorate;
import dev.quorate.node.RejectedException;
import dev.quorate.query.Formats;
import dev.quorate.query.GatherOperation;
import dev.quorate.query.QueryFailure;
import dev.quorate.query.Receipt;
import dev.quorate.tables.relation.JoinKind;
import dev.quorate.tables.relation.Relation;
import dev.quorate.tables.search.Geofences;
import dev.quorate.tables.search.Text;
import dev.quorate.tables.search.Vectors;
import dev.quorate.tables.series.Retention;
import dev.quorate.tables.series.TimeSeries;
import dev.quorate.tables.store.TableClient;
import dev.quorate.tables.store.WriteFailed;
import dev.quorate.types.VShardSet;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tables and families on the four groups of one node.
class OneNodeTest {
    @TempDir static Path directory;
    private static Quorate node;
    private static TableClient client;
    private static Queries queries;

    @BeforeAll
    static void start() {
        node = Quorate.startSingle(directory, TableNodes.tables(directory));
        client = new TableClient(node);
        queries = node.queries().within(TableNodes.LIMIT);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void relationsEqualDuckDb() throws Exception {
        try (RelationOracle oracle = new RelationOracle()) {
            oracle.load(client);
            oracle.check(queries);
        }
    }

    @Test
    void otherFamiliesEqualTheirOracles() {
        FamilyOracles oracles = new FamilyOracles();
        oracles.load(client);
        oracles.check(queries);
    }

    @Test
    @Tag("full")
    void everyBoxOfAnArrayEqualsAPlainArray() {
        new FamilyOracles().load(client);
        List<int[]> ranges =
                IntStream.range(-8, 8)
                        .boxed()
                        .flatMap(from ->
                                IntStream.range(from, 8).mapToObj(to -> new int[] {from, to}))
                        .toList();
        ranges.parallelStream()
                .forEach(x ->
                        ranges.forEach(
                                y -> FamilyOracles.checkBox(queries, x[0], y[0], x[1], y[1])));
    }

    @Test
    void aJoinTenTimesItsMemoryCompletesAlsoWithOneFrequentKey() {
        Table wide =
                Table.of("wide", Column.integer("n"), Column.integer("hot"), Column.string("pad"));
        client.load(
                wide,
                IntStream.range(0, 12_000)
                        .mapToObj(
                                i -> wide.row("w" + i, i, i < 4_000 ? -1 : i, "x".repeat(100) + i))
                        .iterator(),
                _ -> {});
        long spilled = queries.status().spilledBytes();
        Queries small = queries.memory(128 << 10);
        Relation left = Relation.of(wide).with("n", column("n").minus(3)).as("a");
        Relation right = Relation.of(wide).as("b");

        Row row =
                left.join(JoinKind.FULL, right, "a.n", "b.hot")
                        .aggregate(
                                count(),
                                count(column("a.pad")).as("left"),
                                count(column("b.pad")).as("right"))
                        .single(small);

        // -1 matches 4,000 rows, 7,997 match one, and 4,002 left and 3 right rows match none
        assertThat(row.values()).isEqualTo(Tuple.of(16_002L, 15_999L, 12_000L));
        assertThat(queries.status().spilledBytes() - spilled).isGreaterThan(10 * (128 << 10));
        await().until(() ->
                queries.status().spillBytes() == 0 && queries.status().memoryBytes() == 0);
        assertThat(directory.resolve("spills")).isEmptyDirectory();
    }

    @Test
    void aStalledReaderIsListedAndCancelledAndDelaysNoWrite() {
        Table many = Table.of("many", Column.string("pad"));
        client.load(
                many,
                IntStream.range(0, 5_000)
                        .mapToObj(i -> many.row("m" + i, "x".repeat(50)))
                        .iterator(),
                _ -> {});
        try (Stream<Row> stream = Relation.of(many).stream(queries.traced("trace"))) {
            Iterator<Row> rows = stream.iterator();
            rows.next();
            client.put(many, many.row("later", "y"));
            QueryStatus.Running running = queries.running().queries().getFirst();
            assertThat(running.traceContext()).isEqualTo("trace");

            assertThat(queries.cancel(running.id())).isTrue();

            assertThatThrownBy(() -> rows.forEachRemaining(_ -> {}))
                    .isInstanceOf(RejectedException.class)
                    .hasMessageContaining("cancelled");
        }
        await().until(() -> queries.status().openViews() == 0);
    }

    @Test
    void retentionHidesDeletesAndRefusesOldPoints() {
        TimeSeries series = new TimeSeries("kept", Duration.ofMillis(10));
        client.put(
                series.table(),
                IntStream.range(0, 100).mapToObj(i -> series.point("s", i / 2, i)).toList());
        try (Retention retention = new Retention(node, series)) {
            assertThatThrownBy(() -> retention.archiveBefore(20, _ -> {}))
                    .hasMessageContaining("has not read");
            List<Row> archive = new ArrayList<>();
            retention.archiveBefore(20, points -> points.forEach(archive::add));
            retention.dropBefore(5);

            assertThat(archive).hasSize(40);
            assertThat(series.points(queries, "s", 0, 100).count(queries)).isEqualTo(60);
            await().atMost(TableNodes.LIMIT).until(() -> retention.deletedBefore() == 20);
            assertThat(Relation.of(series.table()).count(queries)).isEqualTo(60);
            assertThatThrownBy(() -> client.put(series.table(), series.point("s", 19, 1)))
                    .isInstanceOf(WriteFailed.class)
                    .hasMessageContainingAll("{1/s}", "cutoff 20");
        }
    }

    @Test
    void anEntityEntersAndLeavesAFenceOnceWhicheverClientReports() {
        Geofences one = new Geofences(node);
        Geofences other = new Geofences(node);
        assertThat(other.report("ship", Shapes.point(-179, 0)).entered()).isEmpty();
        one.define("date line", Shapes.box(170, -10, -170, 10));

        assertThat(other.report("ship", Shapes.point(-179, 0)).entered())
                .containsExactly("date line");
        assertThat(one.report("ship", Shapes.point(175, 0)))
                .isEqualTo(new Geofences.Transitions(List.of(), List.of()));
        assertThat(node.service(Geofences.PRESENCE).readEachKey(null)).containsOnlyKeys("ship");
        assertThat(one.report("ship", Shapes.point(0, 0)).exited()).containsExactly("date line");
    }

    @Test
    void aColumnMayBeAddedAndLongVectorsAreFound() {
        Table before = Table.of("städte", Column.string("old"), Column.text("b"));
        Table after =
                Table.of(
                        "städte",
                        Column.integer("a"),
                        Column.vector("v", 1_536, Column.Search.COSINE),
                        Column.text("b"));
        float[] vector = new float[1_536];
        vector[9] = 1;
        client.put(before, before.row("k1", "Köln", "東京 🙂"));
        client.put(after, after.row("k2", 5, vector, null));

        assertThat(client.get(after, "k1")).contains(after.row("k1", null, null, "東京 🙂"));
        assertThat(client.get(after, "k3")).isEmpty();
        assertThat(Vectors.of(after, "v").fetch("a").nearest(queries, vector, 3).hits())
                .map(hit -> hit.row().get("a"))
                .containsExactly(5L);
        assertThat(Text.of(after, "b").search(queries, "?", 3)).isEmpty();
    }

    @Test
    void aReceiptAndASnapshotBoundWhatIsRead() {
        Table log = Table.of("log");
        client.put(log, log.row("one"));
        List<Receipt> receipts = new ArrayList<>();
        assertThat(Relation.of(log).count(queries.onReceipt(receipts::add))).isOne();

        assertThat(receipts.getFirst().vshards()).isEqualTo(VShardSet.ALL);
        assertThat(
                        Relation.of(log)
                                .count(queries.level(ReadLevel.LOCAL).atLeast(receipts.getFirst())))
                .isOne();
        Queries ended =
                node.snapshot(snapshot -> {
                    assertThat(Relation.of(log).count(queries.at(snapshot))).isOne();
                    return queries.at(snapshot);
                });
        assertThatThrownBy(() -> Relation.of(log).count(ended))
                .hasMessageContaining("the body has returned");
    }

    @Test
    void joinsInSuccessionAppendNoEntries() {
        Table small = Table.of("small", Column.integer("n"));
        client.put(small, List.of(small.row("a", 1), small.row("b", 1)));
        Relation join =
                Relation.of(small).as("l").join(JoinKind.INNER, Relation.of(small), "l.n", "n");
        List<Receipt> receipts = new ArrayList<>();

        for (int i = 0; i < 20; i++) {
            assertThat(join.count(queries.onReceipt(receipts::add))).isEqualTo(4);
        }

        // locks would add two entries per join; a tick of another test's timer may add one
        assertThat(lastIndex(receipts.getLast()) - lastIndex(receipts.getFirst())).isLessThan(19);
    }

    @Test
    void aLookupAsksOnlyTheVShardsOfItsKeys() {
        Table named = Table.of("named", Column.integer("n"));
        client.put(named, List.of(named.row("a", 1), named.row("b", 2), named.row("c", 3)));
        client.put(named, named.row("a", 4));
        client.delete(named, List.of("b"));
        List<Receipt> receipts = new ArrayList<>();
        Relation two = Relation.of(named).where(column("_key").in(List.of("a", "b")));

        assertThat(two.list(queries.onReceipt(receipts::add))).containsExactly(named.row("a", 4));

        assertThat(receipts.getLast().vshards().toList())
                .containsExactlyInAnyOrder(Table.vshardOf("a"), Table.vshardOf("b"));
        assertThat(two.where(column("_key").eq("c")).count(queries)).isZero();
    }

    private static long lastIndex(Receipt receipt) {
        return receipt.parts().stream().mapToLong(part -> part.at().index()).sum();
    }

    @Test
    void textsWithManyEqualScoresEqualOneIndexInLargeAndSmallSegments() {
        Table notes = Table.of("notes", Column.englishText("text"), Column.integer("n"));
        SortedMap<String, String> texts = new TreeMap<>();
        List<Row> rows = new ArrayList<>();
        for (int i = 0; i < 2_000; i++) {
            String text = "common ".repeat(1 + i % 3) + "half" + i % 2 + " rare" + i % 97;
            rows.add(notes.row(i < 400 ? "n" + i : "{large}" + i, text, i));
            texts.put(rows.getLast().key(), text);
        }
        client.put(notes, rows);
        OneIndex index = new OneIndex(texts);
        Text text = Text.of(notes, "text");

        for (String words :
                List.of("common", "half0 half1", "rare5 common", "rare1 rare2 half1 half1")) {
            index.check(text.search(queries, words, 10), words);
        }
        // rows that the filter rejects must not raise the threshold
        assertThat(
                        text.where(column("n").in(List.of(0, 1, 3, 402)))
                                .search(queries, "rare5 common", 4))
                .hasSize(4);
    }

    /// Rule Q10: otherwise jobs could deadlock, or mix states.
    @Test
    void aJobThatLosesAPartBeginsAgainTwiceAtMost() {
        int[] runs = {0};
        assertThatThrownBy(() ->
                        node.queries()
                                .job(_ -> {
                                    runs[0]++;
                                    throw QueryFailure.lost("n2 has lost its part");
                                }))
                .isInstanceOf(RejectedException.class)
                .hasMessageContaining("n2 has lost its part");
        assertThat(runs[0]).isEqualTo(3);
    }

    @Test
    void errorsOnANodeReachTheCallerTyped() {
        Table numbers = Table.of("numbers", Column.integer("n"));
        client.put(numbers, List.of(numbers.row("a", Long.MAX_VALUE), numbers.row("b", 1)));
        var unknown =
                GatherOperation.of(
                        "unknown",
                        Scannable.class,
                        Formats.LONG,
                        Formats.LONG,
                        (_, _, _, _) -> 0L,
                        (_, a, b) -> a + b);

        assertThatThrownBy(() -> Relation.of(numbers).with("m", column("n").plus(1)).list(queries))
                .isInstanceOf(RejectedException.class)
                .hasMessageContaining("exceeds 64 bits");
        assertThatThrownBy(() -> Relation.of(numbers).aggregate(sum(column("n"))).list(queries))
                .hasMessageContaining("exceeds 64 bits");
        assertThatThrownBy(() -> queries.gather(unknown, 0L))
                .hasMessageContainingAll(
                        "1,024 of 1,024 vShards are missing", "register it on every node");
    }
}
