package dev.quorate.internal.raft;

import dev.quorate.types.LogPosition;
import java.util.List;

/// All messages between the replicas of a group.
///
/// Messages may be lost, repeated and reordered. Replies repeat values of their request (`term`,
/// `round`), so that outdated ones are recognized and ignored.
public sealed interface RaftMessage {
    /// The sender's term when it sent the message; in pre-vote messages, the requested term.
    long term();

    /// Asks whether the receiver would vote for the sender in `term`. The sender does not enter
    /// that term yet, so that a replica that was cut off does not disturb the others when it
    /// returns (thesis §9.6).
    ///
    /// @param term the term in which the sender would campaign; a new one for each request
    record PreVoteRequest(long term, LogPosition lastLog) implements RaftMessage {}

    /// Answers a [PreVoteRequest]; not binding.
    ///
    /// @param term the requested term if granted, else the voter's own
    record PreVoteReply(long term, boolean granted) implements RaftMessage {}

    /// Asks for a vote (§5.2).
    ///
    /// @param handover whether the leader has requested this election: then a vote is granted even
    ///   if the voter still hears from that leader
    record VoteRequest(long term, LogPosition lastLog, boolean handover) implements RaftMessage {}

    /// Answers a [VoteRequest]. A grant is sent only once the vote is durable.
    record VoteReply(long term, boolean granted) implements RaftMessage {}

    /// Replicates entries (§5.3).
    ///
    /// @param previous the position before the first entry
    /// @param entries consecutive; empty for a probe
    /// @param commitIndex the leader's commit index
    /// @param round the leader's latest confirmation round, repeated in the reply
    /// @param compactableIndex index up to which the log may be compacted
    record AppendRequest(
            long term,
            LogPosition previous,
            List<Entry> entries,
            long commitIndex,
            long round,
            long compactableIndex)
            implements RaftMessage {}

    /// The follower's log durably matches the leader's up to and including `matchIndex`.
    ///
    /// @param round from the request: the follower accepted the leader when this round was the
    ///   latest
    record AppendAccepted(long term, long matchIndex, long round) implements RaftMessage {}

    /// The follower's log does not contain the position before the entries.
    ///
    /// With the hint, and the same search by the leader, a divergence is resolved in one round trip
    /// per *term* instead of one per entry (§5.3, end; the search is the one of etcd).
    ///
    /// @param rejectedIndex index of that position
    /// @param hintTerm term of the follower's entry at `hintIndex`
    /// @param hintIndex the last index at which the follower's log may match the leader's: entries
    ///   of later terms than that of the rejected position cannot
    record AppendRejected(long term, long rejectedIndex, long hintTerm, long hintIndex, long round)
            implements RaftMessage {}

    /// Confirms leadership between appends.
    ///
    /// @param commitIndex the leader's commit index; followers commit only entries that they have
    ///   verified in this term (rule R2)
    /// @param leaseNanos duration of the lease that a reply to this message grants, from the time
    ///   of sending, in nanoseconds; a replica that replies does not vote for others during that
    ///   time (rule R11)
    record Heartbeat(
            long term, long commitIndex, long round, long compactableIndex, long leaseNanos)
            implements RaftMessage {}

    /// Answers a [Heartbeat], or any request of an earlier term. The promised lease is durable.
    record HeartbeatReply(long term, long round) implements RaftMessage {}

    /// Reports an impairment of a follower; sent with each answer to a [Heartbeat] while the
    /// impairment lasts. If no component names it, the follower's disk or state machine is slow.
    ///
    /// @param snapshotFrom least index at which a snapshot must end to repair the stopped state
    ///   machine; `0` if none is needed
    /// @param takesEntries whether the follower accepts entries until then
    /// @param lacksRoom whether its node has too little disk space to lead (rule R8)
    record FollowerStatus(long term, long snapshotFrom, boolean takesEntries, boolean lacksRoom)
            implements RaftMessage {}

    /// Requests that the follower, which has the whole log, campaigns immediately (thesis §3.10).
    record TimeoutNow(long term) implements RaftMessage {}

    /// Offers a snapshot to a follower that needs compacted entries (thesis §5.1).
    record SnapshotOffer(long term, SnapshotMeta meta, long round) implements RaftMessage {}

    /// Asks the leader for the index that a follower's read must have applied (thesis §6.4, end).
    ///
    /// @param key repeated in the answer
    /// @param lease whether the leader's lease suffices as confirmation
    record ReadIndexRequest(long term, long key, boolean lease) implements RaftMessage {}

    /// Answers a [ReadIndexRequest]; the leader was confirmed after the request had arrived.
    record ReadIndexReply(long term, long key, long index) implements RaftMessage {}

    /// Asks an idle follower to sleep: to expect no more heartbeats until it hears from the group,
    /// or until its node stops supporting the leader's node (rule R13).
    ///
    /// @param lastIndex end of the log
    /// @param round the leader's latest heartbeats, which may arrive after this message
    /// @param boot the epoch at which the leader's node has the support of the follower's node
    /// @param count the second part of that epoch
    record Sleep(long term, long lastIndex, long round, long boot, int count)
            implements RaftMessage {}

    /// Answers a [Sleep]: the follower sleeps.
    record SleepAgreed(long term, long lastIndex) implements RaftMessage {}

    /// Asks how far a follower has applied the log. Only a leader that cannot serve asks.
    record AppliedRequest(long term) implements RaftMessage {}

    /// Answers an [AppliedRequest], if the follower is willing to lead.
    record AppliedReply(long term, long appliedIndex) implements RaftMessage {}

    /// Informs a replica that asks for votes that the group has removed it. This is final, because
    /// replica ids are never reused (rule R6).
    ///
    /// @param configIndex index of a committed configuration that does not contain the replica
    record Removed(long term, long configIndex) implements RaftMessage {}

    /// Informs a follower that it has lost data: it has acknowledged entries up to `matchIndex` to
    /// this leader, and a later message has shown that some are missing (rule R7).
    record DataLost(long term, long matchIndex) implements RaftMessage {}
}
