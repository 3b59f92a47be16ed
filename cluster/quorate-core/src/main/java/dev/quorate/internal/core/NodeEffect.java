package dev.quorate.internal.core;

import dev.quorate.api.Outcome;
import dev.quorate.api.ShardedStateMachine;
import dev.quorate.internal.check.CheckMessage;
import dev.quorate.internal.effect.EvaluationBatch;
import dev.quorate.internal.raft.Configuration;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.raft.RaftEffect;
import dev.quorate.internal.raft.SnapshotMeta;
import dev.quorate.internal.read.GroupQuery;
import dev.quorate.internal.transaction.CoordinatorEffect;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.metadata.CommittedEntry;
import dev.quorate.metadata.MetadataState;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RoutingTable;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import dev.quorate.types.NodeId;
import dev.quorate.types.ReplicaId;
import dev.quorate.types.VShardId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Everything a node requests from its environment. An effect may be executed as soon as it is
/// emitted; only the order within each lane matters: everything that is [ForJournal] on the
/// journal's lane, everything that is [ForStateMachine] on the group's apply lane.
public sealed interface NodeEffect {
    /// An effect for the journal's lane.
    sealed interface ForJournal extends NodeEffect {}

    /// An effect for the lane that owns the group's state machine.
    sealed interface ForStateMachine extends NodeEffect {
        /// The group.
        GroupId group();
    }

    /// Changes the log of a replica, durably. Completed, like [Create], by [NodeInput.Persisted]
    /// with this or a later ticket.
    ///
    /// @param ticket strictly increasing over all groups of the node
    record WriteLog(long ticket, GroupId group, RaftEffect.ForLog change) implements ForJournal {}

    /// Makes the existence of a replica durable, before it sends its first message (rule R6).
    record Create(long ticket, ReplicaRecord replica) implements ForJournal {}

    /// Removes log entries up to `index`, which will never be read again. Needs no completion.
    ///
    /// @param configuration in force at `index`
    record Compact(GroupId group, long index, long term, Configuration configuration)
            implements ForJournal {}

    /// Makes durable that a replica has ended and may never return (rule R6): its log is deleted, a
    /// tombstone stays. Completed by [NodeInput.Persisted].
    record Destroy(long ticket, GroupId group, ReplicaId replica) implements ForJournal {}

    /// Puts a replica that has lost data in quarantine, durably (rule R7). Completed by
    /// [NodeInput.ReplicaLost].
    record Quarantine(LostReplica replica) implements ForJournal {}

    /// Reads old entries back: contiguous from `fromIndex`, at least one, at most about `bytesMax`
    /// bytes. Completed by [NodeInput.LogRead].
    ///
    /// @param peer the replica that needs them; returned with the result
    record ReadLog(GroupId group, ReplicaId peer, long fromIndex, int bytesMax)
            implements ForJournal {}

    /// Opens the group's state machine. Completed by [NodeInput.Opened].
    ///
    /// @param begins position after which the group's log begins: a machine that has applied
    ///   exactly that far gets its term and log time from here
    /// @param beginsMicros log time at that position; `0` if later entries provide it
    record Open(GroupId group, LogPosition begins, long beginsMicros) implements ForStateMachine {
        /// For a log that begins at 1.
        public Open(GroupId group) {
            this(group, LogPosition.ZERO, 0);
        }
    }

    /// Applies committed entries. Completed by [NodeInput.Applied]; an [NodeInput.ApplyFailed]
    /// completes all outstanding batches of the group.
    ///
    /// @param firstAwaited no request of this node waits for the result of an entry before this
    ///   index
    record Apply(GroupId group, List<Entry> entries, long firstAwaited) implements ForStateMachine {
        /// Entries whose results are all needed.
        public Apply(GroupId group, List<Entry> entries) {
            this(group, entries, 0);
        }
    }

    /// Runs messages and timers on the leader. Completed by any number of [NodeInput.Evaluated],
    /// unless the state machine is closed first.
    record Evaluate(GroupId group, EvaluationBatch batch) implements ForStateMachine {}

