package dev.quorate.internal.storage;

import dev.quorate.internal.core.ReplicaRecord;
import dev.quorate.internal.raft.Configuration;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.raft.HardState;
import dev.quorate.internal.raft.SnapshotMeta;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import dev.quorate.types.ReplicaId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One record of the journal, decoded. The byte layout is in `docs/formats/journal.md`.
public sealed interface JournalRecord {
    /// The group of the record; null for records about the journal itself.
    default @Nullable GroupId group() {
        return null;
    }

    /// Effect of a record on the earlier records of its group. The numbers are on disk.
    enum Before {
        /// Earlier records stay valid. Copies of older records always have this value.
        STANDS,
        /// Earlier records are void, because their replica has ended: log, hard state and marks.
        VOID,
    }

    /// Reason why a log begins at its first index. The numbers are on disk.
    enum Beginning {
        /// Entries before the beginning were compacted; entries after it stay.
        COMPACTED,
        /// A snapshot was installed; entries after its position stay.
        INSTALLED,
        /// A snapshot was installed; there are no entries after it.
        INSTALLED_ALONE,
    }

    /// Start of a batch. Everything before (`forcedSequence`, `forcedOffset`) was forced before
    /// this record was written, so invalid bytes there are damage and not a torn tail (rule R5).
    record Batch(long forcedSequence, long forcedOffset) implements JournalRecord {}

    /// A replica's hard state (term, vote and promise), replacing earlier ones.
    record HardStateSet(GroupId group, HardState hardState) implements JournalRecord {}

    /// A new entry. It replaces the group's entries at its index and after.
    record EntryAppended(GroupId group, Entry entry) implements JournalRecord {}

    /// A copy of a live entry from an older segment; entries after it stay.
    record EntryCopied(GroupId group, Entry entry) implements JournalRecord {}

    /// The group's log begins after a position.
    ///
    /// @param stampMicros log time at `upTo`, if no entries follow
    /// @param configuration in force at `upTo`
    record LogBegins(
            GroupId group,
            Beginning beginning,
            LogPosition upTo,
            long stampMicros,
            Configuration configuration)
            implements JournalRecord {}

    /// A replica was created on this node.
    record ReplicaCreated(ReplicaRecord replica, Before before) implements JournalRecord {
        @Override
        public GroupId group() {
            return replica.group();
        }
    }

    /// The installation of a snapshot has begun (rule R4).
    record InstallBegun(GroupId group, SnapshotMeta meta) implements JournalRecord {}

    /// All replicas of the group that were on this node and must never return (rule R6).
    record ReplicasGone(GroupId group, List<ReplicaId> replicas, Before before)
            implements JournalRecord {
        public ReplicasGone {
            replicas = List.copyOf(replicas);
        }
    }

    /// A replica lost durable records (rule R7).
    record ReplicaQuarantined(GroupId group, ReplicaId replica, String cause, Before before)
            implements JournalRecord {}

    /// Number of records that each group has so far, modulo 2³².
    ///
    /// Groups from `firstGroup` to `lastGroup` that are not listed have no record from
    /// (`fromSequence`, `fromOffset`) on up to here.
    record Account(
            long fromSequence, long fromOffset, long firstGroup, long lastGroup, List<Line> lines)
            implements JournalRecord {
        /// One group.
        ///
        /// @param ordinal number of its last record
        /// @param replica hosted replica; 0 for none
        public record Line(long group, int ordinal, long replica) {}

        public Account {
            lines = List.copyOf(lines);
        }
    }

    /// Segments before `oldestSequence` have no live records.
    record SegmentsRetired(long oldestSequence) implements JournalRecord {}
}
