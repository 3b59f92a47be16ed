package dev.quorate.node.backup;

import dev.quorate.backup.RowChange;
import dev.quorate.metadata.ArchiveSettings;
import dev.quorate.metadata.MetadataView;
import dev.quorate.node.WholeState;
import dev.quorate.read.ExportRequest;
import dev.quorate.types.ClusterFeature;
import dev.quorate.types.GroupId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Reads changes before cluster version 4, from recordings that it begins on one replica of each
/// group.
public final class ChangeFollower implements ChangeSource {
    /// By which corrected clocks may differ.
    private static final long CLOCKS_MICROS = 500_000;

    private static final int PAGE_BYTES = 256 << 10;

    /// Memory of a change beside its bytes.
    private static final int CHANGE_BYTES = 128;

    private final WholeState state;
    private final ArchiveClient groups;
    private final long number;
    private final long bytesMax;
    private final String lineage;

    /// The log time after which the changes of all groups are recorded.
    private final long startMicros;

    /// Number of the next row of each group.
    private final Map<GroupId, Long> next = new TreeMap<>();

    /// Changes that are later than what is complete.
    private List<RowChange> held = new ArrayList<>();

    private long heldBytes;
    private long untilMicros;

    /// The log time from which on a group could not record all changes.
    private long missedMicros = Long.MAX_VALUE;

    /// Begins to record in all groups.
    ///
    /// @param bytesMax memory for the recordings of a node; twice as much is for what is held here
    /// @throws WholeState.Failed if a group does not reply
    public ChangeFollower(ArchiveClient groups, long bytesMax) {
        this.groups = groups;
        this.bytesMax = bytesMax;
        state = groups.state();
        number = groups.newNumber();
        MetadataView view = state.confirmed();
        lineage = ArchiveSettings.lineage(view);
        startMicros =
                record(ReplicaFollower.dataGroups(view)).values().stream()
                        .mapToLong(ExportRequest.Changes::appliedMicros)
                        .max()
                        .orElseThrow(() ->
                                new BackupFailed(
                                        "the groups of the cluster are not known yet: wait"));
    }

    private Map<GroupId, ExportRequest.Changes> record(List<GroupId> added) {
        Map<GroupId, ExportRequest> requests = new TreeMap<>();
        added.forEach(
                group -> requests.put(group, new ExportRequest.RecordChanges(number, bytesMax)));
        Map<GroupId, ExportRequest.Changes> begun = changes(requests);
        added.forEach(group -> next.put(group, 0L));
        return begun;
    }

    @Override
    public Round round() {
        long nowMicros = state.nowMicros();
        followGroups(state.view());
        readAll();
        MetadataView view = state.confirmed();
        if (ClusterFeature.CLUSTER_ARCHIVE.isIn(view.version())) {
            throw new ChangesMissed(
                    "the cluster was upgraded, and the archive now belongs to all nodes");
        }
        followGroups(view);
        long completeMicros = nowMicros - CLOCKS_MICROS;
        // stable: the changes of a row remain in their order
        held.sort(Comparator.comparingLong(RowChange::micros));
        untilMicros = Math.max(untilMicros, Math.min(completeMicros, missedMicros - 1));
        int count = 0;
        while (count < held.size() && held.get(count).micros() <= untilMicros) {
            count++;
        }
        Round round =
                new Round(
                        List.copyOf(held.subList(0, count)),
                        untilMicros,
                        missedMicros - 1 <= untilMicros,
                        startMicros <= untilMicros,
                        List.of());
        held = new ArrayList<>(held.subList(count, held.size()));
        round.changes().forEach(change -> heldBytes -= CHANGE_BYTES + change.bytes());
        return round;
    }

    private void readAll() {
        Map<GroupId, ExportRequest> requests = new TreeMap<>();
        next.forEach((group, from) -> requests.put(group, read(from)));
        for (var first : changes(requests).entrySet()) {
            GroupId group = first.getKey();
            long end = first.getValue().end();

            add(group, first.getValue());
            while (next.getOrDefault(group, end) < end) {
                changes(Map.of(group, read(next.getOrDefault(group, end)))).forEach(this::add);
            }
        }
    }

    private Map<GroupId, ExportRequest.Changes> changes(Map<GroupId, ExportRequest> requests) {
        return groups.calls().ask(requests, ExportRequest.Changes::decode);
    }

    private ExportRequest read(long from) {
        return new ExportRequest.ReadChanges(number, from, PAGE_BYTES);
    }

    /// Begins to record in new groups.
    private void followGroups(MetadataView view) {
        if (!ArchiveSettings.lineage(view).equals(lineage)) {
            throw new ChangesMissed("a backup was restored");
        }
        List<GroupId> present = ReplicaFollower.dataGroups(view);
        for (GroupId followed : next.keySet()) {
            if (!present.contains(followed)) {
                throw new ChangesMissed(followed + " was merged");
            }
        }
        List<GroupId> added = present.stream().filter(id -> !next.containsKey(id)).toList();
        for (var begun : record(added).entrySet()) {
            if (begun.getValue().hasReceived()) {
                throw new ChangesMissed(begun.getKey() + " is new and was written before");
            }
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
            // a leader's clock may be behind a time that was declared before cluster version 4
            held.add(change.at(Math.max(change.micros(), untilMicros + 1)));
            heldBytes += CHANGE_BYTES + change.bytes();
        }
        if (heldBytes > 2 * bytesMax) {
            throw new ChangesMissed("the groups write more than the archive can store");
        }
        next.put(group, page.next());
    }

    @Override
    public void end() {
        groups.calls().end(number, List.copyOf(next.keySet()));
    }
}
