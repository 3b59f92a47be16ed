package dev.quorate.admin.backup;

import dev.quorate.backup.ExportRequest;
import dev.quorate.backup.RowChange;
import dev.quorate.node.ClusterView;
import dev.quorate.node.Quorate;
import dev.quorate.node.backup.BackupFailed;
import dev.quorate.node.backup.ClusterExport;
import dev.quorate.types.GroupId;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Reads what all groups write, in the order of log time. Blocks; one thread owns it.
final class ChangeFollower {
    /// By which corrected clocks may differ.
    private static final long CLOCKS_MICROS = 500_000;

    private static final int PAGE_BYTES = 256 << 10;

    /// Memory of a change beside its bytes.
    private static final int CHANGE_BYTES = 128;

    private final Quorate node;
    private final ClusterExport groups;
    private final long number = new SecureRandom().nextLong() >>> 1;
    private final long bytesMax;
    private final String restores;

    /// Number of the next row of each group.
    private final Map<GroupId, Long> next = new TreeMap<>();

    /// Changes that are later than what is complete.
    private List<RowChange> held = new ArrayList<>();

    private long heldBytes;
    private long untilMicros;

    /// Log time of the first entry that a group could not record.
    private long missedMicros = Long.MAX_VALUE;

    /// Changes of all groups.
    ///
    /// @param changes in the order of log time
    /// @param untilMicros all changes up to this log time were read
    /// @param isLast whether later changes are lost, because they came too fast
    record Round(List<RowChange> changes, long untilMicros, boolean isLast) {}

    /// Begins to record in all groups.
    ///
    /// @param bytesMax memory for the recordings of a node; twice as much is for what is held here
    /// @throws BackupFailed if a group does not answer
    ChangeFollower(Quorate node, long bytesMax) {
        this.node = node;
        this.bytesMax = bytesMax;
        groups = new ClusterExport(node);
        restores = node.restore().last();
        List<GroupId> all = all();
        if (all.isEmpty()) {
            throw new BackupFailed("the groups of the cluster are not known yet: wait");
        }
        record(all);
    }

    private List<GroupId> all() {
        return node.view().groups().stream()
                .map(ClusterView.Group::id)
                .filter(id -> !id.equals(GroupId.METADATA))
                .toList();
    }

    private Map<GroupId, ExportRequest.Changes> record(List<GroupId> added) {
        Map<GroupId, ExportRequest> requests = new TreeMap<>();
        added.forEach(
                group -> requests.put(group, new ExportRequest.RecordChanges(number, bytesMax)));
        Map<GroupId, ExportRequest.Changes> begun = groups.changes(requests);
        added.forEach(group -> next.put(group, 0L));
        return begun;
    }

    /// Reads all changes up to now, less the difference of clocks.
    ///
    /// @throws BackupFailed if a group does not answer; nothing is lost
    /// @throws ChangesMissed if changes are lost
    Round round() {
        long nowMicros = node.wholeState().nowMicros() - CLOCKS_MICROS;
        requireSameGroups();
        Map<GroupId, ExportRequest> requests = new TreeMap<>();
        next.forEach((group, from) -> requests.put(group, read(from)));
        for (var first : groups.changes(requests).entrySet()) {
            GroupId group = first.getKey();
            long end = first.getValue().end();
            add(group, first.getValue());
            while (next.getOrDefault(group, end) < end) {
                Map<GroupId, ExportRequest> more =
                        Map.of(group, read(next.getOrDefault(group, end)));
                groups.changes(more).forEach(this::add);
            }
        }
        // stable: rows of a group remain in their order
        held.sort(Comparator.comparingLong(RowChange::micros));
        untilMicros = Math.max(untilMicros, Math.min(nowMicros, missedMicros - 1));
        int count = 0;
        while (count < held.size() && held.get(count).micros() <= untilMicros) {
            count++;
        }
        Round round =
                new Round(
                        List.copyOf(held.subList(0, count)),
                        untilMicros,
                        missedMicros <= nowMicros);
        held = new ArrayList<>(held.subList(count, held.size()));
        round.changes().forEach(change -> heldBytes -= CHANGE_BYTES + change.bytes());
        return round;
    }

    private ExportRequest read(long from) {
        return new ExportRequest.ReadChanges(number, from, PAGE_BYTES);
    }

    private void requireSameGroups() {
        if (!node.restore().last().equals(restores)) {
            throw new ChangesMissed("a backup was restored");
        }
        List<GroupId> present = all();
        for (GroupId followed : next.keySet()) {
            if (!present.contains(followed)) {
                throw new ChangesMissed(followed + " was merged");
            }
        }
        List<GroupId> added = present.stream().filter(id -> !next.containsKey(id)).toList();
        if (!added.isEmpty()) {
            record(added)
                    .forEach((group, begun) -> {
                        if (begun.hasReceived()) {
                            throw new ChangesMissed(group + " is new and was written before");
                        }
                    });
        }
    }

    private void add(GroupId group, ExportRequest.Changes page) {
        if (!page.isKnown()) {
            throw new ChangesMissed(
                    group
                            + " does not have all changes any more, since a node has restarted"
                            + " or another one leads it");
        }
        missedMicros = Math.min(missedMicros, page.missedMicros());
        for (RowChange change : RowChange.list(page.rows())) {
            // the clock of a leader that has just started may be behind
            held.add(change.at(Math.max(change.micros(), untilMicros + 1)));
            heldBytes += CHANGE_BYTES + change.bytes();
        }
        if (heldBytes > 2 * bytesMax) {
            throw new ChangesMissed("the groups write more than the archive can store");
        }
        next.put(group, page.next());
    }

    /// Ends the recordings.
    void end() {
        groups.end(number, List.copyOf(next.keySet()));
    }
}
