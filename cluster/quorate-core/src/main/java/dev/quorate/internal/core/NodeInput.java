package dev.quorate.internal.core;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.api.StateMachine;
import dev.quorate.internal.check.CheckMessage;
import dev.quorate.internal.effect.EffectEvaluator;
import dev.quorate.internal.effect.Evaluation;
import dev.quorate.internal.placement.DiskSpace;
import dev.quorate.internal.placement.NodeLoad;
import dev.quorate.internal.raft.Configuration;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.raft.SnapshotMeta;
import dev.quorate.internal.session.EntryResult;
import dev.quorate.internal.session.KeptResults;
import dev.quorate.internal.shard.ShardRow;
import dev.quorate.internal.transaction.CoordinatorInput;
import dev.quorate.internal.transaction.LockEvent;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import dev.quorate.types.ReplicaId;
import dev.quorate.types.VShardId;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// All inputs of a node.
public sealed interface NodeInput {
    /// A message from a peer.
    record Received(NodeId from, PeerMessage message) implements NodeInput {}

    /// The link to a peer came up or went down. What was in flight on it may be lost.
    record LinkChanged(NodeId peer, boolean up) implements NodeInput {}

    /// A peer refused this node because, in its view, the node no longer belongs to the cluster,
    /// which is final.
    ///
    /// @param by a node of the cluster, which the link has authenticated
    /// @param why the peer's reason, as a sentence
    record TurnedAway(NodeId by, String why) implements NodeInput {}

    /// A client asks for a command to be replicated. Answered by one [NodeEffect.Reply].
    ///
    /// @param requestId chosen by the shell, unique while the node runs
    /// @param deadlineNanos monotonic time after which the client does not wait any more
    /// @param reach what to do when another node leads the group
    /// @param awaitsResult whether the deadline is extended, by a minute at most, while the entry
    ///   is committed and only waits for the state machine
    record Write(
            long requestId,
            GroupId group,
            Bytes command,
            long deadlineNanos,
            Reach reach,
            boolean awaitsResult)
            implements NodeInput {
        /// A write with a fixed deadline.
        public Write(
                long requestId, GroupId group, Bytes command, long deadlineNanos, Reach reach) {
            this(requestId, group, command, deadlineNanos, reach, /* awaitsResult= */ false);
        }
    }

    /// Like [Write], but the command is applied once however often it is sent: its payload is a
    /// [dev.quorate.internal.session.SessionCommand].
    record SessionWrite(
            long requestId,
            GroupId group,
            Bytes payload,
            long deadlineNanos,
            Reach reach,
            boolean awaitsResult)
            implements NodeInput {
        /// A write with a fixed deadline.
        public SessionWrite(
                long requestId, GroupId group, Bytes payload, long deadlineNanos, Reach reach) {
            this(requestId, group, payload, deadlineNanos, reach, /* awaitsResult= */ false);
        }
    }

    /// A client's query. Answered by one [NodeEffect.Reply].
    record Read(
            long requestId,
            GroupId group,
            Bytes query,
            ReadLevel level,
            long deadlineNanos,
            Reach reach)
            implements NodeInput {}

    /// The client does not wait any more, and gets no answer. A write may be applied all the same.
    ///
    /// @param requestId of the request
    record Cancel(long requestId) implements NodeInput {}

    /// A [PeerMessage.Forward] has not left this node, so the peer has certainly not received it.
    ///
    /// @param isLinked true if a link exists but its send queue is full
    record NotSent(NodeId to, long requestId, boolean isLinked) implements NodeInput {}

    /// Everything up to and including the [NodeEffect.WriteLog] with this ticket is on stable
    /// storage.
    record Persisted(long ticket) implements NodeInput {}

    /// The group's state machine is open.
    ///
    /// @param durableApplied index up to which its applied state is durable
    record Opened(GroupId group, long durableApplied) implements NodeInput {}

    /// The state machine has lost its volatile state while the process keeps running. It accepts
    /// nothing until the next [NodeEffect.Open]; then it is as after a start.
    record WentBack(GroupId group) implements NodeInput {}

