package dev.quorate.internal.indexes;

import dev.quorate.internal.tables.FirstRows;
import dev.quorate.query.Budget;
import dev.quorate.tables.Column;
import dev.quorate.tables.ColumnRanges;
import dev.quorate.tables.Table;
import dev.quorate.tables.Values;
import dev.quorate.types.VShardSet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The rows that a query may need, from the ordered index that serves it best.
///
/// @param vshards those for which it is complete
/// @param counted all its terms, if choosing it has read them; otherwise null
record IndexLookup(
        IndexPlan plan,
        IndexedView view,
        VShardSet vshards,
        boolean covers,
        @Nullable List<RecentTerms.Term> counted) {
    /// With more hits than this, and than half of its table, a scan is faster.
    static final int HITS_MIN = 1_024;

    private static final Comparator<IndexLookup> BEST_FIRST =
            Comparator.comparingInt((IndexLookup one) -> one.vshards.size())
                    .thenComparingInt(one -> one.plan.used.size())
                    .thenComparingInt(one -> one.plan.orderedKeys())
                    .thenComparing(IndexLookup::covers)
                    .reversed();

    /// Null if a scan is needed, or faster.
    ///
    /// @param asked the table to which the conditions and the order refer
    /// @param rows how many entities the table has
    static @Nullable IndexLookup best(
            IndexedView view,
            List<ColumnIndex> indexes,
            Table asked,
            List<ColumnRanges> conditions,
            FirstRows first,
            VShardSet mask,
            long rows,
            Budget budget) {
        Map<Column, List<ColumnRanges.Range>> ranges = IndexPlan.conditionsOf(asked, conditions);
        List<IndexLookup> useful = new ArrayList<>();
        for (ColumnIndex index : indexes) {
            IndexPlan plan = index.isOrdered() ? new IndexPlan(index, asked, ranges, first) : null;
            boolean covers = plan != null && plan.covers(asked) && view.isCompared(index);
            if (plan != null && (!plan.used.isEmpty() || plan.orderedKeys() > 0 || covers)) {
                VShardSet ready = view.readyIn(index, mask);
                if (!ready.isEmpty()) {
                    useful.add(new IndexLookup(plan, view, ready, covers, /* counted= */ null));
                }
            }
        }
        useful.sort(BEST_FIRST);
        IndexLookup ordered =
                useful.stream().filter(one -> one.plan.orderedKeys() > 0).findFirst().orElse(null);
        IndexLookup preferred =
                ordered != null
                        ? ordered
                        : useful.stream().filter(IndexLookup::covers).findFirst().orElse(null);

        // another index is worth counting only for a further condition
        List<IndexLookup> others = new ArrayList<>();
        for (IndexLookup one : useful) {
            Set<Column> used = one.plan.used;
            if (!(preferred == null ? Set.<Column>of() : preferred.plan.used).containsAll(used)
                    && others.stream().noneMatch(other -> other.plan.used.containsAll(used))) {
                others.add(one);
            }
        }
        // if h rows pass the other condition, the order finds its rows among about limit * rows / h
        long hitsMax =
                ordered == null
                        ? Math.max(HITS_MIN, rows / 2)
                        : (long) Math.sqrt((double) first.limit() * (double) rows);
        if (ordered == null && preferred != null && !others.isEmpty()) {
            others.addFirst(preferred);
        }
        IndexLookup fewest = others.isEmpty() ? null : withFewestHits(others, hitsMax, budget);
        return fewest == null ? preferred : fewest;
    }

    /// Counts in turns, so a wide range costs no more than the narrowest one. Null if all have
    /// more.
    private static @Nullable IndexLookup withFewestHits(
            List<IndexLookup> all, long hitsMax, Budget budget) {
        List<PlannedTerms> walks = new ArrayList<>();
        List<List<RecentTerms.Term>> read = new ArrayList<>();
        for (IndexLookup one : all) {
            LiveTerms terms = one.view.terms(one.plan.index, budget);
            if (terms == null) {
                return null;
            }
            walks.add(new PlannedTerms(one.plan, terms, budget));
            read.add(new ArrayList<>());
        }
        for (long hits = 0; hits <= hitsMax; hits++) {
            for (int i = 0; i < walks.size(); i++) {
                RecentTerms.Term term = walks.get(i).next();
                if (term == null) {
                    IndexLookup one = all.get(i);
                    return new IndexLookup(
                            one.plan,
                            one.view,
                            one.vshards,
                            one.covers,
                            hits <= HITS_MIN && one.plan.orderedKeys() == 0 ? read.get(i) : null);
                }
                if (hits < HITS_MIN) {
                    read.get(i).add(term);
                }
            }
        }
        return null;
    }

    /// The keys and rows of a lookup.
    ///
    /// @param terms gives one term for each key, and then null
    record Hits(TermLayout layout, Supplier<RecentTerms.@Nullable Term> terms) {}

    /// Its hits, which end early if the query has its first rows by then; null if too many keys
    /// have changed.
    @Nullable Hits hits(Budget budget) {
        LiveTerms terms = view.terms(plan.index, budget);
        if (terms == null) {
            return null;
        }
        terms.reportUnfit(budget);
        Iterator<RecentTerms.Term> known = counted == null ? null : counted.iterator();
        Supplier<RecentTerms.@Nullable Term> all =
                known == null
                        ? new PlannedTerms(plan, terms, budget)::next
                        : () -> known.hasNext() ? known.next() : null;
        Set<String> seen = new HashSet<>();
        boolean mayRepeat = plan.index.hasList();
        return new Hits(
                terms.layout(),
                () -> {
                    RecentTerms.Term term = all.get();
                    while (term != null
                            && (!vshards.contains(TermLayout.vshardIn(term.value()))
                                    || (mayRepeat && !seen.add(term.key())))) {
                        term = all.get();
                    }
                    if (term != null && mayRepeat) {
                        budget.reserve(Values.memoryBytes(term.key()));
                    }
                    return term;
                });
    }
}
