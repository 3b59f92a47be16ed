package dev.quorate.internal.indexes;

import dev.quorate.query.Budget;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The indexes of a view. Its queries find the changed keys in the marks, and derive their entries.
/// Thread-safe.
final class FrozenIndexes extends IndexedView {
    final MarkedRows marked;

    private final UnfitValues unfit;
    private final int changedMax;

    /// By position; empty if they are too many.
    private final Map<Long, Optional<Map<String, Set<String>>>> changed = new ConcurrentHashMap<>();

    /// By field; not changed once they are here.
    private final Map<String, RecentTerms> recent = new ConcurrentHashMap<>();

    /// @param pins from before the rows were frozen
    FrozenIndexes(MarkedRows marked, Pins pins, UnfitValues unfit, int changedMax) {
        super(marked.frozen(), marked.marks(), pins);
        this.marked = marked;
        this.unfit = unfit;
        this.changedMax = changedMax;
    }

    /// The keys whose entries may be wrong; null if there are too many.
    @Nullable Set<String> changedIn(ColumnIndex index) {
        return changed.computeIfAbsent(
                        stateOf(index).position(),
                        position -> Optional.ofNullable(marked.changedSince(position, changedMax)))
                .map(byType -> byType.getOrDefault(index.table().type().name(), Set.of()))
                .orElse(null);
    }

    @Override
    @Nullable LiveTerms terms(ColumnIndex index, Budget budget) {
        RecentTerms known = recent.get(index.field());
        RecentTerms own = known == null ? derive(index, budget) : known;
        return own == null
                ? null
                : new LiveTerms(
                        own.layout,
                        own.hasUnfit()
                                || Objects.requireNonNull(pins.terms())
                                        .unfit()
                                        .contains(index.field()),
                        (from, to, max) -> own.read(rows.view()::scan, from, to, max));
    }

    /// Without a lock, since it may yield.
    private @Nullable RecentTerms derive(ColumnIndex index, Budget budget) {
        Set<String> keys = changedIn(index);
        if (keys == null) {
            return null;
        }
        RecentTerms own = new RecentTerms(new TermLayout(marks.group(), index));
        long bytes = 0;
        for (String key : keys) {
            long more = own.put(key, index.entryOf(entity(index, key, budget), unfit.recorder()));
            if (!budget.tryReserve(more)) {
                budget.release(bytes);
                return null;
            }
            bytes += more;
        }
        recent.put(index.field(), own);
        return own;
    }

    @Override
    @Nullable List<RecentDocuments.Difference> differences(
            ColumnIndex index, Predicate<TableRow> isNeeded, Budget budget) throws IOException {
        Set<String> keys = changedIn(index);
        if (keys == null) {
            return null;
        }
        RecentDocuments own =
                new RecentDocuments(index, Objects.requireNonNull(pins.documents()).reader());
        long bytes = 0;
        try {
            for (String key : keys) {
                StoredRow row = entity(index, key, budget);
                long more =
                        own.put(
                                key,
                                index.entryOf(
                                        row != null && isNeeded.test(row) ? row : null,
                                        unfit.recorder()));
                if (!budget.tryReserve(more)) {
                    return null;
                }
                bytes += more;
            }
            return own.differences();
        } finally {
            budget.release(bytes); // the search reserves what it keeps
        }
    }

    @Override
    void spend(long units) {
        // a query thread has no limit but the deadline
    }
}
