package dev.quorate.internal.indexes;

import dev.quorate.api.Outcome;
import dev.quorate.internal.tables.FilteredIndex;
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
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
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
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.index.SerialMergeScheduler;
import org.apache.lucene.index.Terms;
import org.apache.lucene.index.TermsEnum;
import org.apache.lucene.search.ConjunctionUtils;
import org.apache.lucene.search.DocIdSet;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.store.ByteBuffersDirectory;
import org.apache.lucene.util.Bits;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.DocIdSetBuilder;
import org.apache.lucene.util.FixedBitSet;
import org.apache.lucene.util.IOUtils;
import org.apache.lucene.util.RoaringDocIdSet;
import org.jspecify.annotations.Nullable;

/// The index of a search at exactly the log position of a view (rule X2): the pinned reader without
/// the documents of changed keys, and an index in memory with their present values. Thread-safe.
final class SearchView implements AutoCloseable {
    /// Bytes on the heap for each byte of an indexed value, roughly.
    private static final int MEMORY_FACTOR = 2;

    /// What indexing a document costs, and how many candidates cost one unit; see
    /// [IndexedView#spend].
    private static final int DOCUMENT_UNITS = 64;

    private static final int CANDIDATES_PER_UNIT = 8;

    private final IndexedView view;
    private final ColumnIndex index;

    private final PinnedIndex.Documents pinned;
    private final Lookups lookups;
    private final List<RecentDocuments.Difference> differences;
    private final UnfitValues unfit;
    private final IndexReader reader;
    private final @Nullable DirectoryReader recent;

    /// The documents of changed keys, by the position of their segment.
    private final Map<Integer, Set<Integer>> outdated = new HashMap<>();

    private final Map<Part, FixedBitSet> documents = new ConcurrentHashMap<>();

    private record Part(int segment, VShardSet vshards) {}

    /// Finds the ordered index for the conditions of a filter; see [IndexLookup#best].
    interface Lookups {
        @Nullable IndexLookup best(
                Table table, VShardSet vshards, List<ColumnRanges> ranges, Budget budget);
    }

    SearchView(
            IndexedView view,
            ColumnIndex index,
            List<RecentDocuments.Difference> differences,
            UnfitValues unfit,
            Budget budget,
            Lookups lookups)
            throws IOException {
        this.view = view;
        this.index = index;
        this.differences = differences;
        this.unfit = unfit;
        this.lookups = lookups;
        pinned = Objects.requireNonNull(view.pins.documents());
        List<Document> fresh = new ArrayList<>();
        long bytes = 0;
        for (RecentDocuments.Difference one : differences) {
            IndexDocuments.Found found = one.stored();
            ColumnIndex.Entry value = one.present();
            if (found != null) {
                outdated.computeIfAbsent(found.segment().ord, _ -> new HashSet<>())
                        .add(found.document());
            }
            if (value != null) {
                view.spend(DOCUMENT_UNITS);
                bytes += value.values().memoryBytes();
                reserve(budget, value.values());
                fresh.add(index.documentOf(one.key(), value));
            }
        }
        recent = fresh.isEmpty() ? null : inMemory(fresh, budget);
        budget.release(bytes * (MEMORY_FACTOR - 1));
        reader =
                recent == null
                        ? pinned.reader()
                        : new MultiReader(
                                new IndexReader[] {pinned.reader(), recent},
                                /* closeSubReaders= */ false);
    }

