package dev.quorate.tables.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.api.Outcome;
import dev.quorate.internal.backups.export.ClusterExport;
import dev.quorate.internal.backups.export.ClusterImport;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.internal.node.StateRestore;
import dev.quorate.internal.tables.RetentionSettings;
import dev.quorate.internal.tables.store.Declaration;
import dev.quorate.internal.tables.store.TableChange;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.node.Queries;
import dev.quorate.node.Quorate;
import dev.quorate.node.RejectedException;
import dev.quorate.query.GatherOperation;
import dev.quorate.query.Receipt;
import dev.quorate.tables.Column;
import dev.quorate.tables.InvalidInput;
import dev.quorate.tables.KeyLayout;
import dev.quorate.tables.Row;
import dev.quorate.tables.Shapes;
import dev.quorate.tables.Table;
import dev.quorate.tables.array.TiledArray;
import dev.quorate.tables.graph.Graph;
import dev.quorate.tables.relation.Aggregate;
import dev.quorate.tables.relation.Expr;
import dev.quorate.tables.relation.Relation;
import dev.quorate.tables.search.Spatial;
import dev.quorate.tables.search.Text;
import dev.quorate.tables.search.Vectors;
import dev.quorate.tables.series.TimeSeries;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import dev.quorate.types.VShardSet;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.locationtech.jts.geom.Point;

