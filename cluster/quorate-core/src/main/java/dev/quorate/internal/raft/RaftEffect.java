package dev.quorate.internal.raft;

import dev.quorate.types.Member;
import dev.quorate.types.ReplicaId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Everything that a Raft replica requests from its environment.
///
/// An effect may be executed as soon as it is emitted. Within a group, [Persist], [MarkInstalling],
/// [Installed] and [Compact] effects must reach the disk in the order of emission, and so must
/// [Apply], [RestoreSnapshot] and [TakeSnapshot] effects the state machine. There is no other
/// requirement on order.
public sealed interface RaftEffect {
    /// Sends a message. Best effort: the replica retries if necessary.
    record Send(Member to, RaftMessage message) implements RaftEffect {}

    /// A change of the replica's log, to be made durable in this order. Completed by
    /// [RaftInput.Persisted].
    sealed interface ForLog extends RaftEffect {
        /// Strictly increasing while the replica runs.
        long ticket();
    }

    /// Makes the hard state and the log suffix durable.
    ///
    /// @param hardState null if it has not changed
    /// @param entries replace all entries from the first one's index on; may be empty
    record Persist(long ticket, @Nullable HardState hardState, List<Entry> entries)
            implements ForLog {}

    /// Applies entries in order; they are committed and durable here (rule R2). Completed by
    /// [RaftInput.Applied].
    record Apply(List<Entry> entries) implements RaftEffect {}

    /// Reads entries that are not in memory: for a slow follower or, if `peer` is this replica, for
    /// the state machine. Completed by [RaftInput.LogRead].
    record ReadLog(ReplicaId peer, long fromIndex, int bytesMax) implements RaftEffect {}

    /// Removes the entries up to and including `index`, which are not needed any more.
    ///
    /// @param term of the entry at `index`
    /// @param configuration in force at `index`
    record Compact(long index, long term, Configuration configuration) implements RaftEffect {}

    /// A proposal was appended to the log. Whether it is committed is known when the entry at
    /// `index` is applied: the proposal succeeded if that entry has the same term.
    record Proposed(long requestId, long term, long index) implements RaftEffect {}

    /// The read may be answered from any state that has applied `index`.
    ///
    /// @param lease whether the answer relies on the lease: then [Raft#holdsLease] must still be
    ///   true after the data was read (rule R11)
    record ReadReady(long requestId, long index, boolean lease) implements RaftEffect {}

    /// The request was rejected and has no effect.
    record Rejected(long requestId, Reason reason, @Nullable Member leader) implements RaftEffect {}

    /// The role, the term or the known leader has changed.
    record RoleChanged(long term, RoleName role, @Nullable Member leader) implements RaftEffect {}

    /// Another configuration is in force, or the one in force was committed.
    record ConfigurationChanged(long index, Configuration configuration, boolean committed)
            implements RaftEffect {}

    /// The hand-over to `target` was cancelled, and this replica remains leader.
    record TransferEnded(ReplicaId target) implements RaftEffect {}

    /// This replica has lost durable data. It must not send any more messages under its id, and is
    /// not stepped any more (rule R7).
    ///
    /// @param cause the evidence, as a sentence
    record DataLost(String cause) implements RaftEffect {}

    /// The state machine lacks entries that were removed from the log, for example because its
    /// files were deleted. The log and the votes are intact; a snapshot from the leader restores
    /// the state.
    record StateLost(String cause) implements RaftEffect {}

    /// The group has removed this replica, which takes no active part any more.
    record RemovedFromGroup(long configIndex) implements RaftEffect {}

    /// Takes a snapshot of the state machine for a follower, and keeps it until [ReleaseSnapshot].
    /// Completed by [RaftInput.SnapshotTaken] or [RaftInput.SnapshotNotTaken].
    record TakeSnapshot() implements RaftEffect {}

    /// Deletes the snapshots taken here, which no follower needs any more.
    record ReleaseSnapshot() implements RaftEffect {}

    /// Fetches a snapshot from a peer, verifies it and makes it durable in the staging directory.
    /// Replaces an earlier fetch. Completed by [RaftInput.SnapshotFetched] or
    /// [RaftInput.SnapshotNotFetched].
    record FetchSnapshot(Member from, SnapshotMeta meta) implements RaftEffect {}

    /// Deletes the fetched snapshots, or cancels the fetch.
    record DropFetched() implements RaftEffect {}

    /// Makes durable that this snapshot is about to replace the state machine (rule R4, step 2).
    record MarkInstalling(long ticket, SnapshotMeta meta) implements ForLog {}

    /// Replaces the content of the state machine with the fetched snapshot, durably (rule R4, step
    /// 3). Completed by [RaftInput.SnapshotRestored] or [RaftInput.SnapshotNotRestored].
    record RestoreSnapshot(SnapshotMeta meta) implements RaftEffect {}

    /// Makes durable that the log begins after the snapshot (rule R4, step 4).
    ///
    /// @param keepsSuffix whether the entries after the snapshot's position are kept; else they are
    ///   deleted
    record Installed(long ticket, SnapshotMeta meta, boolean keepsSuffix) implements ForLog {}

    /// Why a request was rejected.
    enum Reason {
        /// This replica is not the leader.
        NOT_LEADER,
        /// The log contains too many uncommitted bytes.
        OVERLOADED,
        /// Another membership change is in progress, or the leader has not committed an entry in
        /// its term yet.
        CHANGE_UNDER_WAY,
        /// A future voter is not a learner that has caught up.
        NOT_CAUGHT_UP,
    }

    /// A replica's role, for display and routing.
    enum RoleName {
        FOLLOWER,
        PRE_CANDIDATE,
        CANDIDATE,
        LEADER,
    }
}
