package dev.quorate.internal.backups.export;

import dev.quorate.internal.backup.RowChange;
import dev.quorate.internal.backup.TickMarker;
import dev.quorate.internal.node.BackupCut;
import dev.quorate.internal.read.RecordedQuery;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Limits the memory of the changes that a [ReplicaFollower] has read (rule A8). The replicas keep
/// them on disk, so a page can be evicted, and read again when its time has come.
final class HeldPages {
    private final Map<GroupId, GroupCursor> cursors;
    private final ArchiveClient groups;
    private final NodeId self;
    private final long roundBytes;

    /// How far a round can go.
    ///
    /// @param overflows whether the changes of its last moment must be taken page by page
    record Extent(long untilMicros, boolean overflows) {}

    HeldPages(
            Map<GroupId, GroupCursor> cursors, ArchiveClient groups, NodeId self, long roundBytes) {
        this.cursors = cursors;
        this.groups = groups;
        this.self = self;
        this.roundBytes = roundBytes;
    }

    /// By group, and then in the order of its recording.
    private Stream<HeldPage> all() {
        return cursors.values().stream().flatMap(cursor -> cursor.held().stream());
    }

    long loadedBytes() {
        return all().filter(page -> !page.isEvicted()).mapToLong(HeldPage::bytes).sum();
    }

    /// Keeps the earliest pages.
    void evictSome() {
        long bytes = 0;
        for (HeldPage page : byTime(page -> !page.isEvicted())) {
            bytes += page.bytes();
            if (bytes > 2 * roundBytes) {
                page.evict();
            }
        }
    }

    private List<HeldPage> byTime(Predicate<HeldPage> isWanted) {
        return all().filter(isWanted)
                .sorted(Comparator.comparingLong(HeldPage::firstMicros))
                .toList();
    }

    /// The longest round up to a time whose evicted pages fit into memory.
    Extent extent(long closedMicros) {
        List<HeldPage> needed =
                byTime(page -> page.isEvicted() && page.firstMicros() <= closedMicros);
        long bytes = 0;
        for (int i = 1; i < needed.size(); i++) {
            bytes += needed.get(i).bytes();
            if (bytes > roundBytes) {
                long micros = needed.get(i).firstMicros();
                boolean overflows = micros == needed.getFirst().firstMicros();
                return new Extent(overflows ? micros : micros - 1, overflows);
            }
        }
        return new Extent(closedMicros, /* overflows= */ false);
    }

    /// Removes and returns the changes in a range of time, in its order.
    ///
    /// @throws BackupCut.Failed if a replica does not return a page; nothing is removed then
    List<RowChange> take(long afterMicros, long untilMicros) {
        List<HeldPage> pages = all().filter(page -> page.firstMicros() <= untilMicros).toList();
        pages.forEach(page -> load(page, afterMicros));
        List<RowChange> changes = new ArrayList<>();
        pages.forEach(page -> changes.addAll(page.takeUntil(untilMicros)));
        // stable: the changes of a row remain in their order
        changes.sort(Comparator.comparingLong(RowChange::micros));
        return changes;
    }

    /// Removes and returns the next few changes of a moment; none after the last.
    List<RowChange> takeSome(long micros) {
        List<RowChange> changes = new ArrayList<>();
        long bytes = 0;
        for (HeldPage page : all().filter(one -> one.firstMicros() <= micros).toList()) {
            if (bytes > roundBytes / 2) {
                break;
            }
            load(page, micros - 1);
            bytes += page.bytes();
            changes.addAll(page.takeUntil(micros));
        }
        evictSome();
        return changes;
    }

    private void load(HeldPage page, long afterMicros) {
        if (!page.isEvicted()) {
            return;
        }
        GroupCursor cursor = Objects.requireNonNull(cursors.get(page.group));
        List<RowChange> changes = new ArrayList<>();
        for (long from = page.from; from < page.to; ) {
            RecordedQuery query = cursor.query(page, from, afterMicros);
            RecordedQuery.Page reply =
                    groups.recorded(Map.of(page.group, query), self).get(page.group);
            if (reply == null || !cursor.isRepeated(query, reply)) {
                cursor.reset();
                throw new BackupCut.Failed(
                        query.replica() + " does not return the changes of " + page.group);
            }
            RowChange.list(reply.rows()).stream()
                    .filter(change -> TickMarker.in(change) == null)
                    .forEach(changes::add);
            from = reply.next();
        }
        page.load(changes);
    }
}