    /// The state machine has applied the entries up to `index`.
    ///
    /// @param results one per [Entry.Kind#COMMAND] and [Entry.Kind#SESSION_COMMAND] entry of the
    ///   batch, in order
    /// @param tickAtMicros log time at which it needs a tick; [Long#MAX_VALUE] for never
    /// @param remembered the results of earlier writes that it keeps
    record Applied(
            GroupId group,
            long index,
            List<EntryResult> results,
            long tickAtMicros,
            KeptResults remembered)
            implements NodeInput {}

    /// The locks of a state machine that supports transactions. Precedes the [Opened], [Restored]
    /// or [Applied] that includes them.
    ///
    /// @param isWhole whether the events begin with an empty table
    record LocksChanged(GroupId group, boolean isWhole, List<LockEvent> events)
            implements NodeInput {}

    /// The state machine has an [EffectEvaluator]. Precedes the [Opened], [Restored] or [Applied]
    /// that includes this mode.
    record EvaluatorMode(GroupId group, EffectEvaluator.Mode mode) implements NodeInput {}

    /// Results of a [NodeEffect.Evaluate], or of several.
    ///
    /// @param tickAtMicros as in [Applied]
    record Evaluated(GroupId group, long term, List<Evaluation> results, long tickAtMicros)
            implements NodeInput {}

    /// The handlers of a group have used up their slice of its lane. They wait for a
    /// [NodeEffect.Resume].
    record Yielded(GroupId group) implements NodeInput {}

    /// The handler of a read has ended without an answer after it had left its lane: ask again.
    record QueryDetached(long requestId) implements NodeInput {}

    /// A query waits for a moment at which its slot has no grant on keys. Repeated while it does.
    record SlotCrowded(GroupId group, int slot) implements NodeInput {}

    /// An input for the coordinator of this node's transactions.
    record Transact(CoordinatorInput input) implements NodeInput {}

    /// The state machine has answered.
    ///
    /// @param at the last entry that the answer includes, if the lane has applied it after the
    ///   [NodeEffect.Query] was emitted; null for the entry named there
    /// @param stampMicros log time of that entry
    record Answered(
            long requestId, GroupId group, Bytes result, @Nullable LogPosition at, long stampMicros)
            implements NodeInput {
        /// An answer from the state named in the [NodeEffect.Query].
        public Answered(long requestId, GroupId group, Bytes result) {
            this(requestId, group, result, /* at= */ null, 0);
        }
    }

    /// The state machine could not answer a query. `code` distinguishes an invalid query from a
    /// failure.
    ///
    /// @param sentence why
    record QueryFailed(long requestId, GroupId group, Outcome.Code code, String sentence)
            implements NodeInput {}

    /// A part of a vShard was copied.
    ///
    /// @param row what the group's state says about the vShard; null if it has never moved
    /// @param piece may be empty
    /// @param results results of session writes that belong to the vShard
    /// @param isLast whether all pieces so far contain everything that the group has applied
    record ShardCopied(
            GroupId group,
            VShardId vshard,
            long attempt,
            Status status,
            @Nullable ShardRow row,
            Bytes piece,
            List<StateMachine.Remembered> results,
            boolean isLast)
            implements NodeInput {
        /// The same piece, with [Status#BEHIND].
        public ShardCopied behind() {
            return new ShardCopied(
                    group, vshard, attempt, Status.BEHIND, row, piece, results, isLast);
        }

        /// Whether there is a copy.
        public enum Status {
            /// There is.
            COPIED,
            /// There is, and the vShard changes faster than it is copied.
            BEHIND,

            /// The copy was interrupted: begin again, with another attempt.
            LOST,
            /// The state machine cannot give its vShards away.
            UNSUPPORTED
        }
    }

    /// The lane's response to a [NodeEffect.Inspect].
    record Inspected(GroupId group, NodeId asker, CheckMessage.Response response)
            implements NodeInput {}

    /// A snapshot was taken.
    ///
    /// @param position of the last entry that it includes
    /// @param stampMicros that entry's log time
    record SnapshotTaken(
            GroupId group, LogPosition position, long stampMicros, long sizeBytes, Bytes sha256)
            implements NodeInput {}

    /// A snapshot was fetched, verified, and is durable in the staging directory.
    record SnapshotFetched(GroupId group, SnapshotMeta meta) implements NodeInput {}

