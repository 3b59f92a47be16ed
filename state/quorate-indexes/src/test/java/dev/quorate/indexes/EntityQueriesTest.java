package dev.quorate.indexes;

import static dev.quorate.tables.relation.Aggregate.count;
import static dev.quorate.tables.relation.Expr.column;
import static dev.quorate.tables.relation.SortKey.ascending;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.entities.DeclaredTable;
import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.entity.Sorted;
import dev.quorate.internal.node.health.Problem;
import dev.quorate.internal.tables.LuceneFields;
import dev.quorate.internal.tables.store.IndexFormat;
import dev.quorate.internal.tables.store.RowDocuments;
import dev.quorate.internal.tables.store.VerifiedDirectory;
import dev.quorate.message.Write;
import dev.quorate.node.Queries;
import dev.quorate.node.Quorate;
import dev.quorate.node.TransactionClient;
import dev.quorate.query.Receipt;
import dev.quorate.tables.Column;
import dev.quorate.tables.Row;
import dev.quorate.tables.RowValues;
import dev.quorate.tables.ValueType;
import dev.quorate.tables.graph.Graph;
import dev.quorate.tables.relation.Expr;
import dev.quorate.tables.relation.JoinKind;
import dev.quorate.tables.relation.Relation;
import dev.quorate.tables.search.Hit;
import dev.quorate.tables.search.Text;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.FSDirectory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tables of entities on a real node, with real files.
@Tag("full")
@Tag("always")
class EntityQueriesTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    record Item(@Nullable String name, long count, double weight, boolean sold, String notes) {}

    record Replace(Item item) implements Write<Void> {}

    record Link(List<String> to, boolean clears) implements Write<Void> {}

    record Delete() implements Write<Void> {}

    private static final Sorted<String, Long> LINKS = Sorted.of("links", String.class, Long.class);
    private static final Entity<Item> ITEM = type(item("initial", "plain"));
    private static final EntityTable<Item> ITEMS =
            EntityTable.of(
                    ITEM,
                    Column.string("name"),
                    Column.integer("count"),
                    Column.real("weight"),
                    Column.of("sold", ValueType.BOOLEAN),
                    Column.text("notes"));
    private static final EntityTable<Item> INDEXED =
            ITEMS.indexed("name", "count", "weight", "sold", "notes");
    private static final EntityTable<Long> EDGES =
            EntityTable.of(ITEM, LINKS, Column.integer("value"));

    @TempDir Path directory;
    private Quorate node;
    private Entity<Item> hosted = ITEM;

    private static Entity<Item> type(Item initial) {
        return Entity.of("item", initial)
                .with(LINKS)
                .onWrite(
                        Replace.class,
                        (item, replace) -> {
                            item.set(replace.item());
                            return null;
                        })
                .onWrite(
                        Link.class,
                        (item, link) -> {
                            if (link.clears()) {
                                item.clear(LINKS);
                            }
                            link.to().forEach(to -> item.put(LINKS, to, 1L));
                            return null;
                        })
                .onWrite(
                        Delete.class,
                        (item, _) -> {
                            item.delete();
                            return null;
                        });
    }

    private static Item item(String name, String notes) {
        return new Item(name, 0, 0, false, notes);
    }

    @BeforeEach
    void start() {
        node =
                Quorate.builder(directory)
                        .setting("cluster.groups", "4")
                        .machines(Entities.of(ITEM).with(INDEXED, EDGES))
                        .start();
        await().atMost(LIMIT).ignoreExceptions().until(() -> search("any").isEmpty());
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private void restart(DeclaredTable... tables) {
        node.close();
        node =
                Quorate.builder(directory)
                        .setting("cluster.groups", "4")
                        .machines(Entities.of(hosted).with(tables))
                        .start();
    }

    private Queries all() {
        return node.queries().within(LIMIT);
    }

    private void write(Map<String, ? extends Write<Void>> writes) {
        writes.entrySet().stream()
                .map(one ->
                        node.entity(hosted, one.getKey())
                                .withDeadline(LIMIT)
                                .askAsync(one.getValue()))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private void fill(int count) {
        write(
                IntStream.range(0, count)
                        .boxed()
                        .collect(
                                Collectors.toMap(
                                        i -> "k" + i, i -> new Replace(item("n" + i, "w" + i)))));
    }

    private record Found(List<String> keys, Receipt receipt) {}

    private Found find(Expr condition) {
        AtomicReference<Receipt> receipt = new AtomicReference<>(Receipt.NONE);
        List<Row> rows =
                Relation.of(ITEMS.table()).where(condition).list(all().onReceipt(receipt::set));
        return new Found(rows.stream().map(Row::key).sorted().toList(), receipt.get());
    }

    private List<String> search(String words) {
        return Text.of(ITEMS.table(), "notes").search(all(), words, 10).stream()
                .map(Hit::key)
                .toList();
    }

    /// Until every vShard uses the index. No answer before may be wrong either.
    private void awaitLookup(String name, String... keys) {
        await().atMost(LIMIT)
                .until(() -> {
                    Found found = find(column("name").eq(name));
                    assertThat(found.keys()).containsExactly(keys);
                    return found.receipt().usedIndex()
                            && found.receipt().scans().stream()
                                    .allMatch(scan ->
                                            scan.index().equals("name") && scan.rows() < 20);
                });
    }

    private void awaitProblem(Problem.Kind kind, String part) {
        await().atMost(LIMIT)
                .until(() ->
                        node.internal().health().problems(Duration.ZERO).problems().stream()
                                .anyMatch(one ->
                                        one.kind() == kind && one.sentence().contains(part)));
    }

    @Test
    void lookupsAgreeWithScansAlsoForValuesThatShareATerm() {
        List<String> names =
                List.of(
                        "",
                        "a",
                        "a\0",
                        "ab",
                        "a%",
                        "b",
                        "Ø",
                        "\uffff",
                        "😀",
                        "x".repeat(600),
                        "x".repeat(600) + "y");
        List<Long> counts =
                List.of(Long.MIN_VALUE, -1L, 0L, 1L, 1L << 53, (1L << 53) + 1, Long.MAX_VALUE);
        List<Double> weights = List.of(-1e300, -0.0, 0.0, Double.MIN_VALUE, 0.5, 1.0, 1e300);
        Random random = new Random(1);
        Function<List<?>, Object> any = values -> values.get(random.nextInt(values.size()));
        Supplier<Expr> simple =
                () -> {
                    int which = random.nextInt(3);
                    Expr column = column(List.of("name", "count", "weight").get(which));
                    Supplier<Object> value =
                            () ->
                                    any.apply(
                                            which == 0
                                                    ? names
                                                    : random.nextBoolean() ? counts : weights);
                    return switch (random.nextInt(10)) {
                        case 0 -> column.lt(value.get());
                        case 1 -> column.le(value.get());
                        case 2 -> column.gt(value.get());
                        case 3 -> column.between(value.get(), value.get());
                        case 4 -> column.in(List.of(value.get()));
                        case 5 -> column("name").like(any.apply(names) + "%");
                        case 6 -> column("sold").eq(random.nextBoolean());
                        case 7 -> column.isNull();
                        default -> column.eq(value.get());
                    };
                };
        int indexed = 0;
        for (int round = 0; round < 20; round++) {
            Map<String, Write<Void>> writes = new TreeMap<>();
            for (int i = 0; i < 30; i++) {
                writes.put(
                        "k" + random.nextInt(100),
                        random.nextInt(5) == 0
                                ? new Delete()
                                : new Replace(
                                        new Item(
                                                random.nextInt(9) == 0
                                                        ? null
                                                        : (String) any.apply(names),
                                                (Long) any.apply(counts),
                                                (Double) any.apply(weights),
                                                random.nextBoolean(),
                                                "")));
            }
            write(writes);
            List<Row> rows = Relation.of(ITEMS.table()).list(all());
            for (int i = 0; i < 30; i++) {
                Expr condition =
                        switch (random.nextInt(6)) {
                            case 0 -> simple.get().and(simple.get());
                            case 1 -> simple.get().or(simple.get());
                            case 2 -> simple.get().not();
                            default -> simple.get();
                        };
                Predicate<RowValues> test = condition.test(ITEMS.table().columns());
                Found found = find(condition);
                assertThat(found.keys())
                        .as("%s", condition)
                        .isEqualTo(
                                rows.stream()
                                        .filter(row -> test.test(row.values()))
                                        .map(Row::key)
                                        .sorted()
                                        .toList());
                indexed += found.receipt().usedIndex() ? 1 : 0;
            }
        }
        assertThat(indexed).isGreaterThan(300);
    }

    @Test
    void elementsArePagedJoinedAndTraversedWithoutClearedOnes() {
        fill(4);
        List<String> many = IntStream.range(0, 600).mapToObj(i -> "e" + i).toList();
        write(Map.of("k0", new Link(List.of("cleared"), false)));
        write(
                Map.of(
                        "k0",
                        new Link(List.of("k1"), true),
                        "k1",
                        new Link(List.of("k2"), false),
                        "k3",
                        new Link(many, false)));

        Relation sorted = Relation.of(EDGES.table()).orderBy(ascending("value"));
        assertThat(
                        Stream.iterate(
                                        sorted.limit(70).list(all()),
                                        page -> !page.isEmpty(),
                                        page -> sorted.after(page.getLast()).limit(70).list(all()))
                                .flatMap(List::stream)
                                .map(row -> row.getString("_element")))
                .containsExactlyInAnyOrderElementsOf(
                        Stream.concat(many.stream(), Stream.of("k1", "k2")).toList());
        assertThat(
                        Relation.of(EDGES.table())
                                .join(
                                        JoinKind.INNER,
                                        Relation.of(ITEMS.table()).as("to"),
                                        "_element",
                                        "to._key")
                                .list(all()))
                .extracting(row -> row.getString("to.name"))
                .containsExactlyInAnyOrder("n1", "n2");
        assertThat(Graph.of(EDGES.table(), "_key", "_element").breadthFirst(all(), "k0").values())
                .containsEntry("k2", 2.0)
                .doesNotContainKey("cleared");
        assertThat(ITEMS.entriesOf(ITEMS.records().where(column("name").eq("n2")).list(all())))
                .containsExactly(Map.entry("k2", item("n2", "w2")));
    }

    /// Rule X6.
    @Test
    void anUnknownTableColumnOrIndexIsAnError() {
        restart();
        assertThatThrownBy(() -> find(Expr.TRUE)).hasMessageContaining("Entities.with");

        restart(EntityTable.of(ITEM, Column.text("notes")));

        assertThatThrownBy(() -> Relation.of(EDGES.table()).count(all()))
                .hasMessageContaining("no table item.links");
        assertThatThrownBy(() -> find(column("name").eq("n1")))
                .hasMessageContaining("without the column");
        assertThatThrownBy(() ->
                        Text.of(EntityTable.of(ITEM, Column.text("notes")).table(), "notes")
                                .search(all(), "w1", 1))
                .hasMessageContaining("no index item.notes");
    }

    /// Rule X5.
    @Test
    void anIndexCatchesUpWithWritesOfAProgramWithoutIt() {
        fill(100);
        awaitLookup("n1", "k1");

        restart();
        write(Map.of("k1", new Delete(), "k2", new Replace(item("n1", "moved"))));
        restart(INDEXED);

        awaitLookup("n1", "k2");
        await().atMost(LIMIT).ignoreExceptions().until(() -> search("moved").equals(List.of("k2")));
    }

    /// Rules X5 and X7: an entity that has only elements shows the initial value.
    @Test
    void anotherInitialValueIsIndexed() throws IOException {
        write(Map.of("k1", new Link(List.of("k2"), false)));
        awaitLookup("initial", "k1");
        awaitCommitOf(1);

        hosted = type(item("changed", "plain")).allowChange("initial.name");
        restart(INDEXED);

        awaitLookup("changed", "k1");
    }

    /// Rule X8.
    @Test
    void anOlderValueThatDoesNotFitReadsAsNullAndIsReported() {
        restart();
        Item unfit = item("n".repeat(40_000), "long");
        write(Map.of("big", new Replace(unfit), "small", new Replace(item("n1", "short"))));
        restart(INDEXED);

        Found found = find(column("name").isNull());
        assertThat(found.keys()).containsExactly("big");
        assertThat(found.receipt().scans()).anyMatch(scan -> scan.unfit().contains("key big"));
        awaitProblem(Problem.Kind.VALUES_UNFIT, "key ‹big");
        awaitLookup("n1", "small");
        write(Map.of("big", new Replace(item(unfit.name(), "still long"))));
    }

    private List<Path> indexDirectories() throws IOException {
        try (Stream<Path> groups = Files.list(directory.resolve("indexes"))) {
            return groups.toList();
        }
    }

    private static Directory open(Path group) throws IOException {
        return new VerifiedDirectory(FSDirectory.open(group), group, "");
    }

    /// Until the files have the documents of so many entities.
    private void awaitCommitOf(int entities) {
        await().atMost(LIMIT)
                .ignoreExceptions()
                .until(() -> {
                    var _ = search("any");
                    int documents = 0;
                    for (Path group : indexDirectories()) {
                        try (Directory files = open(group);
                                DirectoryReader reader = DirectoryReader.open(files)) {
                            documents += reader.numDocs();
                        }
                    }
                    return documents == entities;
                });
    }

    /// Rules X1 and X9.
    @Test
    void aWrongOrDamagedIndexIsRepaired() throws Exception {
        fill(100);
        awaitCommitOf(100);
        node.close();
        for (Path group : indexDirectories()) {
            try (Directory files = open(group);
                    IndexWriter writer =
                            new IndexWriter(
                                    files, new IndexWriterConfig().setCodec(new IndexFormat()))) {
                writer.deleteDocuments(
                        RowDocuments.id(
                                LuceneFields.name(ITEMS.table(), ITEMS.table().column("notes")),
                                "k7"));
            }
        }
        restart(INDEXED);
        await().atMost(LIMIT).ignoreExceptions().until(() -> search("w7").isEmpty());

        assertThat(node.checks().await(node.checks().requestAll(), LIMIT)).isTrue();

        awaitProblem(Problem.Kind.INDEX_FAILED, "item.notes differs from the entity k7");
        assertThat(node.checks().mismatches()).isEmpty();
        await().atMost(LIMIT).ignoreExceptions().until(() -> search("w7").equals(List.of("k7")));

        node.close();
        for (Path group : indexDirectories()) {
            try (Stream<Path> files = Files.list(group)) {
                for (Path file :
                        files.filter(one -> one.getFileName().toString().startsWith("_"))
                                .toList()) {
                    byte[] content = Files.readAllBytes(file);
                    content[content.length / 2] ^= 1;
                    Files.write(file, content);
                }
            }
        }
        restart(INDEXED);

        write(Map.of("k8", new Replace(item("n7", ""))));
        awaitLookup("n7", "k7", "k8");
        awaitProblem(Problem.Kind.INDEX_FAILED, "");
    }

    /// It would wait for the transaction's own locks, and all other queries with it.
    @Test
    void aQueryInsideATransactionIsRefusedAtOnce() {
        TransactionClient transactions = node.transactionClient().withDeadline(LIMIT);

        for (List<String> keys : List.of(List.of("ada"), List.of("ada", "bob"))) {
            assertThatThrownBy(() -> transactions.transact(keys, _ -> search("any")))
                    .hasMessageContaining("run it before the transaction");
        }
        assertThat(search("any")).isEmpty();
    }
}
