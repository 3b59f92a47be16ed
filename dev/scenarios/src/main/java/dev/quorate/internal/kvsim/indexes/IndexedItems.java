package dev.quorate.internal.kvsim.indexes;

import static dev.quorate.tables.relation.Expr.column;

import dev.quorate.api.Outcome;
import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.entity.Sorted;
import dev.quorate.indexes.EntityTable;
import dev.quorate.internal.indexes.HostedTables;
import dev.quorate.internal.kvsim.EntityScenario;
import dev.quorate.internal.kvsim.StoreScenario;
import dev.quorate.internal.kvsim.cluster.SimArchive;
import dev.quorate.internal.kvsim.entities.SimEntities;
import dev.quorate.internal.kvsim.redis.CrossSlotMix;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.kvsim.EntitySimulation;
import dev.quorate.message.Read;
import dev.quorate.message.Write;
import dev.quorate.node.ClusterSnapshot;
import dev.quorate.node.Queries;
import dev.quorate.node.RejectedException;
import dev.quorate.query.QueryFailure;
import dev.quorate.tables.Column;
import dev.quorate.tables.Row;
import dev.quorate.tables.Table;
import dev.quorate.tables.relation.Expr;
import dev.quorate.tables.relation.Relation;
import dev.quorate.tables.search.Hit;
import dev.quorate.tables.search.Text;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardSet;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One run of an `IndexScenario`: its entities, and the clients that write and query them.
public final class IndexedItems {
    static final List<String> WORDS = List.of("red", "green", "blue");
    private static final List<String> KEYS =
            CrossSlotMix.TAGS.stream()
                    .flatMap(tag -> IntStream.range(0, 4).mapToObj(i -> tag + i))
                    .toList();

    record Item(@Nullable String colour, long price, String notes) {
        Item {
            notes =
                    SimIndexFiles.OTHER_HELPER.orElse(false)
                            ? notes.replace("green", "grey")
                            : notes;
        }
    }

    /// The class [Item] of another program, whose shape is the same.
    record ChangedItem(@Nullable String colour, long price, String notes) {
        ChangedItem {
            notes =
                    SimIndexFiles.OTHER_HELPER.orElse(false)
                            ? notes.replace("green", "grey")
                            : notes;
        }
    }

    record Replace(Item item) implements Write<Boolean> {}

    record Tag(long number, boolean clears) implements Write<Boolean> {}

    record Add(long amount) implements Write<Boolean> {}

    record Delete() implements Write<Boolean> {}

    record Show() implements Read<Shown> {}

    record Shown(Item item, List<Long> tags) {}

    private static final Sorted<Long, Long> TAGS = Sorted.of("tags", Long.class, Long.class);

    static final Entity<Item> ITEM =
            Entity.of("item", new Item("red", 0, "blue"))
                    .with(TAGS)
                    .onWrite(
                            Replace.class,
                            (item, replace) -> {
                                item.set(replace.item());
                                return true;
                            })
                    .onWrite(
                            Tag.class,
                            (item, tag) -> {
                                if (tag.clears()) {
                                    item.clear(TAGS);
                                }
                                item.put(TAGS, tag.number(), 1L);
                                return true;
                            })
                    .onWrite(
                            Add.class,
                            (item, add) -> {
                                long balance =
                                        (item.exists() ? item.get().price() : 0) + add.amount();
                                item.set(
                                        new Item(
                                                balance == 0 ? "settled" : SummedItems.OPEN,
                                                balance,
                                                "none"));
                                return true;
                            })
                    .onWrite(
                            Delete.class,
                            (item, _) -> {
                                item.delete();
                                return true;
                            })
                    .onRead(
                            Show.class,
                            (item, _) -> new Shown(item.get(), item.range(TAGS).keys()));

    static final EntityTable<Item> ITEMS =
            EntityTable.of(
                    ITEM, Column.string("colour"), Column.integer("price"), Column.text("notes"));

    /// With the columns that a rollout may add.
    @SuppressWarnings("serial") // the functions are never deserialized
    static final EntityTable<Item> WIDE =
            ITEMS.computed(Column.strings("words"), item -> List.of(item.notes().split(" ", -1)))
                    .computed(Column.foldedText("title"), item -> item.notes().replace('e', 'É'))
                    .computed(Column.foldedText("label"), Item::colour);

