package dev.quorate.internal.storage.journal;

import dev.quorate.internal.core.ReplicaRecord;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.raft.SnapshotMeta;
import dev.quorate.internal.storage.JournalRecord;
import dev.quorate.types.GroupId;
import dev.quorate.types.ReplicaId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// State of a group's replica including all collected records, committed or not. Validates new
/// records against this state before anything is written.
public final class PendingReplicaState {
    private @Nullable ReplicaId hosted;
    private List<ReplicaId> gone = List.of();
    private @Nullable ReplicaId quarantined;
    private boolean installing;
    private long lastIndex;
    private long beginsAfter;
    private long lastStampMicros;

    /// Sets the recovered replica state.
    void settle(
            @Nullable ReplicaId found,
            List<ReplicaId> tombstones,
            @Nullable ReplicaId inQuarantine,
            boolean isInstalling) {
        hosted = found;
        gone = tombstones;
        quarantined = inQuarantine;
        installing = isInstalling;
    }

    /// Sets the recovered bounds of the log.
    void settleLog(long after, long last, long stampMicros) {
        beginsAfter = after;
        lastIndex = last;
        lastStampMicros = stampMicros;
    }

    public @Nullable ReplicaId hosted() {
        return hosted;
    }

    /// Replicas that were hosted here and must never return, oldest first.
    public List<ReplicaId> gone() {
        return gone;
    }

    public @Nullable ReplicaId quarantined() {
        return quarantined;
    }

    /// Whether there is any record that the replica is or was hosted here.
    public boolean hasRecordOf(ReplicaId replica) {
        return replica.equals(hosted) || isGone(replica);
    }

    /// Log time of the last entry.
    public long lastStampMicros() {
        return lastStampMicros;
    }

    /// Adds a new replica.
    ///
    /// @return effect on earlier records of the group
    public JournalRecord.Before created(ReplicaRecord replica) {
        GroupId group = replica.group();
        int founders = replica.founders().size();
        int most = RecordFormat.MEMBERS_MAX;
        require(founders <= most, group, "%s founders, at most %s are possible", founders, most);
        if (replica.self().equals(hosted)) {
            return JournalRecord.Before.STANDS;
        }
        require(hosted == null, group, "%s is hosted, %s cannot be too", hosted, replica.self());
        require(!isGone(replica.self()), group, "%s has ended already", replica.self(), "");
        hosted = replica.self();
        voidLog();
        return JournalRecord.Before.VOID;
    }

    /// Adds entries. They replace everything from the first one's index on.
    public void appended(GroupId group, List<Entry> entries) {
        require(hosted != null, group, "no replica was created in this journal", "", "");
        if (entries.isEmpty()) {
            return;
        }
        long first = entries.getFirst().index();
        if (first <= beginsAfter || first > lastIndex + 1) {
            throw new IllegalArgumentException(
                    "%s: entries from %d do not fit a log from %d to %d"
                            .formatted(group, first, beginsAfter + 1, lastIndex));
        }
        lastIndex = entries.getLast().index();
        lastStampMicros = entries.getLast().stampMicros();
    }

    /// Adds a compaction.
    ///
    /// @return whether it has any effect
    public boolean compacted(GroupId group, long index) {
        require(hosted != null, group, "no replica was created in this journal", "", "");
        if (index > lastIndex) {
            throw new IllegalArgumentException(
                    "%s: compaction to %d of a log that ends at %d"
                            .formatted(group, index, lastIndex));
        }
        boolean changes = index > beginsAfter;
        beginsAfter = Math.max(beginsAfter, index);
        return changes;
    }

    /// Adds the mark that a snapshot is about to be installed.
    public void installBegun(GroupId group, SnapshotMeta meta) {
        require(hosted != null, group, "no replica was created in this journal", "", "");
        require(meta.index() > beginsAfter, group, "the snapshot is too old", "", "");
        installing = true;
    }

    /// Adds the end of an installation.
    public void installed(GroupId group, SnapshotMeta meta, JournalRecord.Beginning beginning) {
        require(installing, group, "no installation was begun", "", "");
        require(meta.index() > beginsAfter, group, "the snapshot is too old", "", "");
        boolean alone = beginning == JournalRecord.Beginning.INSTALLED_ALONE;
        require(
                alone || meta.index() <= lastIndex,
                group,
                "the log ends before the snapshot",
                "",
                "");
        installing = false;
        beginsAfter = meta.index();
        if (alone || lastIndex == meta.index()) {
            lastIndex = meta.index();
            lastStampMicros = meta.stampMicros();
        }
    }

    /// Records about former replicas, to be written again because the originals are damaged.
    ///
    /// @param cause cause to store for a quarantined replica
    public List<JournalRecord> formerReplicaRecords(GroupId group, String cause) {
        List<JournalRecord> records = new ArrayList<>();
        JournalRecord.Before stands = JournalRecord.Before.STANDS;
        if (!gone.isEmpty()) {
            records.add(new JournalRecord.ReplicasGone(group, gone, stands));
        }
        if (quarantined != null) {
            records.add(new JournalRecord.ReplicaQuarantined(group, quarantined, cause, stands));
        }
        return records;
    }

    /// Adds the end of a replica, hosted or not.
    ///
    /// @return effect on earlier records of the group
    public JournalRecord.Before destroyed(ReplicaId replica) {
        addTombstone(replica);
        if (replica.equals(quarantined)) {
            quarantined = null;
        }
        return ended(replica);
    }

    /// Adds the quarantine of a replica, hosted or not. [#addTombstone] must be called first for
    /// another quarantined replica.
    public JournalRecord.Before quarantined(ReplicaId replica) {
        quarantined = replica;
        return ended(replica);
    }

    /// Records that the replica must never return.
    void addTombstone(ReplicaId replica) {
        if (!gone.contains(replica)) {
            List<ReplicaId> all = new ArrayList<>(gone);
            all.add(replica);
            all.sort(null);
            int tooMany = Math.max(0, all.size() - RecordFormat.GONE_MAX);
            gone = List.copyOf(all.subList(tooMany, all.size()));
        }
    }

    /// Replica ids are issued in increasing order, so all ids below a full list count as gone too.
    private boolean isGone(ReplicaId replica) {
        return gone.contains(replica)
                || replica.equals(quarantined)
                || (gone.size() == RecordFormat.GONE_MAX && replica.compareTo(gone.getFirst()) < 0);
    }

    private JournalRecord.Before ended(ReplicaId replica) {
        if (!replica.equals(hosted)) {
            return JournalRecord.Before.STANDS;
        }
        hosted = null;
        voidLog();
        return JournalRecord.Before.VOID;
    }

    private void voidLog() {
        installing = false;
        lastIndex = 0;
        beginsAfter = 0;
        lastStampMicros = 0;
    }

    private static void require(
            boolean condition,
            GroupId group,
            String otherwise,
            @Nullable Object what,
            @Nullable Object other) {
        if (!condition) {
            throw new IllegalArgumentException(group + ": " + otherwise.formatted(what, other));
        }
    }
}
