package dev.quorate.internal.raft;

import dev.quorate.types.Bytes;
import dev.quorate.types.LogPosition;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import dev.quorate.types.ReplicaId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// All inputs of a Raft replica.
public sealed interface RaftInput {
    /// A message arrived.
    record Received(Member from, RaftMessage message) implements RaftInput {}

    /// A client requests that `command` is replicated. Answered by [RaftEffect.Proposed] or
    /// [RaftEffect.Rejected].
    ///
    /// @param kind [Entry.Kind#COMMAND] or [Entry.Kind#SESSION_COMMAND]
    /// @param afterMicros log time after which the entry must lie, whatever the leader's clock
    ///   says; 0 for any
    /// @param isContinuation whether it completes the entry before it, so that no limit on
    ///   uncommitted entries may separate them
    record Propose(
            long requestId,
            Entry.Kind kind,
            Bytes command,
            long afterMicros,
            boolean isContinuation)
            implements RaftInput {
        /// Proposes a command that is complete.
        public Propose(long requestId, Entry.Kind kind, Bytes command, long afterMicros) {
            this(requestId, kind, command, afterMicros, /* isContinuation= */ false);
        }

        /// Proposes a command at any log time.
        public Propose(long requestId, Entry.Kind kind, Bytes command) {
            this(requestId, kind, command, 0);
        }
    }

    /// Requests an entry that advances log time, for the state machine. Ignored unless the replica
    /// is the leader.
    record ProposeTick(Bytes payload) implements RaftInput {}

    /// Changes the group's members from any set to any other; a change of voters uses a joint
    /// configuration. Answered by [RaftEffect.Proposed] with the position of the first entry of the
    /// change, or by [RaftEffect.Rejected]. [RaftEffect.ConfigurationChanged] reports the end of
    /// the change.
    record ChangeMembers(long requestId, List<Member> voters, List<Member> learners)
            implements RaftInput {}

    /// Hands over leadership. Ends with another leader or with [RaftEffect.TransferEnded]. Ignored
    /// unless the replica is the leader.
    ///
    /// @param target the next leader; null for the most suitable follower
    record Transfer(@Nullable ReplicaId target) implements RaftInput {}

    /// The node is about to stop: the replica hands over its leadership and does not become leader
    /// again.
    record Retire() implements RaftInput {}

    /// Sets the preferred leader.
    record Prefer(ReplicaId replica) implements RaftInput {}

    /// A client requests a read. Answered by [RaftEffect.ReadReady] or [RaftEffect.Rejected]. A
    /// follower asks its leader for the read index.
    ///
    /// @param lease whether the leader's lease suffices as confirmation
    record Read(long requestId, boolean lease) implements RaftInput {}

    /// All writes up to and including `ticket` are on stable storage.
    record Persisted(long ticket) implements RaftInput {}

    /// The state machine is open and has durably applied the entries up to `durableApplied`. Until
    /// this input, the replica votes and replicates, but applies nothing.
    record Opened(long durableApplied) implements RaftInput {}

    /// The state machine has applied the entries up to `index`.
    record Applied(long index) implements RaftInput {}

    /// The applied state up to `index` is durable.
    record DurablyApplied(long index) implements RaftInput {}

    /// The state machine has stopped: this replica must not lead (rule R9).
    record ApplyStopped() implements RaftInput {}

    /// The stopped state machine is being reopened, and needs no snapshot any more.
    record ApplyResumed() implements RaftInput {}

    /// The state machine has lost its volatile state and is about to be reopened.
    record Closed() implements RaftInput {}

    /// The fetched snapshot could not be restored. The content of the state machine is undefined,
    /// and the fetched snapshot may be damaged.
    record SnapshotNotRestored() implements RaftInput {}

    /// Whether this node has too little disk space to lead (rule R8).
    record Room(boolean isShort) implements RaftInput {}

    /// The group does the work of so many, and gets that multiple of its limits (rule G11).
    record Share(int groups) implements RaftInput {}

    /// The state of the journal's disk has changed.
    record Disk(DiskState state) implements RaftInput {}

    /// Completes [RaftEffect.ReadLog]: consecutive entries from the requested index on; none if
    /// that was compacted.
    record LogRead(ReplicaId peer, List<Entry> entries) implements RaftInput {}

    /// Completes [RaftEffect.TakeSnapshot].
    ///
    /// @param position the last entry that the snapshot includes
    /// @param stampMicros that entry's log time
    record SnapshotTaken(LogPosition position, long stampMicros, long sizeBytes, Bytes sha256)
            implements RaftInput {}

    /// The snapshot could not be taken; the replica may request it again.
    record SnapshotNotTaken() implements RaftInput {}

    /// Completes [RaftEffect.FetchSnapshot]: the snapshot is verified and durable in the staging
    /// directory.
    record SnapshotFetched(SnapshotMeta meta) implements RaftInput {}

    /// The snapshot could not be fetched. The leader will offer a snapshot again.
    record SnapshotNotFetched(SnapshotMeta meta) implements RaftInput {}

    /// Completes [RaftEffect.RestoreSnapshot]: the state machine durably has the content of the
    /// snapshot.
    record SnapshotRestored(long index) implements RaftInput {}

    /// The journal exceeds its target size: compact the log as far as possible.
    record Compact() implements RaftInput {}

    /// The disk is short of space: compact the log as far as no follower needs it, however few
    /// entries that removes.
    ///
    /// @param unwantedIndex entries up to here are not kept for followers
    record Trim(long unwantedIndex) implements RaftInput {}

    /// The logs of the node use too much memory: evict entries that are committed and durable.
    ///
    /// @param bytesMax size of the entries that this log may keep in memory
    record EvictEntries(long bytesMax) implements RaftInput {}

    /// Estimated error of the nodes' wall clocks; sent when it changes (rule R14).
    ///
    /// @param correctionMicros to be added to this node's wall clock to get log time
    /// @param off nodes whose clocks differ from most others'; they should not lead. May include
    ///   this node
    /// @param known whether the clocks of other nodes were compared at all; until then, log time
    ///   does not follow this node's clock
    record Clock(long correctionMicros, List<NodeId> off, boolean known) implements RaftInput {
        /// All clocks agree.
        public static final Clock RIGHT = new Clock(0, List.of(), true);

        /// No clocks were compared yet.
        public static final Clock UNKNOWN = new Clock(0, List.of(), false);

        /// An estimate from a comparison with other nodes.
        public Clock(long correctionMicros, List<NodeId> off) {
            this(correctionMicros, off, true);
        }

        public Clock {
            off = List.copyOf(off);
        }
    }

    /// The group may sleep: the nodes of all its followers support this node. Ignored unless this
    /// replica leads an idle group.
    ///
    /// @param boot the epoch of that support
    /// @param count the second part of that epoch
    record Sleep(long boot, int count) implements RaftInput {}

    /// Ends the sleep of this replica, if it sleeps.
    record Awake() implements RaftInput {}

    /// Sends the commit index to the followers now, because their clients wait for it; otherwise
    /// they apply with the next heartbeat. Ignored unless the replica is the leader.
    record AnnounceCommit() implements RaftInput {}

    /// [Raft#nextDeadlineNanos()] may have passed. Harmless if it has not.
    record Wakeup() implements RaftInput {}
}