    /// A snapshot could not be taken (`meta` is null) or fetched.
    record SnapshotFailed(GroupId group, @Nullable SnapshotMeta meta, String cause)
            implements NodeInput {}

    /// The state machine holds the content of the snapshot, durably.
    record Restored(GroupId group, SnapshotMeta meta) implements NodeInput {}

    /// Group 0's state was replaced on disk by a snapshot.
    ///
    /// @param state the content of the snapshot
    record MetadataRestored(SnapshotMeta meta, Bytes state) implements NodeInput {}

    /// The state machine has flushed: its state up to `index` survives a crash.
    record Flushed(GroupId group, long index) implements NodeInput {}

    /// The state machine has failed. The group stops applying on this node and reports it; entries
    /// still queued for the state machine are not answered.
    record ApplyFailed(GroupId group, String cause) implements NodeInput {}

    /// A snapshot could not be restored. The content of the state machine is undefined; the replica
    /// fetches another snapshot after a pause.
    record RestoreFailed(GroupId group, String cause) implements NodeInput {}

    /// The entries that a [NodeEffect.ReadLog] requested.
    record LogRead(GroupId group, ReplicaId peer, List<Entry> entries) implements NodeInput {}

    /// The journal has found corrupt records of a replica and has put it in quarantine, durably
    /// (rule R7). It stores nothing more of that replica and completes its writes with [Persisted]
    /// only.
    record ReplicaLost(LostReplica replica) implements NodeInput {}

    /// The journal exceeds its target size: groups compact their logs.
    record JournalPressed() implements NodeInput {}

    /// The free space of the node's disk. Repeated at least once a second.
    record DiskMeasured(DiskSpace space) implements NodeInput {}

    /// The journal's free space has changed (rule R8).
    record JournalRoom(Room room) implements NodeInput {}

    /// Whether the disk is too full for a group's state machine. Nothing is lost: outstanding
    /// entries are applied as soon as there is room.
    record StateRoom(GroupId group, boolean isFull) implements NodeInput {}

    /// Whether a group exceeds its share of the journal. While it does, it accepts no new entries,
    /// so that the other groups can (rule R9).
    record JournalShare(GroupId group, boolean isOver) implements NodeInput {}

    /// Free space of a journal.
    enum Room {
        /// Enough.
        ENOUGH,
        /// Little: client writes are refused, replication continues.
        LITTLE,
        /// None: nothing is acknowledged, and entries from other nodes are refused too.
        NONE,
    }

    /// An operator or the reconciler requests these members for a group. Answered by one
    /// [NodeEffect.Reply] when the change is complete, refused, or of unknown outcome. Never
    /// forwarded.
    record ChangeMembers(
            long requestId,
            GroupId group,
            List<Member> voters,
            List<Member> learners,
            long deadlineNanos)
            implements NodeInput {
        /// @throws IllegalArgumentException if this is not a valid configuration
        public ChangeMembers {
            Configuration next = new Configuration(voters, List.of(), learners);
            voters = next.voters();
            learners = next.learners();
        }
    }

    /// An operator requests another leader. Answered by one [NodeEffect.Reply]. Never forwarded.
    ///
    /// @param target null for the most up-to-date voter
    record Transfer(long requestId, GroupId group, @Nullable NodeId target, long deadlineNanos)
            implements NodeInput {}

    /// The node is about to stop: it hands over leadership of all its groups and takes none again.
    record Drain() implements NodeInput {}

    /// All appliers that the node was started with have passed an index of group 0 (rule H3).
    record CatalogApplied(long index) implements NodeInput {}

    /// Removes the entries before an index from the log of each group, once its state machine holds
    /// them durably, also if a follower still needs them (rule V12). It must be repeated until
    /// then.
    ///
    /// @param number unless it is 0, a [NodeEffect.PurgeJournal] follows
    record Purge(SortedMap<GroupId, Long> before, long number) implements NodeInput {}

    /// What this node has measured in the last seconds.
    record LoadMeasured(NodeLoad load) implements NodeInput {}

    /// The journal has failed for good: nothing may be acknowledged any more.
    record JournalFailed(String cause) implements NodeInput {}

    /// [NodeCore#nextDeadlineNanos()] may have passed. Harmless if it has not.
    record Wakeup() implements NodeInput {}
}
