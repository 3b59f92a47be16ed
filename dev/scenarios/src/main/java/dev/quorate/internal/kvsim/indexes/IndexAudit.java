package dev.quorate.internal.kvsim.indexes;

import dev.quorate.api.StateScan;
import dev.quorate.internal.entities.EntityMachine;
import dev.quorate.internal.entities.FrozenEntities;
import dev.quorate.internal.entities.TableHost;
import dev.quorate.internal.kvsim.cluster.ClusterRest;
import dev.quorate.internal.kvsim.cluster.StoreMachine;
import dev.quorate.internal.kvsim.entities.SimEntities;
import dev.quorate.internal.kvsim.redis.CrossSlotMix;
import dev.quorate.internal.tables.LuceneFields;
import dev.quorate.query.Budget;
import dev.quorate.query.QueryFailure;
import dev.quorate.query.SpillBuffer;
import dev.quorate.tables.Column;
import dev.quorate.tables.ColumnRanges;
import dev.quorate.tables.Indexed;
import dev.quorate.tables.ScanFilter;
import dev.quorate.tables.Scannable;
import dev.quorate.tables.Table;
import dev.quorate.tables.Tuple;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardSet;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.index.Term;
import org.apache.lucene.search.DocIdSetIterator;
import org.jspecify.annotations.Nullable;

/// Compares the indexes of single replicas with scans of the same view, also on followers, and long
/// after the view was opened.
final class IndexAudit {
    private static final Table TABLE = IndexedItems.ITEMS.table();
    private static final Column NOTES = TABLE.column("notes");

    private static final int STEP_BYTES = 2_048;
    private static final int STEP_SCANS_MAX = 8;

    private final SimEntities program;
    private final SimIndexFiles files;
    private final Map<NodeId, TableHost> hosts = new TreeMap<>();
    private final VShardSet vshards =
            VShardSet.of(CrossSlotMix.TAGS.stream().map(Table::vshardOf).toList());

    IndexAudit(SimEntities program, SimIndexFiles files) {
        this.program = program;
        this.files = files;
    }

    void started(NodeId node, TableHost tables) {
        hosts.put(node, tables);
    }

    /// Also those that are down.
    List<NodeId> nodes() {
        return List.copyOf(hosts.keySet());
    }

    boolean lacksIndexes(NodeId node) {
        return Objects.requireNonNull(hosts.get(node)).report().indexes().size()
                < IndexedItems.INDEXES;
    }

    private List<EntityMachine> machinesOf(NodeId node) {
        return storesOf(node).stream().map(one -> (EntityMachine) one.machine()).toList();
    }

    private List<StoreMachine> storesOf(NodeId node) {
        return program.cluster.machines(node).entrySet().stream()
                .filter(one -> program.cluster.status(node, one.getKey()).isPresent())
                .map(one -> (StoreMachine) one.getValue())
                .toList();
    }

    /// Opens a view of any replica, and compares it after a while.
    void compareLater() {
        NodeId node = program.random.pick(nodes());
        List<EntityMachine> machines =
                program.nodes().contains(node) ? machinesOf(node) : List.of();
        TableHost host = hosts.get(node);
        if (!machines.isEmpty()) {
            FrozenEntities view = program.random.pick(machines).view();
            program.cluster.after(
                    program.random.nextLong(100_000_000),
                    () -> {
                        if (Objects.equals(host, hosts.get(node))) {
                            try (view) {
                                var _ = compare(node, view);
                            }
                        }
                    });
        }
    }

    /// Compares what a bounded query reads on the lane of any replica with a scan (rules P2 to P4).
    void compareOnLane() {
        NodeId node = program.random.pick(nodes());
        List<EntityMachine> machines =
                program.nodes().contains(node) ? machinesOf(node) : List.of();
        if (machines.isEmpty()) {
            return;
        }
        EntityMachine machine = program.random.pick(machines);
        String word = program.random.pick(IndexedItems.WORDS);
        List<List<String>> found;
        try {
            found = machine.readOnLane(view -> readBounded(view, word)).orElse(null);
        } catch (QueryFailure _) {
            program.count("queries that leave the lane");
            return;
        }
        if (found != null) {
            try (FrozenEntities view = machine.view()) {
                List<Tuple> rows =
                        rowsOf(((Scannable) view).scan(TABLE, vshards, new UnlimitedBudget()));
                require(node, textsOf(rows, word), found.getFirst());
                require(
                        node,
                        keysOf(rows, row -> String.valueOf(row.get(3)).contains(word)),
                        found.getLast());
            }
            program.count("queries on a lane");
        }
    }

