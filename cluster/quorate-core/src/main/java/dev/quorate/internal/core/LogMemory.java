package dev.quorate.internal.core;

import dev.quorate.internal.raft.RaftInput;
import dev.quorate.internal.types.Moment;
import java.util.List;

/// Bounds the memory that all logs of a node use together. Each replica has a limit of its own;
/// with a thousand replicas these would exceed the heap.
///
/// Only entries that are committed and on disk can be dropped, so entries still on their way there
/// may exceed the bound.
final class LogMemory {
    private final long bytesMax;
    private final long beatNanos;
    private final Turn turn;
    private long nextNanos;

    LogMemory(NodeConfig config, Moment now, Turn turn) {
        this.bytesMax = config.limits().logMemoryBytes();
        this.beatNanos = config.timing().heartbeat().toNanos();
        this.turn = turn;
        this.nextNanos = now.nanos();
    }

    /// Checks the total once per heartbeat interval. If it exceeds the bound, each log that uses
    /// more than its share is cut to that share; a busy group may use more while the others use
    /// little.
    void enforce(ReplicaRegistry registry) {
        long now = turn.now().nanos();
        if (now - nextNanos < 0) {
            return;
        }
        nextNanos = now + beatNanos;
        List<GroupReplica> all = registry.all();
        if (held(all) <= bytesMax) {
            return;
        }
        for (GroupReplica group : all) {
            long share = bytesMax / all.size() * Math.min(group.share(), all.size());
            if (group.raft().logMemoryBytes() > share) {
                registry.step(group, new RaftInput.EvictEntries(share));
            }
        }
    }

    /// Bytes of the entries in memory.
    static long held(List<GroupReplica> all) {
        long bytes = 0;
        for (GroupReplica group : all) {
            bytes += group.raft().logMemoryBytes();
        }
        return bytes;
    }
}