    /// How many indexes the whole program has.
    static final int INDEXES = 6;

    private static final EntityTable<Long> ELEMENTS = EntityTable.of(ITEM, TAGS);

    private final SimEntities program;
    private final SimIndexFiles files;
    private final IndexAudit audit;
    private final PagedItems pages;
    private final SummedItems sums;
    private final Prng random;
    private final Set<NodeId> withOtherCode = new TreeSet<>();
    private boolean startsOtherCode;
    private boolean isRollout;
    private long lastPrice = 100;

    private IndexedItems(SimEntities program) {
        this.program = program;
        random = program.random;
        files = new SimIndexFiles(program);
        audit = new IndexAudit(program, files);
        pages = new PagedItems(program);
        sums = new SummedItems(program);
    }

    private static Entities indexing(String... columns) {
        return Entities.of(ITEM).with(ITEMS.indexed(columns), ELEMENTS);
    }

    public static Map<String, Integer> play(SimCluster cluster, boolean restores) {
        Entities after =
                Entities.of(ITEM)
                        .with(
                                WIDE.indexed("colour", "price", "notes", "title", "label")
                                        .indexedTogether("colour", "price")
                                        .indexedTogether("words", "price"),
                                ELEMENTS);
        boolean rollsOut = !restores && cluster.random().chance(0.25);
        SimEntities program =
                new SimEntities(cluster, rollsOut ? indexing("price", "notes") : after, after);
        try {
            new IndexedItems(program).run(rollsOut, restores);
            return program.counts;
        } finally {
            program.close();
        }
    }

    private void run(boolean rollsOut, boolean restores) {
        isRollout = rollsOut;
        program.starting =
                (process, hosted) -> {
                    audit.started(process.id, hosted.tables());
                    if (startsOtherCode) {
                        withOtherCode.add(process.id);
                    }
                    if (hosted.tables() instanceof HostedTables tables) {
                        tables.runIn(files.of(process));
                    }
                };
        program.start(
                StoreScenario.STORE_CALM.config(random).withRoomForServices().withLargeSegments(),
                1);
        files.hasFaults = random.nextBoolean();
        if (restores) {
            EntityScenario.Moments archive = new EntityScenario.Moments(program);
            archive.record(this::next);
            check();
            program.run(client ->
                    Stream.concat(KEYS.stream(), SummedItems.ACCOUNTS.stream())
                            .forEach(key -> client.ask(ITEM, key, new Delete())));
            EntityScenario.awaitEmpty(program);
            SimArchive.restore(program, archive.any(random));
            program.count("restores");
        } else {
            program.load(this::next);
            program.repeat(Duration.ofMillis(30), audit::compareLater);
            program.repeat(Duration.ofMillis(20), audit::compareOnLane);
            if (rollsOut) {
                program.rollOut();
            } else {
                program.cluster.storm(0.5);
                restartOne();
                program.cluster.storm(0.2);
            }
        }
        check();
        if (!restores && !rollsOut && random.chance(0.3)) {
            deriveOtherValues();
        }
    }

    /// One node runs other code for a while, and stores the indexes that this derives (rule X10).
    private void deriveOtherValues() {
        NodeId node = random.pick(program.nodes());
        boolean changesClass = random.nextBoolean();
        Entity<ChangedItem> changed =
                Entity.of("item", new ChangedItem("red", 0, "blue"))
                        .with(TAGS)
                        .retire("Replace")
                        .retire("Tag")
                        .retire("Add")
                        .retire("Delete")
                        .retire("Show");
        Entities other =
                Entities.of(changed)
                        .with(
                                EntityTable.of(
                                                changed,
                                                ITEMS.table().column("colour"),
                                                ITEMS.table().column("price"),
                                                ITEMS.table().column("notes"))
                                        .indexed("colour", "price", "notes"));
        program.atStart = usual -> changesClass ? other : usual;
        files.hasOtherHelper = true;
        files.identity = "other";
        startsOtherCode = true; // also on other nodes, if they crash meanwhile
        program.restart(node, () -> {});
        program.cluster.simulation().run(Duration.ofSeconds(6));
        program.atStart = UnaryOperator.identity();
        files.hasOtherHelper = false;
        // a comparison in the background would hide that the change of a class is missed
        files.identity = changesClass ? "other" : "usual";
        startsOtherCode = false;
        files.harmed.addAll(withOtherCode); // so that they may report repairs
        for (NodeId changedNode : withOtherCode) {
            program.restart(changedNode, () -> {});
            if (changesClass) {
                audit.compareNow(changedNode);
            }
        }
        if (!changesClass) {
            program.cluster.simulation().run(Duration.ofSeconds(6));
        }
        program.count(changesClass ? "changed classes" : "changed helpers");
        check();
    }

