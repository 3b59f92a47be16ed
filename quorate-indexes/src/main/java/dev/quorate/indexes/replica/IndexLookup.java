package dev.quorate.indexes.replica;

import dev.quorate.query.Budget;
import dev.quorate.tables.ColumnRanges;
import dev.quorate.tables.Table;
import dev.quorate.types.VShardSet;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.lucene.index.BinaryDocValues;
import org.apache.lucene.index.DocValues;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.index.Term;
import org.apache.lucene.index.Terms;
import org.apache.lucene.index.TermsEnum;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.util.Bits;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.DocIdSetBuilder;
import org.jspecify.annotations.Nullable;

/// The keys that may have a value in some ranges, from one index.
///
/// @param vshards those for which it is complete
/// @param changed see [IndexedView#changedIn]
record IndexLookup(
        ColumnIndex index,
        List<ColumnRanges.Range> ranges,
        IndexReader reader,
        VShardSet vshards,
        Set<String> changed) {
    /// With more hits than this, and than half of its table, a scan is faster.
    private static final int HITS_MIN = 1_024;

    private interface TermVisitor {
        boolean term(TermsEnum term) throws IOException;
    }

    /// The lookup with the fewest hits; null if a scan is needed, or faster.
    ///
    /// @param asked the table to which the ranges refer
    static @Nullable IndexLookup best(
            IndexedView view,
            TableDefinition table,
            Table asked,
            List<ColumnRanges> conditions,
            VShardSet mask,
            Budget budget)
            throws IOException {
        IndexLookup best = null;
        long fewest = Long.MAX_VALUE;
        // equality first, so that the count of a wide range ends early
        for (ColumnRanges condition :
                conditions.stream()
                        .sorted(
                                Comparator.comparing(one ->
                                        !one.ranges().stream()
                                                .allMatch(range ->
                                                        Objects.equals(
                                                                range.least(), range.most()))))
                        .toList()) {
            ColumnIndex index = new ColumnIndex(table, asked.columns().get(condition.column()));
            VShardSet ready =
                    table.indexed().contains(index.column()) && index.isOrdered()
                            ? view.readyIn(index, mask)
                            : VShardSet.NONE;
            Set<String> changed = ready.isEmpty() ? null : view.changedIn(index);
            if (changed != null) {
                IndexReader reader = view.pinned.reader();
                IndexLookup lookup =
                        new IndexLookup(index, condition.ranges(), reader, ready, changed);
                long max =
                        Math.min(
                                fewest - 1,
                                Math.max(
                                        HITS_MIN,
                                        reader.docFreq(new Term(ColumnIndex.INDEX, index.field()))
                                                / 2));
                long hits = lookup.count(max, budget);
                if (hits <= max) {
                    best = lookup;
                    fewest = hits;
                }
            }
        }
        return best;
    }

    private long count(long max, Budget budget) throws IOException {
        long[] hits = {0};
        for (LeafReaderContext segment : reader.leaves()) {
            visit(segment, budget, term -> (hits[0] += term.docFreq()) <= max);
        }
        return hits[0];
    }

    private void visit(LeafReaderContext segment, Budget budget, TermVisitor visitor)
            throws IOException {
        TermsEnum terms = Terms.getTerms(segment.reader(), index.field()).iterator();
        int visited = 0;
        for (ColumnRanges.Range range : ranges) {
            BytesRef most = range.most() == null ? null : ColumnIndex.termOf(range.most());
            BytesRef term =
                    terms.seekCeil(
                                            range.least() == null
                                                    ? new BytesRef()
                                                    : ColumnIndex.termOf(range.least()))
                                    == TermsEnum.SeekStatus.END
                            ? null
                            : terms.term();
            for (;
                    term != null && (most == null || term.compareTo(most) <= 0);
                    term = terms.next()) {
                if (++visited % HITS_MIN == 0) {
                    budget.check();
                }
                if (!visitor.term(terms)) {
                    return;
                }
            }
        }
    }

    /// Each key once: the changed ones, and the hits among the others.
    Iterator<String> keys(Budget budget) {
        Iterator<String> first = changed.iterator();
        Iterator<LeafReaderContext> segments = reader.leaves().iterator();
        return Stream.generate(
                        new Supplier<Optional<String>>() {
                            private @Nullable Hits hits;

                            @Override
                            public Optional<String> get() {
                                if (first.hasNext()) {
                                    return Optional.of(first.next());
                                }
                                try {
                                    String key = hits == null ? null : hits.next();
                                    while (key == null && segments.hasNext()) {
                                        hits = new Hits(segments.next(), budget);
                                        key = hits.next();
                                    }
                                    return Optional.ofNullable(key);
                                } catch (IOException failure) {
                                    throw new UncheckedIOException(failure);
                                }
                            }
                        })
                .takeWhile(Optional::isPresent)
                .map(Optional::orElseThrow)
                .iterator();
    }

    /// The hits in one segment.
    private final class Hits {
        private final DocIdSetIterator documents;
        private final BinaryDocValues keys;
        private final @Nullable Bits live;

        Hits(LeafReaderContext segment, Budget budget) throws IOException {
            DocIdSetBuilder found = new DocIdSetBuilder(segment.reader().maxDoc());
            visit(
                    segment,
                    budget,
                    term -> {
                        found.add(term.postings(null, PostingsEnum.NONE));
                        return true;
                    });
            documents =
                    Objects.requireNonNullElseGet(
                            found.build().iterator(), DocIdSetIterator::empty);
            keys = DocValues.getBinary(segment.reader(), ColumnIndex.KEY);
            live = segment.reader().getLiveDocs();
        }

        /// Null at the end.
        @Nullable String next() throws IOException {
            while (documents.docID() != DocIdSetIterator.NO_MORE_DOCS
                    && documents.nextDoc() != DocIdSetIterator.NO_MORE_DOCS) {
                if ((live == null || live.get(documents.docID()))
                        && keys.advanceExact(documents.docID())) {
                    String key = keys.binaryValue().utf8ToString();
                    if (!changed.contains(key)) {
                        return key;
                    }
                }
            }
            return null;
        }
    }
}
