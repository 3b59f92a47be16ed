package dev.quorate.tables.store;

import dev.quorate.api.DelayedView;
import dev.quorate.query.Budget;
import dev.quorate.query.QueryFailure;
import dev.quorate.tables.Indexed;
import dev.quorate.tables.Scannable;
import dev.quorate.tables.Table;
import dev.quorate.tables.Tuple;
import dev.quorate.types.VShardSet;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Iterator;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.index.Term;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.util.Bits;
import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;

/// The rows of one group at one log index. Its reader opens once the indexing threads have reached
/// that index. Thread-safe.
final class TableView implements Scannable, Indexed, DelayedView {
    private static final int ROWS_PER_CHECK = 4_096;

    private final CompletableFuture<DirectoryReader> reader;
    private final DocumentSets sets;
    private final AtomicInteger users = new AtomicInteger(1);

    /// @param reader the view takes over one reference of it
    TableView(CompletableFuture<DirectoryReader> reader, DocumentSets sets) {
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
        return sets.of(segment.reader(), table.name(), vshards);
    }

    @Override
    public Documents rows(LeafReaderContext segment, Table table) {
        return new SegmentRows(segment.reader(), table);
    }

    /// The values of the row with a key; null if there is none.
    @Nullable Tuple find(Table table, String key) {
        Term id = RowDocuments.id(table.name(), key);
        try {
            for (LeafReaderContext leaf : reader().leaves()) {
                PostingsEnum documents = leaf.reader().postings(id, PostingsEnum.NONE);
                Bits live = leaf.reader().getLiveDocs();
                while (documents != null && documents.nextDoc() != DocIdSetIterator.NO_MORE_DOCS) {
                    if (live == null || live.get(documents.docID())) {
                        Documents row = rows(leaf, table);
                        row.moveTo(documents.docID());
                        return Tuple.copyOf(row, table.columns().size());
                    }
                }
            }
            return null;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Override
    public Cursor scan(Table table, VShardSet vshards, Budget budget) {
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
