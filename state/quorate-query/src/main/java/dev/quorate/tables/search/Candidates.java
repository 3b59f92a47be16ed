package dev.quorate.tables.search;

import dev.quorate.internal.tables.FilteredIndex;
import dev.quorate.query.Budget;
import dev.quorate.tables.ColumnRanges;
import dev.quorate.tables.Indexed;
import dev.quorate.tables.RowValues;
import dev.quorate.types.VShardSet;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.search.DocIdSet;
import org.apache.lucene.util.BitDocIdSet;
import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;

/// The documents of one group that the filter of a search may pass.
///
/// @param segments by their position in the reader
/// @param areDecided whether the index says that all of them pass, and no others
/// @param needRows whether the row of each must still be tested
record Candidates(List<DocIdSet> segments, boolean areDecided, boolean needRows) {
    /// A filter with more combinations of values is tested on the rows.
    private static final int COMBINATIONS_MAX = 1_024;

    static Candidates of(Indexed view, SearchRequest request, VShardSet mask) throws IOException {
        List<ColumnRanges> ranges = request.ranges();
        FilteredIndex.Narrowed narrowed =
                view instanceof FilteredIndex index
                        ? index.narrow(request.table(), mask, ranges)
                        : null;
        if (narrowed != null) {
            boolean areDecided = decide(narrowed.used(), request);
            return new Candidates(
                    narrowed.segments(), areDecided, !areDecided || !narrowed.isCompared());
        }
        List<DocIdSet> segments = new ArrayList<>();
        for (LeafReaderContext segment : view.reader().leaves()) {
            segments.add(setOf(view.candidates(segment, request.table(), mask, ranges)));
        }
        return new Candidates(segments, !request.hasFilter(), request.hasFilter());
    }

    /// Its cost is 0 only if it is empty.
    static DocIdSet setOf(FixedBitSet documents) {
        return new BitDocIdSet(documents, documents.cardinality());
    }

    /// Whether the filter reads only the columns of some conditions that it implies, and passes
    /// each combination of their values.
    private static boolean decide(List<ColumnRanges> implied, SearchRequest request) {
        long combinations = 1;
        for (ColumnRanges one : implied) {
            combinations = Math.min(COMBINATIONS_MAX + 1, combinations * one.ranges().size());
        }
        if (implied.size() < request.filter().columns().size() || combinations > COMBINATIONS_MAX) {
            return false;
        }
        Predicate<RowValues> filter = request.filter().test(request.table().columns());
        @Nullable Object[] row = new @Nullable Object[request.table().columns().size()];
        for (int number = 0; number < combinations; number++) {
            int rest = number;
            for (ColumnRanges one : implied) {
                row[one.column()] = one.ranges().get(rest % one.ranges().size()).least();
                rest /= one.ranges().size();
            }
            if (!filter.test(column -> row[column])) {
                return false;
            }
        }
        return true;
    }

    /// Only those that pass the filter. This reads their rows, unless the index has decided.
    Candidates decided(Indexed view, SearchRequest request, Budget budget) throws IOException {
        if (areDecided) {
            return this;
        }
        List<DocIdSet> passing = new ArrayList<>();
        for (LeafReaderContext segment : view.reader().leaves()) {
            passing.add(
                    setOf(
                            request.passing(
                                    view, segment, segments.get(segment.ord).iterator(), budget)));
        }
        return new Candidates(passing, /* areDecided= */ true, /* needRows= */ false);
    }
}
