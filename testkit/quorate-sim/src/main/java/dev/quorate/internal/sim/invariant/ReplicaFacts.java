package dev.quorate.internal.sim.invariant;

import dev.quorate.internal.raft.Configuration;
import dev.quorate.internal.raft.HardState;
import dev.quorate.internal.raft.RaftEffect.Persist;
import dev.quorate.types.NodeId;
import dev.quorate.types.ReplicaId;
import java.util.ArrayDeque;
import java.util.TreeMap;

/// What the simulator recorded of one replica.
public final class ReplicaFacts {
    /// A write that was handed to the journal: entries, or the start of the log after a snapshot.
    sealed interface PendingWrite {
        long ticket();

        /// Entries and hard state.
        record Entries(long ticket, Persist persist) implements PendingWrite {}

        /// The log starts after `index`.
        record Boundary(long ticket, long index, boolean keepsSuffix) implements PendingWrite {}
    }

    public final ReplicaId id;
    public final NodeId node;

    /// The log as handed to the journal.
    final LogModel written = new LogModel();

    /// The log as confirmed durable to the node.
    public final LogModel durable = new LogModel();

    /// The log that was once confirmed durable, before the disk lost a part of it silently.
    final LogModel promised = new LogModel();

    /// Writes that were handed to the journal and are not confirmed yet.
    final ArrayDeque<PendingWrite> pending = new ArrayDeque<>();

    /// Votes that were durable or sent, by term. They remain valid across restarts.
    final TreeMap<Long, ReplicaId> votes = new TreeMap<>();

    public HardState hardState = HardState.INITIAL;
    HardState durableHardState = HardState.INITIAL;

    /// The configuration in force and the previous one, as last reported by the replica.
    Configuration configuration;

    Configuration configurationBefore;
    public boolean opened;
    public boolean restoring;

    /// Its state machine has stopped; only a snapshot of its last state or a later one restores it.
    public boolean stopped;

    public long machineDurable;

    /// Last entry that the state machine had applied when it was opened; it may be delivered again.
    public long openedAt;

    public long handedToApply;
    public long applied;
    long compacted;
    public long leadsTerm;

    /// It no longer exists, because it was removed or its data was lost. It must never act again.
    public boolean gone;

    /// It restarted with less data than was confirmed durable, because its disk had ignored forces.
    public boolean hasSilentLoss;

    /// It has detected a data loss and must not act until the process restarts.
    public boolean hasDetectedLoss;

    ReplicaFacts(ReplicaId id, NodeId node, Configuration initial) {
        this.id = id;
        this.node = node;
        this.configuration = initial;
        this.configurationBefore = initial;
    }

    /// Resets what the process had in memory.
    public void crashed() {
        opened = false;
        hasDetectedLoss = false;
        restoring = false;
        stopped = false;
        applied = 0; // the state machine reports its state when it is opened
        leadsTerm = 0;
    }

    @Override
    public String toString() {
        return "[%s on %s: durable %d, applied %d%s]"
                .formatted(id, node, durable.lastIndex(), applied, gone ? ", gone" : "");
    }
}