    /// Perhaps with a program that marks nothing, or has other indexes, for a while.
    private void restartOne() {
        NodeId node = random.pick(audit.nodes());
        if (random.nextBoolean()) {
            Entities other = random.pick(List.of(Entities.of(ITEM), indexing("colour")));
            program.atStart =
                    _ -> {
                        program.atStart = UnaryOperator.identity();
                        return other;
                    };
            program.restart(node, () -> {});
            program.atStart = UnaryOperator.identity();
            program.count("rollbacks");
        }
        program.restart(node, () -> {});
        // a crash of another node may have taken the other program
        audit.nodes().stream()
                .filter(audit::lacksIndexes)
                .forEach(other -> program.restart(other, () -> {}));
    }

    private Item anyItem() {
        return new Item(
                random.chance(0.2) ? null : random.pick(WORDS),
                random.nextInt(10),
                random.pick(WORDS) + " " + random.pick(WORDS));
    }

    private void next(EntitySimulation.Client client) {
        String key = random.pick(KEYS);
        String other = random.pick(KEYS);
        Replace replace = new Replace(anyItem());
        switch (random.nextInt(19)) {
            case 0 -> client.ask(ITEM, key, new Delete());
            case 1 -> client.ask(ITEM, key, new Tag(random.nextInt(5), random.chance(0.3)));
            case 2, 3 ->
                    client.transact(
                            List.of(key, other),
                            all -> all.ask(ITEM, key, replace) && all.ask(ITEM, other, replace));
            case 4 -> compareAtOneMoment();
            case 5 ->
                    readOwnWrite(
                            client,
                            random.pick(CrossSlotMix.TAGS) + "own" + ++lastPrice,
                            lastPrice);
            case 6 -> pages.readOwnPages(client, "own" + ++lastPrice);
            case 7 -> pages.streamUnchangedColumns(isRollout);
            case 8, 9, 10 -> sums.transfer(client);
            case 11, 12 -> sums.requireBalanced();
            default -> client.ask(ITEM, key, replace);
        }
    }

    static Queries queriesOf(SimEntities.Running node) {
        return Objects.requireNonNull(node.process().node.queries());
    }

    static <R> R query(SimEntities program, Function<SimEntities.Running, R> query) {
        return program.call(
                false,
                node -> {
                    try {
                        return query.apply(node);
                    } catch (RejectedException refused) {
                        // a node without tables does not know their functions
                        throw refused.outcome().code() == Outcome.Code.UNSUPPORTED
                                ? new RejectedException(
                                        QueryFailure.lost(refused.outcome().sentence()).outcome())
                                : refused;
                    }
                });
    }

    private void readOwnWrite(EntitySimulation.Client client, String key, long price) {
        client.ask(ITEM, key, new Replace(new Item("own", price, "w" + price)));
        boolean searches = random.nextBoolean();
        require(
                List.of(key),
                query(
                        program,
                        node ->
                                searches
                                        ? Text.of(ITEMS.table(), "notes")
                                                .search(queriesOf(node), "w" + price, 5)
                                                .stream()
                                                .map(Hit::key)
                                                .toList()
                                        : keysWhere(
                                                column("price").eq(price),
                                                nearOrAll(key, queriesOf(node)))),
                "after its write");
        client.ask(ITEM, key, new Delete());
        program.count("own writes");
    }

    /// With one vShard, a node that has its replica reads it directly (rule P6).
    private Queries nearOrAll(String key, Queries queries) {
        return random.nextBoolean()
                ? queries.over(VShardSet.of(List.of(Table.vshardOf(key))))
                : queries;
    }