    /// Describes a value that does not fit; empty for none.
    ///
    /// @param term see [ColumnIndex#UNFIT]
    private String firstUnfit(String term) throws IOException {
        String own = recent == null ? "" : IndexDocuments.firstUnfit(recent, term, _ -> false);
        return own.isEmpty()
                ? IndexDocuments.firstUnfit(
                        pinned.reader(),
                        term,
                        key -> differences.stream().anyMatch(one -> one.key().equals(key)))
                : own;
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
    Indexed forBudget(Budget budget, Runnable release) throws IOException {
        budget.report(new TableScan(index.table().declared().name(), index.columnNames(), 0, ""));
        UnfitValues.report(
                index, firstUnfit(index.unreadableTerm()), firstUnfit(index.field()), budget);
        return new FilteredIndex() {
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
            public @Nullable Narrowed narrow(
                    Table table, VShardSet vshards, List<ColumnRanges> ranges) throws IOException {
                return narrowByTerms(table, vshards, ranges);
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
            known = storedIn(segment, vshards);
            if (outdated.containsKey(segment.ord)) {
                known = known.clone();
                outdated.get(segment.ord).forEach(known::clear);
            }
            documents.put(part, known);
        }
        return known;
    }

    /// The live documents in some vShards, with the outdated ones.
    private FixedBitSet storedIn(LeafReaderContext segment, VShardSet vshards) throws IOException {
        return (segment.ord < pinned.reader().leaves().size() ? pinned.sets() : new DocumentSets())
                .documents(segment.reader(), index.field(), vshards);
    }

    /// Rule P5.
    private FilteredIndex.@Nullable Narrowed narrowByTerms(
            Table table, VShardSet vshards, List<ColumnRanges> ranges) throws IOException {
        List<ColumnRanges> used =
                ranges.stream()
                        .filter(one -> hasTerms(table.columns().get(one.column()), one))
                        .toList();
        if (used.isEmpty()) {
            return null;
        }
        Map<String, List<BytesRef>> values = new HashMap<>();
        for (ColumnRanges one : used) {
            Column column = table.columns().get(one.column());
            values.put(
                    index.filterField(column),
                    one.ranges().stream()
                            .map(range -> IndexTerm.EMPTY.with(column, range.least()).bytes())
                            .toList());
        }
        List<DocIdSet> segments = new ArrayList<>();
        for (LeafReaderContext segment : reader.leaves()) {
            List<DocIdSetIterator> columns = new ArrayList<>();
            for (Map.Entry<String, List<BytesRef>> one : values.entrySet()) {
                columns.add(
                        withAny(
                                Terms.getTerms(segment.reader(), one.getKey()),
                                one.getValue(),
                                segment.reader().maxDoc()));
            }
            segments.add(
                    liveAmong(
                            columns.size() == 1
                                    ? columns.getFirst()
                                    : ConjunctionUtils.intersectIterators(columns),
                            segment,
                            vshards));
        }
        return new FilteredIndex.Narrowed(used, view.isCompared(index), segments);
    }

    private boolean hasTerms(Column column, ColumnRanges condition) {
        return index.filters().contains(column)
                && condition.ranges().stream()
                        .allMatch(one ->
                                IndexPlan.isPoint(column, one)
                                        && column.type()
                                                == ValueType.of(
                                                        Objects.requireNonNull(one.least())));
    }

    private DocIdSetIterator withAny(Terms terms, List<BytesRef> values, int documents)
            throws IOException {
        view.spend(values.size());
        TermsEnum all = terms.iterator();
        if (values.size() == 1) {
            return all.seekExact(values.getFirst())
                    ? all.postings(null, PostingsEnum.NONE)
                    : DocIdSetIterator.empty();
        }
        DocIdSetBuilder union = new DocIdSetBuilder(documents);
        for (BytesRef value : values) {
            if (all.seekExact(value)) {
                view.spend(all.docFreq() / CANDIDATES_PER_UNIT);
                union.add(all.postings(null, PostingsEnum.NONE));
            }
        }
        return union.build().iterator();
    }

    private DocIdSet liveAmong(DocIdSetIterator found, LeafReaderContext segment, VShardSet vshards)
            throws IOException {
        if (found.cost() == 0) {
            return DocIdSet.EMPTY;
        }
        view.spend(found.cost() / CANDIDATES_PER_UNIT);
        Bits live =
                vshards.equals(VShardSet.ALL)
                        ? segment.reader().getLiveDocs()
                        : storedIn(segment, vshards);
        Set<Integer> hidden = outdated.getOrDefault(segment.ord, Set.of());
        RoaringDocIdSet.Builder kept = new RoaringDocIdSet.Builder(segment.reader().maxDoc());
        while (found.nextDoc() != DocIdSetIterator.NO_MORE_DOCS) {
            if ((live == null || live.get(found.docID()))
                    && (hidden.isEmpty() || !hidden.contains(found.docID()))) {
                kept.add(found.docID());
            }
        }
        RoaringDocIdSet set = kept.build();
        return set.cardinality() == 0 ? DocIdSet.EMPTY : set; // or its iterator would be null
    }

    /// The documents that the index of a filter's column leaves; empty if there is no such index.
    private Optional<List<FixedBitSet>> lookUp(
            Table table, VShardSet vshards, List<ColumnRanges> ranges, Budget budget)
            throws IOException {
        FilteredIndex.Narrowed narrowed = narrowByTerms(table, vshards, ranges);
        IndexLookup lookup =
                narrowed == null && !ranges.isEmpty()
                        ? lookups.best(table, vshards, ranges, budget)
                        : null;
        IndexLookup.Hits hits =
                lookup != null && !lookup.plan().used.isEmpty() && lookup.vshards().equals(vshards)
                        ? lookup.hits(budget)
                        : null;
        if (narrowed == null && hits == null) {
            return Optional.empty();
        }
        List<FixedBitSet> found =
                reader.leaves().stream()
                        .map(one -> new FixedBitSet(one.reader().maxDoc()))
                        .toList();
        for (int i = 0; narrowed != null && i < found.size(); i++) {
            found.get(i).or(narrowed.segments().get(i).iterator());
        }
        if (hits != null) {
            addDocuments(hits, found, budget);
        }
        return Optional.of(found);
    }

    private void addDocuments(IndexLookup.Hits hits, List<FixedBitSet> found, Budget budget)
            throws IOException {
        IndexDocuments all = new IndexDocuments(reader);
        for (RecentTerms.Term term = hits.terms().get(); term != null; term = hits.terms().get()) {
            budget.check();
            view.spend(found.size());
            // the newest segments come first, so a changed key gives its present document
            IndexDocuments.Found document = all.find(index, term.key());
            if (document != null) {
                found.get(document.segment().ord).set(document.document());
            }
        }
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
        private int moves;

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
                if (++moves % CANDIDATES_PER_UNIT == 0) {
                    view.spend(1);
                }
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
                row.moveTo(
                        Objects.requireNonNull(
                                view.entity(index, key, budget),
                                "an indexed entity is missing: run `quorate check`"),
                        index.columnNames());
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