    /// Answers a [NodeInput.Yielded], and begins the next slice. It queues behind the other work of
    /// the lane, which so gets its turn (rule G1).
    record Resume(GroupId group) implements ForStateMachine {}

    /// The group does the work of so many, and its machine gets that multiple of its budgets (rule
    /// G11). It holds until the next one, also if the machine is opened again.
    record Share(GroupId group, int groups) implements ForStateMachine {}

    /// Queries the state machine. Completed by [NodeInput.Answered] or [NodeInput.QueryFailed];
    /// after the deadline it needs no completion.
    ///
    /// @param routing the owners of the vShards, as this node knows them
    /// @param closedMicros the query waits for transactions that may have written up to this log
    ///   time; 0 for none
    /// @param correctionMicros what must be added to the wall clock to get the cluster's time
    /// @param mayMoveToLeader whether this follower may refuse it with `NOT_LEADER`, so that the
    ///   leader gets it
    record Query(
            long requestId,
            GroupId group,
            GroupQuery query,
            long appliedIndex,
            long appliedMicros,
            long deadlineNanos,
            RoutingTable routing,
            long closedMicros,
            long correctionMicros,
            boolean mayMoveToLeader)
            implements ForStateMachine {
        /// For a node whose clock is right.
        public Query(
                long requestId,
                GroupId group,
                GroupQuery query,
                long appliedIndex,
                long appliedMicros,
                long deadlineNanos,
                RoutingTable routing,
                long closedMicros) {
            this(
                    requestId,
                    group,
                    query,
                    appliedIndex,
                    appliedMicros,
                    deadlineNanos,
                    routing,
                    closedMicros,
                    0,
                    /* mayMoveToLeader= */ false);
        }

        /// Whether a vShard may have moved without this replica having applied that. The caller of
        /// a read of earlier data may even know of a first move before this node does.
        public boolean mayMissMoves() {
            return routing.hasMoves() || closedMicros != Long.MAX_VALUE;
        }

        /// Whether the group has owned a vShard since the cluster was founded.
        public boolean isFirstOwner(VShardId vshard) {
            return routing.isFirstOwner(group, vshard);
        }
    }

    /// Copies a part of a vShard that moves to another group. Completed by [NodeInput.ShardCopied],
    /// except for [#END].
    ///
    /// @param attempt of the move
    /// @param number of the piece, from [#FIRST] on, or one of the other constants
    /// @param bytesMax approximate size of the piece
    /// @param move null if the machine is to copy only its data
    record CopyShard(
            GroupId group,
            VShardId vshard,
            long attempt,
            long number,
            int bytesMax,
            ShardedStateMachine.@Nullable Move move)
            implements ForStateMachine {
        /// A request for only the data.
        public CopyShard(GroupId group, VShardId vshard, long attempt, long number, int bytesMax) {
            this(group, vshard, attempt, number, bytesMax, /* move= */ null);
        }

        /// Asks only for the vShard's row.
        public static final long ONLY_ROW = 0;

        /// Begins a new copy.
        public static final long FIRST = 1;

        /// Ends the copy.
        public static final long END = -1;
    }

    /// Asks the state machine's lane about digests or a copy of the state. Completed at once by
    /// [NodeInput.Inspected], unless there is no asker.
    record Inspect(GroupId group, @Nullable NodeId asker, CheckMessage.Question question)
            implements ForStateMachine {}

    /// Closes a state machine whose state a repair replaces, until a [Restore] or [Open]. Completed
    /// by [NodeInput.ApplyFailed] with this cause.
    record Suspend(GroupId group, String cause) implements ForStateMachine {}

    /// Starts to make the applied entries durable before it is time, so that the log can be
    /// compacted.
    record FlushState(GroupId group) implements ForStateMachine {}

    /// Returns the space that the journal does not need to the file system.
    record ShrinkJournal() implements ForJournal {}

    /// Rewrites the journal's files without the records that are not needed. A repetition with the
    /// same number changes nothing.
    record PurgeJournal(long number) implements ForJournal {}

