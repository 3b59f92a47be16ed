package dev.quorate.internal.indexes;

import dev.quorate.internal.tables.FirstRows;
import dev.quorate.query.Budget;
import dev.quorate.tables.ColumnRanges;
import dev.quorate.tables.Table;
import dev.quorate.tables.Values;
import dev.quorate.types.VShardSet;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.Term;
import org.jspecify.annotations.Nullable;

/// The keys that a query may need, from the index that serves it best.
///
/// @param vshards those for which it is complete
/// @param changed see [IndexedView#changedIn]
record IndexLookup(IndexPlan plan, IndexedView view, VShardSet vshards, Set<String> changed) {
    /// With more hits than this, and than half of its table, a scan is faster.
    static final int HITS_MIN = 1_024;

    /// Null if a scan is needed, or faster.
    ///
    /// @param asked the table to which the conditions and the order refer
    static @Nullable IndexLookup best(
            IndexedView view,
            List<ColumnIndex> indexes,
            Table asked,
            List<ColumnRanges> conditions,
            FirstRows first,
            VShardSet mask,
            Budget budget)
            throws IOException {
        List<IndexLookup> useful = new ArrayList<>();
        for (ColumnIndex index : indexes) {
            IndexPlan plan =
                    index.isOrdered() ? new IndexPlan(index, asked, conditions, first) : null;
            if (plan != null && (!plan.used.isEmpty() || plan.orderedKeys() > 0)) {
                VShardSet ready = view.readyIn(index, mask);
                Set<String> changed = ready.isEmpty() ? null : view.changedIn(index);
                if (changed != null) {
                    useful.add(new IndexLookup(plan, view, ready, changed));
                }
            }
        }
        useful.sort(
                Comparator.comparingInt((IndexLookup one) -> one.vshards.size())
                        .thenComparingInt(one -> one.plan.used.size())
                        .thenComparingInt(one -> one.plan.orderedKeys())
                        .reversed());
        IndexLookup ordered =
                useful.stream().filter(one -> one.plan.orderedKeys() > 0).findFirst().orElse(null);
        useful.removeIf(one ->
                ordered == null
                        ? one.plan.used.isEmpty()
                        : ordered.plan.used.containsAll(one.plan.used));
        if (useful.isEmpty()) {
            return ordered;
        }
        long rows =
                view.pinned
                        .reader()
                        .docFreq(new Term(ColumnIndex.INDEX, useful.getFirst().plan.index.field()));
        // if h rows pass the other condition, the order finds its rows among about limit * rows / h
        long hitsMax =
                ordered == null
                        ? Math.max(HITS_MIN, rows / 2)
                        : (long) Math.sqrt((double) first.limit() * (double) rows);
        IndexLookup fewest = withFewestHits(useful, view.pinned.reader(), hitsMax, budget);
        return fewest == null ? ordered : fewest;
    }

    /// Counts in turns, so a wide range costs no more than the narrowest one. Null if all have
    /// more.
    private static @Nullable IndexLookup withFewestHits(
            List<IndexLookup> all, IndexReader reader, long hitsMax, Budget budget)
            throws IOException {
        List<PlannedTerms> walks = new ArrayList<>();
        for (IndexLookup one : all) {
            walks.add(new PlannedTerms(one.plan, reader, budget));
        }
        for (long hits = 0; hits <= hitsMax; hits++) {
            for (int i = 0; i < walks.size(); i++) {
                if (walks.get(i).next() == null) {
                    return all.get(i);
                }
            }
        }
        return null;
    }

    /// Gives each key once, and then null: the changed ones, and the hits among the others. It ends
    /// early if the query has its first rows by then.
    Supplier<@Nullable String> keys(Budget budget) throws IOException {
        view.reportUnfit(plan.index, budget);
        Iterator<String> first = changed.iterator();
        PlannedTerms hits = new PlannedTerms(plan, view.pinned.reader(), budget);
        Set<String> seen = new HashSet<>();
        boolean mayRepeat = plan.index.hasList();
        return () -> {
            if (first.hasNext()) {
                return first.next();
            }
            try {
                String key = hits.next();
                while (key != null && (changed.contains(key) || (mayRepeat && !seen.add(key)))) {
                    key = hits.next();
                }
                if (key != null && mayRepeat) {
                    budget.reserve(Values.memoryBytes(key));
                }
                return key;
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        };
    }
}
