package dev.quorate.internal.kvsim.indexes;

import static dev.quorate.internal.kvsim.indexes.IndexedItems.ITEM;
import static dev.quorate.internal.kvsim.indexes.IndexedItems.ITEMS;
import static dev.quorate.tables.relation.Expr.column;

import dev.quorate.entities.Entities;
import dev.quorate.internal.indexes.HostedTables;
import dev.quorate.internal.kvsim.StoreScenario;
import dev.quorate.internal.kvsim.entities.SimEntities;
import dev.quorate.internal.kvsim.indexes.IndexedItems.Item;
import dev.quorate.internal.sim.FaultKind;
import dev.quorate.internal.sim.Faults;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.kvsim.EntitySimulation;
import dev.quorate.node.Queries;
import dev.quorate.tables.Column;
import dev.quorate.tables.relation.Expr;
import dev.quorate.tables.relation.Relation;
import dev.quorate.tables.search.Hit;
import dev.quorate.tables.search.Text;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/// A run of an `IndexScenario` whose writes change one column or none, with bounded queries between
/// them (rules P1, P2 and P5); then sums beside transfers, while messages are late (rule P7).
public final class EditedItems {
    private static final List<String> KEYS = List.of("{a}1", "{a}2", "{a}3", "{b}1");
    private static final List<String> COLOURS = List.of("red", "green");
    private static final List<String> NOTES = List.of("old", "new");
    private static final int ROUNDS = 24;
    private static final Duration SUMS = Duration.ofSeconds(6);

    private final SimEntities program;
    private final Prng random;
    private final SortedMap<String, Item> model = new TreeMap<>();
    private final Map<String, Double> scores = new HashMap<>();

    private EditedItems(SimEntities program) {
        this.program = program;
        random = program.random;
    }

    public static Map<String, Integer> play(SimCluster cluster) {
        Entities items =
                Entities.of(ITEM).with(ITEMS.indexedTogether("colour", "price").indexed("notes"));
        SimEntities program = new SimEntities(cluster, items, items);
        try {
            new EditedItems(program).run();
            return program.counts;
        } finally {
            program.close();
        }
    }

    private void run() {
        SimIndexFiles files = new SimIndexFiles(program);
        program.starting =
                (process, hosted) -> {
                    if (hosted.tables() instanceof HostedTables tables) {
                        tables.runIn(files.of(process));
                    }
                };
        program.start(
                StoreScenario.STORE_CALM.config(random).withRoomForServices().withLargeSegments(),
                1);
        for (int round = 0; round < ROUNDS; round++) {
            program.run(this::edit);
            if (random.chance(0.15)) {
                program.restart(random.pick(program.nodes()), () -> {});
                program.run(this::edit);
            }
            program.cluster.simulation().run(Duration.ofMillis(random.pick(List.of(0, 30, 500))));
            program.run(_ -> COLOURS.forEach(this::compare));
        }
        SummedItems sums = new SummedItems(program);
        program.loadWithoutMoves(client -> {
            if (random.nextBoolean()) {
                sums.transfer(client);
            } else {
                sums.requireBalanced();
            }
        });
        program.cluster.simulation().storm(Faults.NONE.with(FaultKind.LATE, 0.01), SUMS);
        program.settle();
    }

    private void edit(EntitySimulation.Client client) {
        for (String key : KEYS) {
            for (int left = random.nextInt(3); left > 0; left--) {
                Item next = edited(model.getOrDefault(key, new Item("red", 0, "old")));
                client.ask(ITEM, key, new IndexedItems.Replace(next));
                model.put(key, next);
            }
        }
    }

    private Item edited(Item old) {
        return switch (random.nextInt(3)) {
            case 0 -> new Item(random.pick(COLOURS), old.price(), old.notes());
            case 1 -> new Item(old.colour(), random.nextInt(10), old.notes());
            default -> new Item(old.colour(), old.price(), random.pick(NOTES));
        };
    }

    private void compare(String colour) {
        Expr filter = column("colour").eq(colour);
        String word = random.pick(NOTES);
        Map<String, Item> own = new TreeMap<>(model);
        own.values().removeIf(item -> !colour.equals(item.colour()));
        require(
                own.entrySet().stream().map(one -> one.getKey() + one.getValue().price()),
                queries ->
                        Relation.of(ITEMS.table())
                                .where(filter)
                                .select(Column.KEY, "price")
                                .list(queries)
                                .stream()
                                .map(row -> row.key() + row.getLong("price")));
        require(
                own.entrySet().stream()
                        .filter(one -> one.getValue().notes().equals(word))
                        .map(Map.Entry::getKey),
                queries ->
                        Text.of(ITEMS.table(), "notes")
                                .where(filter)
                                .search(queries, word, KEYS.size())
                                .stream()
                                .map(hit -> keyOf(hit, own, word)));
        program.count("queries between edits");
    }

    /// A score depends only on how many rows pass the filter, and how many of those have the word.
    private String keyOf(Hit hit, Map<String, Item> own, String word) {
        long matches = own.values().stream().filter(item -> item.notes().equals(word)).count();
        double known = scores.computeIfAbsent(matches + " of " + own.size(), _ -> hit.score());
        if (Math.abs(known - hit.score()) > 1e-4) {
            throw program.cluster.unsafe("a search gives " + hit + ", and once gave " + known);
        }
        return hit.key();
    }

    private void require(Stream<String> modelled, Function<Queries, Stream<String>> query) {
        List<String> expected = modelled.toList();
        List<String> found =
                IndexedItems.query(
                        program,
                        node -> query.apply(IndexedItems.queriesOf(node)).sorted().toList());
        if (!found.equals(expected)) {
            throw program.cluster.unsafe("a query gives " + found + " instead of " + expected);
        }
    }
}