/// Stored declarations, on the four groups of one node.
class DeclarationsTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    @TempDir static Path directory;
    private static Quorate node;
    private static TableClient client;
    private static Queries all;

    private static Quorate start(Path home) {
        return Quorate.startSingle(home, Tables.in(home.resolve("data")));
    }

    @BeforeAll
    static void open() {
        node = start(directory);
        client = new TableClient(node);
        all = node.queries().within(LIMIT);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static void refused(Runnable use, String... words) {
        assertThatThrownBy(use::run)
                .isInstanceOfSatisfying(
                        RejectedException.class,
                        failure ->
                                assertThat(failure.outcome().code())
                                        .isEqualTo(Outcome.Code.REFUSED))
                .hasMessageContainingAll(words);
    }

    /// Writes the commands of cluster version 4, which have no windows or tiles.
    private static void putAsVersion4(Table table, List<Row> rows) {
        assertThat(
                        CommandWindow.send(
                                TablePort.of(node),
                                rows.stream()
                                        .map(row ->
                                                new TableCommand(
                                                        ClusterVersion.V4,
                                                        Table.vshardOf(row.key()),
                                                        List.of(
                                                                new TableChange.Put(
                                                                        table.withLayout(
                                                                                new KeyLayout
                                                                                        .Free()),
                                                                        List.of(
                                                                                row.values()
                                                                                        .encode())))))
                                        .toList()))
                .map(CommandWindow::checked)
                .hasOnlyElementsOfType(Outcome.Applied.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aChangedTypeIsRefusedByEveryUse(boolean isOfVersion4) {
        String name = "types-" + isOfVersion4;
        Table stored =
                Table.of(
                        name,
                        Column.string("s"),
                        Column.text("t"),
                        Column.vector("v", 1, Column.Search.COSINE));
        Row row = stored.row("k", "a", "b", new float[] {1});
        if (isOfVersion4) {
            putAsVersion4(stored, List.of(row));
        } else {
            client.put(stored, row);
        }
        for (Column changed :
                List.of(
                        Column.text("s"),
                        Column.integer("s"),
                        Column.englishText("t"),
                        Column.vector("v", 1, Column.Search.EUCLIDEAN),
                        Column.vector("v", 2, Column.Search.COSINE))) {
            Table used = Table.of(name, changed);
            for (Runnable use :
                    List.<Runnable>of(
                            () -> client.get(used, "k"),
                            () -> client.put(used, used.row("other", (Object) null)),
                            () -> client.delete(used, List.of("k")),
                            () -> Relation.of(used).list(all))) {
                refused(use, stored.describe(), used.describe());
            }
        }
        refused(() -> Text.of(Table.of(name, Column.text("s")), "s").search(all, "a", 1), "s text");
        refused(
                () ->
                        Vectors.of(
                                        Table.of(
                                                name,
                                                Column.vector("v", 1, Column.Search.EUCLIDEAN)),
                                        "v")
                                .nearest(all, new float[] {1}, 1),
                "EUCLIDEAN");
        refused(
                () ->
                        Spatial.of(Table.of(name, Column.shape("s")), "s")
                                .nearest(all, Shapes.point(0, 0), 1),
                "s shape");
        refused(
                () ->
                        Graph.of(Table.of(name, Column.string("s"), Column.string("t")), "s", "t")
                                .components(all),
                "t string");
        assertThat(Relation.of(stored).list(all)).containsExactly(row);
        assertThat(client.list()).contains(stored);
        try (Stream<Row> rows = client.storedRows(name)) {
            assertThat(rows).containsExactly(row);
        }
    }

    @Test
    void anOlderProgramKeepsTheColumnsOfANewerOne() {
        Table older = Table.of("prices", Column.decimal("price", 2));
        Table newer = Table.of("prices", Column.text("note"), Column.decimal("price", 4));
        client.put(older, older.row("k", new BigDecimal("1.25")));
        assertThat(client.get(newer, "k")).contains(newer.row("k", null, new BigDecimal("1.25")));
        client.put(newer, newer.row("k", "kept", 2));
        client.put(older, older.row("k", 3));
        assertThat(client.get(newer, "k")).contains(newer.row("k", "kept", 3));
        assertThat(Text.of(newer, "note").search(all, "kept", 1)).hasSize(1);

        client.put(newer, newer.row("fine", null, new BigDecimal("0.0001")));
        assertThat(
                        Relation.of(newer)
                                .aggregate(Aggregate.sum(Expr.column("price")))
                                .single(all)
                                .get("sum"))
                .isEqualTo(new BigDecimal("3.0001"));
        refused(() -> client.get(older, "fine"), "decimal(4)", "decimal(2)");
        client.delete(older, List.of("k"));
        client.put(older, older.row("k", 4));
        assertThat(client.get(newer, "k")).contains(newer.row("k", null, 4));
    }

    private static List<Row> points(TimeSeries series) {
        return IntStream.range(100, 130).mapToObj(i -> series.point("a", i, 1, "")).toList();
    }

    private static int vshardsRead(Consumer<Queries> query) {
        List<Receipt> receipts = new ArrayList<>();
        query.accept(all.onReceipt(receipts::add));
        assertThat(receipts).hasSize(1);
        return receipts.getFirst().vshards().size();
    }

    @Test
    void aSeriesOfVersion4IsReadWholeUntilItsWindowIsVerified() {
        TimeSeries right = new TimeSeries("series", Duration.ofMillis(1));
        TimeSeries wrong = new TimeSeries("series", Duration.ofMillis(7));
        putAsVersion4(right.table(), points(right));
        assertThat(wrong.points(all, "a", 100, 130).count(all)).isEqualTo(30);
        refused(() -> client.put(wrong.table(), points(wrong)), "30 rows have another placement");

        client.put(right.table(), points(right));
        assertThat(
                        vshardsRead(queries ->
                                assertThat(right.points(all, "a", 100, 130).count(queries))
                                        .isEqualTo(30)))
                .isLessThan(32);
        refused(() -> wrong.points(all, "a", 100, 101).count(all), "windows 1 ms", "windows 7 ms");
        refused(() -> client.put(wrong.table(), points(wrong)), "windows 1 ms", "windows 7 ms");
        assertThatThrownBy(() -> right.table().row("own", "a", 1, 1))
                .isInstanceOf(InvalidInput.class);
    }

    @Test
    void aMisplacedRowThatArrivesDuringTheFirstDeclarationIsFound() {
        TimeSeries declared = new TimeSeries("raced", Duration.ofMillis(7));
        TimeSeries late = new TimeSeries("raced", Duration.ofMillis(1));
        TablePort real = TablePort.of(node);
        TablePort racing =
                new TablePort() {

                    @Override
                    public Scheduler scheduler() {
                        return real.scheduler();
                    }

                    @Override
                    public VShardSet vshards() {
                        return real.vshards();
                    }

                    @Override
                    public CompletableFuture<Outcome> submit(VShardId vshard, Bytes command) {
                        return real.submit(vshard, command);
                    }

                    @Override
                    public <Q, P> P gather(
                            GatherOperation<TableView, Q, P> operation,
                            Q request,
                            Duration deadline) {
                        P result = real.gather(operation, request, deadline);
                        if (operation.name().equals(TableFunctions.WRITTEN.name())) {
                            putAsVersion4(late.table(), points(late));
                        }
                        return result;
                    }
                };
        assertThat(new TableCatalog(racing).declare(declared.table(), /* creates= */ true))
                .isTrue();
        assertThat(declared.points(all, "a", 100, 130).count(all)).isEqualTo(30);
    }

    @Test
    void otherTilesAreNotReadAsAbsence() {
        TiledArray right = new TiledArray("array", new TiledArray.Dimension("x", 4));
        TiledArray wrong = new TiledArray("array", new TiledArray.Dimension("x", 16));
        long[] at = {99};
        putAsVersion4(right.table(), List.of(right.cell(at, 1)));
        assertThat(wrong.slice(at, at).count(all)).isOne();
        refused(() -> client.get(wrong.table(), wrong.key(at)), "tiles x 16");
        client.put(right.table(), right.cell(at, 2));
        refused(() -> wrong.slice(at, at).count(all), "tiles x 4", "tiles x 16");
        refused(() -> client.get(wrong.table(), wrong.key(at)), "tiles x 4", "tiles x 16");
    }

    @Test
    void onlyTheStoredGridSkipsVShards() {
        Spatial search = Spatial.of(Table.of("grid", Column.shape("at")), "at");
        Spatial grid = search.onGrid(10);
        Point at = Shapes.point(55, 55);
        client.put(grid.table(), grid.table().row(grid.key(at, "p"), at));
        assertThat(vshardsRead(queries -> assertThat(grid.intersecting(queries, at)).hasSize(1)))
                .isOne();
        assertThat(search.onGrid(1).intersecting(all, at)).hasSize(1);
    }

    @Test
    void aDroppedTableLeavesNoRowsDeclarationOrRetention() {
        TimeSeries before = new TimeSeries("gone", Duration.ofMillis(1));
        TimeSeries after = new TimeSeries("gone", Duration.ofMillis(7));
        client.put(before.table(), points(before));
        client.refuseBelow(before.table(), "time", 500);
        node.settings().set(new RetentionSettings("gone").cutoff(), "500");
        client.drop("gone");
        client.delete(before.table(), List.of("k"));
        assertThat(client.list()).map(Table::name).doesNotContain("gone");
        client.put(after.table(), points(after));
        assertThat(after.points(all, 0, 1_000).count(all)).isEqualTo(30);
    }

    @Test
    @Tag("full")
    void declarationsSurviveASplitARestartAndARestore(@TempDir Path home) {
        Table table = Table.of("t", Column.integer("n"));
        Consumer<Quorate> check =
                one -> {
                    assertThat(one.queries().within(LIMIT).gather(TableFunctions.DECLARED, ""))
                            .containsExactly(
                                    new TableChange.Declare(
                                            VShardSet.ALL,
                                            new Declaration(
                                                    1, 0, Declaration.Status.PLACED, table)));
                    assertThat(new TableClient(one).get(table, "k")).contains(table.row("k", 1));
                    refused(
                            () ->
                                    Relation.of(table.placedBy("n"))
                                            .count(one.queries().within(LIMIT)),
                            "placed by n");
                };
        try (Quorate source = start(home.resolve("source"))) {
            new TableClient(source).put(table, table.row("k", 1));
            var _ = source.vshards().split(new GroupId(1));
            await().atMost(LIMIT).until(() -> source.vshards().moves().isEmpty());
        }
        try (Quorate source = start(home.resolve("source"));
                Quorate target = start(home.resolve("target"));
                ClusterExport.Cut cut = new ClusterExport(source).cut()) {
            check.accept(source);
            new TableClient(target).drop("other");
            assertThat(
                            cut.manifest()
                                    .refusal(
                                            new ClusterExport(target).formats(),
                                            cut.manifest().owners()))
                    .as("an earlier release")
                    .contains("cluster version 5");
            ClusterImport restore =
                    ClusterImport.begin(
                            StateRestore.of(target),
                            new ClusterExport(target),
                            "backup",
                            cut.manifest());
            VShardId.all().parallelStream()
                    .forEach(vshard ->
                            restore.load(
                                    vshard, () -> cut.pieces(vshard, 1 << 16), cut.stampMicros()));
            restore.end();
            check.accept(target);
        }
    }
}