    /// Takes a snapshot of the state machine for followers to fetch. Completed by
    /// [NodeInput.SnapshotTaken] or [NodeInput.SnapshotFailed].
    record TakeSnapshot(GroupId group) implements ForStateMachine {}

    /// Replaces the state machine's content with the fetched snapshot, durably (rule R4, step 3).
    /// Completed by [NodeInput.Restored] or [NodeInput.RestoreFailed].
    record Restore(GroupId group, SnapshotMeta meta) implements ForStateMachine {}

    /// Closes a state machine and deletes its data, because the replica has ended. Needs no
    /// completion.
    record Drop(GroupId group) implements ForStateMachine {}

    /// An effect for the lane that stores group 0's state, which is applied inside the node.
    sealed interface ForMetadata extends NodeEffect {}

    /// Stores the state durably in place of the one stored before (rule R3). Completed by
    /// [NodeInput.Flushed] with its index, or with 0 if it could not be stored, which does no harm.
    record KeepMetadata(MetadataSnapshot now) implements ForMetadata {}

    /// Writes the state as a snapshot for followers to fetch. Completed by
    /// [NodeInput.SnapshotTaken] or [NodeInput.SnapshotFailed].
    record OfferMetadata(MetadataSnapshot now) implements ForMetadata {}

    /// Stores the fetched snapshot as the state, durably (rule R4, step 3). Completed by
    /// [NodeInput.MetadataRestored] or [NodeInput.RestoreFailed].
    record RestoreMetadata(ReplicaId replica, SnapshotMeta meta) implements ForMetadata {}

    /// Deletes the stored state, because it belongs to another replica. Needs no completion.
    record DropMetadata() implements ForMetadata {}

    /// Deletes the snapshots taken of this group, which are not needed any more. Needs no
    /// completion.
    record ReleaseSnapshot(GroupId group) implements NodeEffect {}

    /// Fetches a snapshot into the staging directory, verifies it and makes it durable there.
    /// Replaces an earlier fetch for the group. Completed by [NodeInput.SnapshotFetched] or
    /// [NodeInput.SnapshotFailed].
    ///
    /// @param from the node that offered it; any other replica with the same bytes will do
    record FetchSnapshot(GroupId group, NodeId from, SnapshotMeta meta) implements NodeEffect {}

    /// Deletes the fetched snapshot of the group, or cancels the fetch. Needs no completion.
    record DropFetched(GroupId group) implements NodeEffect {}

    /// Sends a message to a peer. Best effort.
    record Send(NodeId to, PeerMessage message) implements NodeEffect {}

    /// An effect of the coordinator of this node's transactions.
    record Transact(CoordinatorEffect effect) implements NodeEffect {}

    /// Answers a client of this node.
    record Reply(long requestId, Outcome outcome) implements NodeEffect {}

    /// A group hosted here has a new configuration, or its configuration is now committed.
    ///
    /// @param index of the entry that contains it
    record ConfigurationChanged(
            GroupId group, long index, Configuration configuration, boolean committed)
            implements NodeEffect {}

    /// The metadata view changed; readers use `after` from now on.
    record MetadataChanged(MetadataView before, MetadataView after) implements NodeEffect {}

    /// Group 0 has advanced on this node, also if its view is the same except for the index.
    ///
    /// @param entries what led to `state`, without the data of ignored entries; none if the state
    ///   is from a snapshot
    record MetadataApplied(List<CommittedEntry> entries, MetadataState state)
            implements NodeEffect {}

    /// The leader of a group changed, as far as this node knows.
    ///
    /// @param leader null while no leader is known
    record LeaderChanged(GroupId group, long term, @Nullable NodeId leader) implements NodeEffect {}

    /// The node no longer belongs to the cluster. It must stop and never start again.
    ///
    /// @param why how the node learned this, as a part of a sentence
    record Dismissed(String why) implements NodeEffect {}

    /// An event for the operator.
    record Traced(Trace trace) implements NodeEffect {}
}
