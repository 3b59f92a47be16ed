package dev.quorate.internal.indexes;

import dev.quorate.api.Outcome;
import dev.quorate.internal.tables.FirstRows;
import dev.quorate.internal.tables.LuceneFields;
import dev.quorate.internal.tables.store.DocumentSets;
import dev.quorate.internal.tables.store.IndexFormat;
import dev.quorate.query.Budget;
import dev.quorate.query.QueryFailure;
import dev.quorate.query.TableScan;
import dev.quorate.tables.Column;
import dev.quorate.tables.ColumnRanges;
import dev.quorate.tables.Indexed;
import dev.quorate.tables.Table;
import dev.quorate.tables.Tuple;
import dev.quorate.tables.ValueType;
import dev.quorate.types.VShardSet;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.lucene.document.Document;
import org.apache.lucene.index.BinaryDocValues;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.DocValues;
import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.KnnVectorValues;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.MultiReader;
import org.apache.lucene.index.NoMergePolicy;
import org.apache.lucene.index.SerialMergeScheduler;
import org.apache.lucene.store.ByteBuffersDirectory;
import org.apache.lucene.util.FixedBitSet;
import org.apache.lucene.util.IOUtils;
import org.jspecify.annotations.Nullable;

/// The index of a search at exactly the log position of a view (rule X2): the pinned reader without
/// the documents of changed keys, and an index in memory with their present values. Thread-safe.
final class SearchView implements AutoCloseable {
    /// Bytes on the heap for each byte of an indexed value, roughly.
    private static final int MEMORY_FACTOR = 2;

    private final IndexedView view;
    private final ColumnIndex index;

    /// All indexes of the table, for the filter.
    private final List<ColumnIndex> others;

    private final StoredTable stored;
    private final UnfitValues unfit;
    private final IndexReader reader;
    private final @Nullable DirectoryReader recent;

    /// The documents of changed keys, by the position of their segment.
    private final Map<Integer, List<Integer>> outdated = new HashMap<>();

    private final Map<Part, FixedBitSet> documents = new ConcurrentHashMap<>();

    private record Part(int segment, VShardSet vshards) {}

    /// @param isNeeded tells the changed rows that it must have
    SearchView(
            IndexedView view,
            ColumnIndex index,
            List<ColumnIndex> others,
            Set<String> changed,
            Predicate<StoredRow> isNeeded,
            UnfitValues unfit,
            Budget budget)
            throws IOException {
        this.view = view;
        this.index = index;
        this.others = others;
        String name = index.table().declared().name();
        this.unfit = unfit;
        stored = new StoredTable(index.table(), view.rows.frozen());
        IndexDocuments pinned = new IndexDocuments(view.pinned.reader());
        List<Document> fresh = new ArrayList<>();
        long bytes = 0;
        for (String key : changed) {
            budget.check();
            StoredRow row = stored.entity(key);
            ColumnIndex.Entry value =
                    index.entryOf(
                            row != null && isNeeded.test(row) ? row : null,
                            (one, column, cause) ->
                                    budget.report(
                                            new TableScan(
                                                    name,
                                                    index.columnNames(),
                                                    0,
                                                    unfit.addForQuery(one, column, cause))));
            IndexDocuments.Found found = pinned.find(index, key);
            if (!IndexDocuments.agree(found, value)) {
                if (found != null) {
                    outdated.computeIfAbsent(found.segment().ord, _ -> new ArrayList<>())
                            .add(found.document());
                }
                if (value != null) {
                    bytes += value.values().memoryBytes();
                    reserve(budget, value.values());
                    fresh.add(index.documentOf(key, value));
                }
            }
        }
        budget.report(new TableScan(name, index.columnNames(), changed.size(), ""));
        recent = fresh.isEmpty() ? null : inMemory(fresh, budget);
        budget.release(bytes * (MEMORY_FACTOR - 1));
        reader =
                recent == null
                        ? view.pinned.reader()
                        : new MultiReader(
                                new IndexReader[] {view.pinned.reader(), recent},
                                /* closeSubReaders= */ false);
    }

    private void reserve(Budget budget, Tuple values) {
        if (!budget.tryReserve(MEMORY_FACTOR * values.memoryBytes())) {
            throw behind(index);
        }
    }

    /// The failure of a search that would have to index too much itself.
    static QueryFailure behind(ColumnIndex index) {
        return QueryFailure.temporary(
                Outcome.Code.OVERLOADED,
                "the index "
                        + index.name()
                        + " is far behind the writes: retry later, and see `quorate health`");
    }

    private static DirectoryReader inMemory(List<Document> fresh, Budget budget)
            throws IOException {
        try (IndexWriter writer =
                new IndexWriter(
                        new ByteBuffersDirectory(),
                        new IndexWriterConfig(LuceneFields.ANALYZER)
                                .setCodec(new IndexFormat())
                                .setCommitOnClose(false)
                                .setUseCompoundFile(false)
                                .setMergePolicy(NoMergePolicy.INSTANCE)
                                .setMergeScheduler(new SerialMergeScheduler()))) {
            for (Document document : fresh) {
                budget.check();
                writer.addDocument(document);
            }
            return DirectoryReader.open(writer);
        }
    }

