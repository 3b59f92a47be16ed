package dev.quorate.internal.indexes;

import dev.quorate.internal.entities.LaneRows;
import dev.quorate.internal.query.BoundedOperation;
import dev.quorate.internal.rows.keyspace.KeyMarks;
import dev.quorate.internal.rows.machine.FrozenRows;
import dev.quorate.query.Budget;
import dev.quorate.tables.Column;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The indexes of a bounded query, which reads them on the lane (rule P3). Whatever it cannot do
/// there ends it with [BoundedOperation#exceeded].
final class LaneIndexes extends IndexedView {
    /// What reading an entity, and beginning a scan, cost beside a term.
    private static final long ENTITY_UNITS = 8;

    private static final int BYTES_PER_UNIT = 256;
    private static final int SCAN_UNITS = 16;

    /// What deriving the entry of a changed key costs. That work has a count of its own.
    private static final int CHANGE_UNITS = 16;

    private final LaneRows lane;
    private final Replica replica;
    private long unitsLeft;
    private int changesLeft;

    /// The state of the lane that its queries share.
    record Replica(
            TermRows terms, ChangedKeys changed, UnfitValues unfit, IndexEnvironment.Pace pace) {}

    LaneIndexes(FrozenRows rows, KeyMarks.Frozen marks, Pins pins, LaneRows lane, Replica replica) {
        super(rows, marks, pins);
        this.lane = lane;
        this.replica = replica;
        unitsLeft = replica.pace().laneUnits();
        changesLeft = replica.pace().laneUnits() / CHANGE_UNITS;
    }

    static long costOf(@Nullable StoredRow row) {
        return ENTITY_UNITS + (row == null ? 0 : row.bytes() / BYTES_PER_UNIT);
    }

    private <T> T onLane(Supplier<T> action) {
        return lane.onLane(action).orElseThrow(BoundedOperation::exceeded);
    }

    @Override
    void spend(long units) {
        unitsLeft -= units;
        if (unitsLeft < 0) {
            throw BoundedOperation.exceeded();
        }
    }

    /// Derives the entries that no earlier query has. The application's code runs without the
    /// lane's state, so that it can be detached.
    private <R extends RecentEntries> R catchUp(
            ColumnIndex index, Supplier<Optional<ChangedKeys.Follower<R>>> finder) {
        ChangedKeys.Follower<R> follower = onLane(finder).orElseThrow(BoundedOperation::exceeded);
        StoredTable stored = new StoredTable(index.table(), rows);
        for (Optional<String> next = onLane(follower::pending); next.isPresent(); ) {
            if (--changesLeft < 0) {
                throw BoundedOperation.behind();
            }
            String key = next.get();
            ColumnIndex.Entry entry = index.entryOf(stored.entity(key), replica.unfit().recorder());
            next = onLane(() -> follower.derived(key, entry));
        }
        return follower.entries;
    }

    @Override
    LiveTerms terms(ColumnIndex index, Budget budget) {
        PinnedIndex.Terms pinned = Objects.requireNonNull(pins.terms());
        RecentTerms recent =
                catchUp(index, () -> replica.changed().follow(marks.group(), index, pinned));
        return new LiveTerms(
                recent.layout,
                pinned.unfit().contains(index.field()) || onLane(recent::hasUnfit),
                (from, to, max) -> {
                    List<RecentTerms.Term> found =
                            onLane(() ->
                                    recent.read(
                                            (start, end, visitor) ->
                                                    replica.terms()
                                                            .scanOnLane(start, end, max, visitor),
                                            from,
                                            to,
                                            max));
                    spend(SCAN_UNITS + found.size());
                    if (!pinned.isIntact()) {
                        throw BoundedOperation.exceeded();
                    }
                    return found;
                });
    }

    @Override
    List<RecentDocuments.Difference> differences(
            ColumnIndex index, Predicate<TableRow> isNeeded, Budget budget) {
        PinnedIndex.Documents pinned = Objects.requireNonNull(pins.documents());
        RecentDocuments recent = catchUp(index, () -> replica.changed().follow(index, pinned));
        List<Column> columns =
                Stream.concat(index.columns().stream(), index.filters().stream()).toList();
        List<RecentDocuments.Difference> all = new ArrayList<>();
        for (RecentDocuments.Difference one : onLane(recent::differences)) {
            ColumnIndex.Entry entry = one.present();
            boolean isKept =
                    entry == null
                            || !entry.unfit().isEmpty()
                            || isNeeded.test(
                                    new CoveredRow(
                                            columns,
                                            one.key(),
                                            entry.values(),
                                            key -> entity(index, key, budget)));
            all.add(
                    isKept
                            ? one
                            : new RecentDocuments.Difference(
                                    one.key(), one.stored(), /* present= */ null));
        }
        return all;
    }
}