    private static List<String> keysWhere(Expr condition, Queries queries) {
        return Relation.of(ITEMS.table()).where(condition).limit(1_000).list(queries).stream()
                .map(Row::key)
                .toList();
    }

    private void require(Object expected, Object found, String what) {
        if (!expected.equals(found)) {
            throw program.cluster.unsafe(
                    "a query " + what + " gives " + found + " instead of " + expected);
        }
    }

    private record Answers(
            SortedMap<String, Shown> model,
            List<String> byColour,
            List<String> byPrice,
            List<String> byWord,
            List<String> tags,
            boolean usedIndex) {}

    private static SortedMap<String, Shown> modelAt(
            SimEntities.Running node, ClusterSnapshot moment) {
        SortedMap<String, Shown> model = new TreeMap<>();
        try (Stream<Map.Entry<String, Shown>> all =
                node.entities().all(ITEM).at(moment).askEach(new Show())) {
            all.forEach(one -> model.put(one.getKey(), one.getValue()));
        }
        return model;
    }

    /// The handlers are the model.
    private boolean compareAtOneMoment() {
        String word = random.pick(WORDS);
        long least = random.nextInt(10);
        Answers answers =
                query(
                        program,
                        node ->
                                node.transactions()
                                        .snapshot(moment -> {
                                            Queries queries = queriesOf(node).at(moment);
                                            SortedMap<String, Shown> model = modelAt(node, moment);
                                            boolean[] usedIndex = {false};
                                            if (!isRollout) {
                                                pages.compare(queries, model, word, least);
                                            }
                                            return new Answers(
                                                    model,
                                                    keysWhere(
                                                            column("colour").eq(word),
                                                            queries.onReceipt(receipt ->
                                                                    usedIndex[0] =
                                                                            receipt.usedIndex())),
                                                    keysWhere(
                                                            column("price")
                                                                    .gt(least)
                                                                    .and(
                                                                            column("price")
                                                                                    .le(least + 3)),
                                                            queries),
                                                    Text.of(ITEMS.table(), "notes")
                                                            .search(queries, word, 1_000)
                                                            .stream()
                                                            .map(Hit::key)
                                                            .sorted()
                                                            .toList(),
                                                    Relation.of(ELEMENTS.table())
                                                            .limit(1_000)
                                                            .list(queries)
                                                            .stream()
                                                            .map(row ->
                                                                    row.key()
                                                                            + row.get(
                                                                                    Column.ELEMENT))
                                                            .toList(),
                                                    usedIndex[0]);
                                        }));
        Function<Predicate<Item>, List<String>> keys =
                test ->
                        answers.model().entrySet().stream()
                                .filter(one -> test.test(one.getValue().item()))
                                .map(Map.Entry::getKey)
                                .toList();
        require(keys.apply(item -> word.equals(item.colour())), answers.byColour(), "by equality");
        require(
                keys.apply(item -> item.price() > least && item.price() <= least + 3),
                answers.byPrice(),
                "by a range");
        require(keys.apply(item -> item.notes().contains(word)), answers.byWord(), "by a word");
        require(
                answers.model().entrySet().stream()
                        .flatMap(one ->
                                one.getValue().tags().stream().map(tag -> one.getKey() + tag))
                        .toList(),
                answers.tags(),
                "of elements");
        program.count(answers.usedIndex() ? "queries with an index" : "queries without an index");
        return answers.usedIndex();
    }

    private void check() {
        files.hasFaults = false;
        program.settle();
        audit.finish();
        program.run(_ -> {
            for (int attempt = 0; !compareAtOneMoment(); attempt++) {
                if (attempt == 20) {
                    throw program.cluster.unsafe("no lookup uses an index that is ready");
                }
            }
            compareAtRest();
        });
    }

    /// Without a snapshot, these queries run on the lanes (rule P3).
    private void compareAtRest() {
        SortedMap<String, Shown> model =
                query(
                        program,
                        node -> node.transactions().snapshot(moment -> modelAt(node, moment)));
        for (int i = 0; i < 4; i++) {
            var _ =
                    query(
                            program,
                            node -> {
                                pages.compare(
                                        queriesOf(node),
                                        model,
                                        random.pick(WORDS),
                                        random.nextInt(10));
                                return true;
                            });
        }
    }
}
