package dev.quorate.internal.core;

import dev.quorate.api.Outcome;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.check.CheckEntry;
import dev.quorate.internal.check.CheckTable;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.raft.RaftConfig;
import dev.quorate.internal.raft.RaftInput;
import dev.quorate.internal.raft.SnapshotMeta;
import dev.quorate.internal.session.GroupEntry;
import dev.quorate.internal.shard.Tick;
import dev.quorate.internal.types.ClusterVersion;
import java.util.List;
import java.util.Objects;

/// Access to a group's state machine, which runs on a lane of the shell or inside the node (group
/// 0).
interface Applier {
    /// Applies a batch, synchronously or later; [GroupReplica#applied] follows.
    void apply(GroupReplica group, List<Entry> entries);

    /// Answers a read from the applied state, synchronously or later; [GroupReplica#answered]
    /// follows.
    ///
    /// @param request carries the log position of the state that answers it
    void query(GroupReplica group, Request request);

    /// Takes a snapshot for followers; [NodeInput.SnapshotTaken] or [NodeInput.SnapshotFailed]
    /// follows.
    void takeSnapshot(GroupReplica group);

    /// Replaces the state with the fetched snapshot; [GroupReplica#restored] or
    /// [GroupReplica#restoreFailed] follows.
    void restore(GroupReplica group, SnapshotMeta meta);

    /// Whether the leader may propose ticks and run timers.
    default boolean mayTick() {
        return true;
    }

    /// The kind of tick to propose after the previous one.
    default Tick nextTick(Tick previous) {
        return Tick.UNSPECIFIED;
    }

    /// The input that proposes a write.
    default RaftInput.Propose proposal(Request request) {
        return request.proposal();
    }

    /// A state machine of the embedding application, on its lane.
    ///
    /// @param turn emits the effects for the lane
    /// @param metadata knows the owners of the vShards
    record OnLane(Turn turn, MetadataGroup metadata) implements Applier {
        @Override
        public RaftInput.Propose proposal(Request request) {
            CheckedWrites checks = turn.checkedWrites();
            RaftInput.Propose own =
                    checks == null ? request.proposal() : checks.proposal(request, metadata.view());
            if (request.catalogIndex() == 0) {
                return own;
            }
            // a restored moment must not have the write without its change of the catalog, whose
            // leader's clock may be a little ahead (rule H3)
            long afterMicros =
                    Math.min(
                            metadata.view().stampMicros(),
                            turn.correctedMicros() + RaftConfig.Timing.CLOCK_SKEW_MICROS_MAX);
            return new RaftInput.Propose(own.requestId(), own.kind(), own.command(), afterMicros);
        }

        @Override
        public boolean mayTick() {
            return ClusterVersion.isServed(metadata.view().version()); // O1
        }

        @Override
        public Tick nextTick(Tick previous) {
            return previous.next();
        }

        @Override
        public void apply(GroupReplica group, List<Entry> entries) {
            for (int i = 0; i < entries.size(); i++) {
                if (GroupEntry.checkIn(entries.get(i)) instanceof CheckEntry.Replace replace
                        && !replace.spares(
                                group.record().self(),
                                new CheckTable(metadata.view()).repair(group.id()))) {
                    if (i > 0) {
                        turn.emit(
                                new NodeEffect.Apply(
                                        group.id(), entries.subList(0, i), group.firstAwaited()));
                    }
                    group.suspend(replace);
                    return;
                }
            }
            turn.emit(new NodeEffect.Apply(group.id(), entries, group.firstAwaited()));
        }

        @Override
        public void query(GroupReplica group, Request request) {
            turn.emit(
                    new NodeEffect.Query(
                            request.id(),
                            group.id(),
                            Objects.requireNonNull(request.query()),
                            request.position().index(),
                            request.stampMicros(),
                            request.deadlineNanos(),
                            metadata.view().routing(),
                            switch (request.level()) {
                                case ReadLevel.Local _ -> 0;
                                case ReadLevel.Bounded(long maxMicros) ->
                                        request.served() == Outcome.Served.BOUNDED
                                                ? Math.max(0, turn.latestMicros() - maxMicros)
                                                : Long.MAX_VALUE;
                                case ReadLevel.Linearizable _, ReadLevel.Lease _ -> Long.MAX_VALUE;
                            },
                            turn.correctedMicros() - turn.now().wallMicros(),
                            request.isConfirmedOnNearest() && !group.raft().isLeader()));
        }

        @Override
        public void takeSnapshot(GroupReplica group) {
            turn.emit(new NodeEffect.TakeSnapshot(group.id()));
        }

        @Override
        public void restore(GroupReplica group, SnapshotMeta meta) {
            group.copyIfDisputed(new CheckTable(metadata.view()));
            turn.emit(new NodeEffect.Restore(group.id(), meta));
        }
    }
}
