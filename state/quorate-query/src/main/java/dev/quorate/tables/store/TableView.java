package dev.quorate.tables.store;

import dev.quorate.internal.machine.DelayedView;
import dev.quorate.internal.tables.LuceneFields;
import dev.quorate.internal.tables.store.Declaration;
import dev.quorate.internal.tables.store.DocumentSets;
import dev.quorate.internal.tables.store.RowDocuments;
import dev.quorate.internal.tables.store.SegmentRows;
import dev.quorate.internal.tables.store.TableChange;
import dev.quorate.internal.tables.store.TableEvolution;
import dev.quorate.query.Budget;
import dev.quorate.query.QueryFailure;
import dev.quorate.tables.Column;
import dev.quorate.tables.Indexed;
import dev.quorate.tables.Row;
import dev.quorate.tables.ScanFilter;
import dev.quorate.tables.Scannable;
import dev.quorate.tables.Table;
import dev.quorate.tables.Tuple;
import dev.quorate.types.BytesReader;
import dev.quorate.types.VShardSet;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.DocValues;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.NumericDocValues;
import org.apache.lucene.index.SortedDocValues;
import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;

/// The rows of one group at one log index. Its reader opens once the indexing threads have reached
/// that index. Thread-safe.
final class TableView implements Scannable, Indexed, DelayedView {
    private static final int BATCH_ROWS = 512;
    private static final int ROWS_PER_CHECK = 4_096;

    /// What [#requireReadable] has checked: searches in succession need it again.
    ///
    /// @param documents of each segment
    private record CheckedRows(Table table, VShardSet vshards, List<FixedBitSet> documents) {
        boolean isOf(Table asked, VShardSet mask) {
            return table.equals(asked) && vshards.equals(mask);
        }
    }

    private final CompletableFuture<DirectoryReader> reader;
    private final DocumentSets sets;
    private final Declarations declarations;
    private volatile @Nullable CheckedRows lastChecked;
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
        CheckedRows known = lastChecked;
        if (known != null && known.isOf(table, vshards)) {
            return known.documents().get(segment.ord);
        }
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
        CheckedRows known = lastChecked;
        if (known != null && known.isOf(table, vshards)) {
            return;
        }
        requireDeclared(table, vshards);
        List<FixedBitSet> documents = new ArrayList<>();
        for (LeafReaderContext segment : reader().leaves()) {
            documents.add(documents(segment, table, vshards));
        }
        lastChecked = new CheckedRows(table, vshards, documents);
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
        FullScan rows = new FullScan(new Table(table, List.of(), ""), vshards, List.of(), budget);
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
        SegmentRows row = lookUp(table, key);
        return row == null ? null : Tuple.copyOf(row, table.columns().size());
    }

    private @Nullable SegmentRows lookUp(Table table, String key) {
        try {
            SegmentRows row = RowDocuments.find(reader(), table, key);
            if (row != null) {
                TableEvolution.requireColumns(row.declaration(), table);
            }
            return row;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Override
    public Cursor scan(Table table, VShardSet vshards, Budget budget) {
        return scan(table, vshards, ScanFilter.NONE, budget);
    }

    @Override
    public Cursor scan(Table table, VShardSet vshards, ScanFilter filter, Budget budget) {
        requireDeclared(table, vshards);
        List<String> keys = filter.keys();
        return keys == null
                ? new FullScan(table, vshards, filter.tests(), budget)
                : new KeyScan(table, vshards, keys.iterator(), budget);
    }

    /// Lists the rows with given keys.
    private final class KeyScan extends SegmentCursor {
        private final Table table;
        private final VShardSet vshards;
        private final Iterator<String> keys;
        private final Budget budget;

        KeyScan(Table table, VShardSet vshards, Iterator<String> keys, Budget budget) {
            this.table = table;
            this.vshards = vshards;
            this.keys = keys;
            this.budget = budget;
        }

        @Override
        public boolean next() {
            row = null;
            while (row == null && keys.hasNext()) {
                String key = keys.next();
                // the term of a string with half a surrogate pair would be that of another key
                if (vshards.contains(Table.vshardOf(key).value())
                        && StandardCharsets.UTF_8.newEncoder().canEncode(key)) {
                    budget.check();
                    row = lookUp(table, key);
                }
            }
            return row != null;
        }
    }

    /// Lists the rows of all segments. It tests integers for a batch of documents at a time.
    private final class FullScan extends SegmentCursor {
        private final Iterator<LeafReaderContext> leaves = reader().leaves().iterator();
        private final Table table;
        private final VShardSet vshards;
        private final List<ScanFilter.IntegerTest> tests;
        private final Budget budget;
        private final NumericDocValues[] tested;
        private final int[] batch = new int[BATCH_ROWS];
        private long[] words = {};
        private int word;
        private int count;
        private int position;
        private int uncheckedRows;

        FullScan(
                Table table, VShardSet vshards, List<ScanFilter.IntegerTest> tests, Budget budget) {
            this.table = table;
            this.vshards = vshards;
            this.tests = tests;
            this.budget = budget;
            tested = new NumericDocValues[tests.size()];
        }

        @Override
        public boolean next() {
            try {
                while (position == count) {
                    if (word < words.length) {
                        fillBatch();
                    } else if (leaves.hasNext()) {
                        open(leaves.next());
                    } else {
                        return false;
                    }
                }
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
            row().moveTo(batch[position++]);
            return true;
        }

        private void open(LeafReaderContext leaf) throws IOException {
            words = documents(leaf, table, vshards).getBits();
            word = 0;
            row = new SegmentRows(leaf.reader(), table);
            for (int i = 0; i < tested.length; i++) {
                Column column = table.columns().get(tests.get(i).column());
                tested[i] = DocValues.getNumeric(leaf.reader(), LuceneFields.name(table, column));
            }
        }

        private void fillBatch() throws IOException {
            int found = 0;
            for (; word < words.length && found + Long.SIZE <= batch.length; word++) {
                for (long bits = words[word]; bits != 0; bits &= bits - 1) {
                    batch[found++] = word * Long.SIZE + Long.numberOfTrailingZeros(bits);
                }
            }
            uncheckedRows += found;
            if (uncheckedRows >= ROWS_PER_CHECK) {
                uncheckedRows = 0;
                budget.check();
            }
            for (int i = 0; i < tested.length; i++) {
                found = keepPassing(found, tested[i], tests.get(i).passes());
            }
            count = found;
            position = 0;
        }

        private int keepPassing(int found, NumericDocValues values, LongPredicate passes)
                throws IOException {
            int kept = 0;
            for (int i = 0; i < found; i++) {
                int document = batch[i];
                if (values.advanceExact(document) && passes.test(values.longValue())) {
                    batch[kept++] = document;
                }
            }
            return kept;
        }
    }

    /// A cursor whose values are those of a segment's reader.
    private abstract static class SegmentCursor implements Cursor {
        @Nullable SegmentRows row;

        final SegmentRows row() {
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