    private List<List<String>> readBounded(Object view, String word) {
        try {
            Indexed texts =
                    ((Indexed) view).forSearch(TABLE, NOTES, vshards, new UnlimitedBudget());
            return List.of(
                    textsOf(lookUp((Scannable) view, 1, word, word), word), search(texts, word));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /// All values of the rows with a colour.
    private static List<String> textsOf(List<Tuple> rows, String colour) {
        return rows.stream()
                .filter(row -> colour.equals(row.get(1)))
                .map(Tuple::toString)
                .sorted()
                .toList();
    }

    /// Compares all replicas of a node, for each word.
    void compareNow(NodeId node) {
        for (EntityMachine machine : machinesOf(node)) {
            try (FrozenEntities view = machine.view()) {
                IndexedItems.WORDS.forEach(word -> {
                    var _ = compare(node, view, word);
                });
            }
        }
    }

    private boolean compare(NodeId node, FrozenEntities view) {
        return view instanceof Scannable
                && compare(node, view, program.random.pick(IndexedItems.WORDS));
    }

    /// Returns whether it could search.
    private boolean compare(NodeId node, FrozenEntities view, String word) {
        if (!(view instanceof Scannable table && view instanceof Indexed indexed)) {
            return false;
        }
        long least = program.random.nextInt(10);
        Budget budget = new UnlimitedBudget();
        List<Tuple> rows = rowsOf(table.scan(TABLE, vshards, budget));
        Predicate<Tuple> hasColour = row -> word.equals(row.get(1));
        Predicate<Tuple> hasPrice = row -> row.getLong(2) >= least;
        require(node, keysOf(rows, hasColour), keysOf(lookUp(table, 1, word, word), hasColour));
        require(node, keysOf(rows, hasPrice), keysOf(lookUp(table, 2, least, null), hasPrice));
        try {
            require(
                    node,
                    keysOf(rows, row -> String.valueOf(row.get(3)).contains(word)),
                    search(indexed.forSearch(TABLE, NOTES, vshards, budget), word));
            program.count("searches of replicas");
            return true;
        } catch (QueryFailure _) {
            program.count("searches that must wait");
            return false;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /// The rows that an index gives for a range of a column; others may be among them.
    private List<Tuple> lookUp(Scannable table, int column, Object from, @Nullable Object to) {
        ColumnRanges ranges = new ColumnRanges(column, List.of(new ColumnRanges.Range(from, to)));
        return rowsOf(
                table.scan(
                        TABLE, vshards, ScanFilter.NONE, List.of(ranges), new UnlimitedBudget()));
    }

    private static List<Tuple> rowsOf(Scannable.Cursor cursor) {
        List<Tuple> rows = new ArrayList<>();
        while (cursor.next()) {
            rows.add(Tuple.copyOf(cursor, TABLE.columns().size()));
        }
        return rows;
    }

    private static List<String> keysOf(List<Tuple> rows, Predicate<Tuple> test) {
        return rows.stream().filter(test).map(row -> String.valueOf(row.get(0))).sorted().toList();
    }

    private List<String> search(Indexed index, String word) throws IOException {
        List<String> keys = new ArrayList<>();
        for (LeafReaderContext segment : index.reader().leaves()) {
            PostingsEnum hits =
                    segment.reader().postings(new Term(LuceneFields.name(TABLE, NOTES), word));
            Indexed.Documents row = index.rows(segment, TABLE);
            while (hits != null && hits.nextDoc() != DocIdSetIterator.NO_MORE_DOCS) {
                if (index.documents(segment, TABLE, vshards).get(hits.docID())) {
                    row.moveTo(hits.docID());
                    keys.add(String.valueOf(row.get(0)));
                }
            }
        }
        return keys.stream().sorted().toList();
    }

    private void require(NodeId node, List<String> scanned, List<String> found) {
        if (!scanned.equals(found)) {
            throw program.cluster.unsafe(
                    "an index of " + node + " gives " + found + ", and the scan " + scanned);
        }
    }

    /// At rest, each index must become ready, and pass the comparison of `quorate check`.
    void finish() {
        program.cluster.await(
                "all indexes to be ready",
                ClusterRest.LIMIT,
                () -> {
                    for (NodeId node : program.nodes()) {
                        for (EntityMachine machine : machinesOf(node)) {
                            try (FrozenEntities view = machine.view()) {
                                if (!compare(node, view)) {
                                    return node
                                            + " has "
                                            + Objects.requireNonNull(hosts.get(node)).report();
                                }
                            }
                        }
                    }
                    return "";
                });
        for (NodeId node : program.nodes()) {
            storesOf(node).forEach(this::check);
            List<String> failures = Objects.requireNonNull(hosts.get(node)).report().failures();
            if (failures.stream()
                    .anyMatch(one -> !files.harmed.contains(node) || one.contains("differs"))) {
                throw program.cluster.unsafe(
                        "the indexes of " + node + " have failed: " + failures);
            }
        }
    }

    /// Rule X1: writes wait for each step, so none may do much more than it is asked to.
    private void check(StoreMachine store) {
        try (StateScan scan = store.scan()) {
            for (boolean isLast = false; !isLast; ) {
                long before = store.engine().viewScans;
                isLast = scan.next(STEP_BYTES).isLast();
                if (store.engine().viewScans - before > STEP_SCANS_MAX) {
                    throw program.cluster.unsafe(
                            "one step of a check makes "
                                    + (store.engine().viewScans - before)
                                    + " scans");
                }
            }
        }
    }

    private static final class UnlimitedBudget implements Budget {
        @Override
        public void check() {}

        @Override
        public void reserve(long bytes) {}

        @Override
        public boolean tryReserve(long bytes) {
            return true;
        }

        @Override
        public void release(long bytes) {}

        @Override
        public long bytesMax() {
            return Long.MAX_VALUE;
        }

        @Override
        public SpillBuffer newBuffer() {
            throw new UnsupportedOperationException("a scan does not spill");
        }

        @Override
        public String traceContext() {
            return "";
        }
    }
}