    /// This view for one search, whose rows count in its receipt.
    ///
    /// @param release what [Indexed#release] does
    Indexed forBudget(Budget budget, Runnable release) {
        return new Indexed() {
            private Optional<List<FixedBitSet>> candidates = Optional.empty();
            private boolean hasLookedUp;

            @Override
            public void release() {
                release.run();
            }

            @Override
            public IndexReader reader() {
                return reader;
            }

            @Override
            public FixedBitSet documents(LeafReaderContext segment, Table table, VShardSet vshards)
                    throws IOException {
                return documentsOf(segment, vshards);
            }

            @Override
            public FixedBitSet candidates(
                    LeafReaderContext segment,
                    Table table,
                    VShardSet vshards,
                    List<ColumnRanges> ranges)
                    throws IOException {
                if (!hasLookedUp) {
                    hasLookedUp = true;
                    candidates = lookUp(table, vshards, ranges, budget);
                }
                if (candidates.isEmpty()) {
                    return documentsOf(segment, vshards);
                }
                FixedBitSet both = candidates.get().get(segment.ord).clone();
                both.and(documentsOf(segment, vshards));
                return both;
            }

            @Override
            public Documents rows(LeafReaderContext segment, Table table) throws IOException {
                return new SegmentRows(segment.reader(), table, budget);
            }
        };
    }

    private FixedBitSet documentsOf(LeafReaderContext segment, VShardSet vshards)
            throws IOException {
        Part part = new Part(segment.ord, vshards);
        FixedBitSet known = documents.get(part);
        if (known == null) {
            known =
                    (segment.ord < view.pinned.reader().leaves().size()
                                    ? view.pinned.sets()
                                    : new DocumentSets())
                            .documents(segment.reader(), index.field(), vshards);
            if (outdated.containsKey(segment.ord)) {
                known = known.clone();
                outdated.get(segment.ord).forEach(known::clear);
            }
            documents.put(part, known);
        }
        return known;
    }

    /// The documents that the index of a filter's column leaves; empty if there is no such index.
    private Optional<List<FixedBitSet>> lookUp(
            Table table, VShardSet vshards, List<ColumnRanges> ranges, Budget budget)
            throws IOException {
        IndexLookup lookup =
                IndexLookup.best(view, others, table, ranges, FirstRows.ANY, vshards, budget);
        if (lookup == null || !lookup.vshards().equals(vshards)) {
            return Optional.empty();
        }
        List<FixedBitSet> found =
                reader.leaves().stream()
                        .map(one -> new FixedBitSet(one.reader().maxDoc()))
                        .toList();
        IndexDocuments all = new IndexDocuments(reader);
        Supplier<@Nullable String> keys = lookup.keys(budget);
        for (String key = keys.get(); key != null; key = keys.get()) {
            budget.check();
            // the newest segments come first, so a changed key gives its present document
            IndexDocuments.Found document = all.find(index, key);
            if (document != null) {
                found.get(document.segment().ord).set(document.document());
            }
        }
        return Optional.of(found);
    }

    /// Reads an entity only when one of its columns is needed.
    private final class SegmentRows implements Indexed.Documents {
        private final BinaryDocValues keys;
        private final @Nullable FloatVectorValues vectors;
        private final KnnVectorValues.@Nullable DocIndexIterator withVector;
        private final Table table;
        private final Budget budget;
        private final QueryRow row;
        private int document = -1;
        private @Nullable String key;
        private boolean isRead;

        SegmentRows(LeafReader segment, Table table, Budget budget) throws IOException {
            keys = DocValues.getBinary(segment, ColumnIndex.KEY);
            vectors =
                    index.columns().getFirst().type() == ValueType.VECTOR
                            ? segment.getFloatVectorValues(index.field())
                            : null;
            withVector = vectors == null ? null : vectors.iterator();
            this.table = table;
            this.budget = budget;
            row = new QueryRow(table, unfit, budget);
        }

        @Override
        public void moveTo(int next) {
            if (next != document) {
                document = next;
                key = null;
                isRead = false;
            }
        }

        @Override
        public @Nullable Object get(int column) {
            try {
                // a search compares many candidates, and decoding their entities would dominate it
                if (vectors != null
                        && withVector != null
                        && table.columns().get(column).equals(index.columns().getFirst())
                        && (withVector.docID() < document
                                        ? withVector.advance(document)
                                        : withVector.docID())
                                == document) {
                    return vectors.vectorValue(withVector.index()).clone();
                }
                if (key == null) {
                    var _ = keys.advanceExact(document);
                    key = keys.binaryValue().utf8ToString();
                }
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
            if (table.columns().get(column).name().equals(Column.KEY)) {
                return key;
            }
            if (!isRead) {
                isRead = true;
                budget.check();
                row.moveTo(
                        Objects.requireNonNull(
                                stored.entity(key),
                                "an indexed entity is missing: run `quorate check`"),
                        index.columnNames());
                budget.report(new TableScan(table.name(), index.columnNames(), 1, ""));
            }
            return row.get(column);
        }

        @Override
        public int nanosOf(int column) {
            return get(column) == null ? 0 : row.nanosOf(column);
        }
    }

    @Override
    public void close() {
        if (recent != null) {
            IOUtils.closeWhileHandlingException(reader, recent);
        }
    }
}
