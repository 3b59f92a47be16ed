package dev.quorate.internal.storage;

import dev.quorate.internal.core.StoredReplica;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.storage.journal.LogReader;
import dev.quorate.internal.storage.journal.Recovery;
import dev.quorate.internal.storage.journal.Replay;
import dev.quorate.internal.storage.journal.ReplicaLog;
import dev.quorate.internal.storage.journal.SegmentChain;
import dev.quorate.internal.storage.journal.SegmentHeader;
import dev.quorate.internal.storage.journal.SegmentTable;
import dev.quorate.internal.storage.journal.TailMarker;
import dev.quorate.types.GroupId;
import java.util.List;
import java.util.Map;

/// Reads the journal of a stopped node without changing it.
public final class JournalReader {
    private final List<StoredReplica> replicas;
    private final Map<GroupId, ReplicaLog> logs;
    private final LogReader reader;

    private JournalReader(Disk disk, SegmentTable segments, Replay replay) {
        replicas = replay.result().stored();
        logs = replay.logs();
        reader = new LogReader(disk, segments);
    }

    /// Verifies the journal like a start does.
    ///
    /// @throws Disk.StorageFailure if the disk reports an error, or holds no journal
    public static JournalReader of(Disk disk) {
        TailMarker tail = TailMarker.open(disk);
        SegmentChain chain = SegmentChain.read(disk, null, tail);
        if (chain.links().isEmpty()) {
            throw new Disk.StorageFailure("the journal is empty");
        }
        SegmentHeader header = chain.links().getLast().header();
        JournalOptions options = JournalOptions.of(header.cluster(), header.node());
        SegmentTable segments = new SegmentTable(disk, options, tail);
        return new JournalReader(disk, segments, Recovery.replay(disk, chain, segments));
    }

    /// The replicas that a start would recover: those without lost records.
    public List<StoredReplica> replicas() {
        return replicas;
    }

    /// Reads entries of a replica.
    ///
    /// @param bytesMax limit in bytes; one entry is always read
    /// @return consecutive entries; none if the first one was compacted or does not exist
    /// @throws JournalDamaged if an entry is unreadable
    public List<Entry> read(GroupId group, long fromIndex, int bytesMax) {
        ReplicaLog log = logs.get(group);
        return log == null ? List.of() : reader.read(log, fromIndex, bytesMax);
    }
}
