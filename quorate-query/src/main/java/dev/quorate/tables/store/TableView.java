package dev.quorate.tables.store;

import dev.quorate.api.DelayedView;
import dev.quorate.query.Budget;
import dev.quorate.query.QueryFailure;
import dev.quorate.tables.Indexed;
import dev.quorate.tables.Row;
import dev.quorate.tables.Scannable;
import dev.quorate.tables.Table;
import dev.quorate.tables.Tuple;
import dev.quorate.types.BytesReader;
import dev.quorate.types.VShardSet;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.DocValues;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.SortedDocValues;
import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;

/// The rows of one group at one log index. Its reader opens once the indexing threads have reached
/// that index. Thread-safe.
final class TableView implements Scannable, Indexed, DelayedView {
    private static final int ROWS_PER_CHECK = 4_096;

    private final CompletableFuture<DirectoryReader> reader;
    private final DocumentSets sets;
    private final Declarations declarations;
    private final AtomicInteger users = new AtomicInteger(1);

    /// @param reader the view takes over one reference of it
    TableView(
            CompletableFuture<DirectoryReader> reader,
            DocumentSets sets,
            Declarations declarations) {
        this.declarations = declarations;
        this.reader = reader;
        this.sets = sets;
    }

    /// Adds a user, who closes the view, too; the caller is one already.
    TableView retain() {
        users.incrementAndGet();
        return this;
    }

    boolean isReady() {
        return reader.isDone();
    }

    @Override
    public void whenReady(Runnable action) {
        var _ = reader.whenComplete((_, _) -> action.run());
    }

    @Override
    public IndexReader reader() {
        try {
            return reader.join();
        } catch (CompletionException failure) {
            throw QueryFailure.lost("the index of a replica cannot be read: " + failure.getCause());
        }
    }

    @Override
    public FixedBitSet documents(LeafReaderContext segment, Table table, VShardSet vshards)
            throws IOException {
        DocumentSets.Found found = sets.of(segment.reader(), table.name(), vshards);
        // rows from before cluster version 5 have only their own declaration
        found.written().forEach(written -> TableEvolution.requireColumns(written, table));
        return found.documents();
    }

    Declarations declarations() {
        return declarations;
    }

    private void requireDeclared(Table table, VShardSet vshards) {
        for (TableChange.Declare known : declarations.within(vshards, table.name())) {
            Declaration stored = known.declaration();
            TableEvolution.requireColumns(stored.table(), table);
            if (stored.exists() && !table.placement().isEmpty()) {
                TableEvolution.requirePlacement(stored.table(), table);
            }
        }
    }

    @Override
    public void requireReadable(Table table, VShardSet vshards) throws IOException {
        requireDeclared(table, vshards);
        for (LeafReaderContext segment : reader().leaves()) {
            var _ = documents(segment, table, vshards);
        }
    }

    @Override
    public boolean isPlaced(Table table, VShardSet vshards) {
        return declarations.within(vshards, table.name()).stream()
                .map(TableChange.Declare::declaration)
                .anyMatch(stored ->
                        stored.status() == Declaration.Status.PLACED
                                && stored.table().placement().equals(table.placement()));
    }

    /// The declarations that the rows in some vShards were written with.
    ///
    /// @param name of their table; empty for all tables
    List<Table> written(String name, VShardSet vshards) {
        Set<Table> written = new LinkedHashSet<>();
        try {
            for (LeafReaderContext leaf : reader().leaves()) {
                SortedDocValues tables = DocValues.getSorted(leaf.reader(), RowDocuments.TABLE);
                for (int i = 0; i < tables.getValueCount(); i++) {
                    Table table =
                            Table.read(new BytesReader(SegmentRows.copyOf(tables.lookupOrd(i))));
                    if ((name.isEmpty() || name.equals(table.name())) && !written.contains(table)) {
                        written.addAll(sets.of(leaf.reader(), table.name(), vshards).written());
                    }
                }
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        return List.copyOf(written);
    }

    /// The rows of a table, each with the columns that it was written with.
    Iterator<Row> storedRows(String table, VShardSet vshards, Budget budget) {
        Scanning rows =
                new Scanning(
                        reader().leaves().iterator(),
                        new Table(table, List.of(), ""),
                        vshards,
                        budget);
        return Stream.generate(rows::next)
                .takeWhile(hasRow -> hasRow)
                .map(_ -> rows.row().asWritten())
                .iterator();
    }

    @Override
    public Documents rows(LeafReaderContext segment, Table table) {
        return new SegmentRows(segment.reader(), table);
    }

    /// The values of the row with a key; null if there is none.
    @Nullable Tuple find(Table table, String key) {
        requireDeclared(table, VShardSet.of(List.of(Table.vshardOf(key))));
        try {
            SegmentRows row = RowDocuments.find(reader(), table, key);
            if (row == null) {
                return null;
            }
            TableEvolution.requireColumns(row.declaration(), table);
            return Tuple.copyOf(row, table.columns().size());
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Override
    public Cursor scan(Table table, VShardSet vshards, Budget budget) {
        requireDeclared(table, vshards);
        return new Scanning(reader().leaves().iterator(), table, vshards, budget);
    }

    private final class Scanning implements Cursor {
        private final Iterator<LeafReaderContext> leaves;
        private final Table table;
        private final VShardSet vshards;
        private final Budget budget;
        private long[] words = {};
        private int word = -1;
        private long bits;
        private int count;
        private @Nullable SegmentRows row;

        Scanning(
                Iterator<LeafReaderContext> leaves, Table table, VShardSet vshards, Budget budget) {
            this.leaves = leaves;
            this.table = table;
            this.vshards = vshards;
            this.budget = budget;
        }

        @Override
        public boolean next() {
            while (bits == 0) {
                if (++word < words.length) {
                    bits = words[word];
                } else if (leaves.hasNext()) {
                    open(leaves.next());
                } else {
                    return false;
                }
            }
            row().moveTo(word * Long.SIZE + Long.numberOfTrailingZeros(bits));
            bits &= bits - 1;
            if (++count % ROWS_PER_CHECK == 0) {
                budget.check();
            }
            return true;
        }

        private void open(LeafReaderContext leaf) {
            try {
                words = documents(leaf, table, vshards).getBits();
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
            word = -1;
            row = new SegmentRows(leaf.reader(), table);
        }

        private SegmentRows row() {
            return Objects.requireNonNull(row);
        }

        @Override
        public @Nullable Object get(int column) {
            return row().get(column);
        }

        @Override
        public boolean isNull(int column) {
            return row().isNull(column);
        }

        @Override
        public long getLong(int column) {
            return row().getLong(column);
        }
    }

    @Override
    public void close() {
        if (users.decrementAndGet() == 0) {
            var _ =
                    reader.thenAccept(open -> {
                        try {
                            open.decRef();
                        } catch (IOException failure) {
                            throw new UncheckedIOException(failure);
                        }
                    });
        }
    }
}
