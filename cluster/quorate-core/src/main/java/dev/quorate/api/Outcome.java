package dev.quorate.api;

import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import dev.quorate.types.NodeId;
import org.jspecify.annotations.Nullable;

/// The outcome of a request. Only [Unknown] leaves open whether the request had an effect; it is a
/// separate case so that callers must handle it.
public sealed interface Outcome {
    /// A write that is committed and applied, or a read that was answered.
    ///
    /// @param group the group that answered; positions of different groups cannot be compared
    /// @param at the entry that contains the write; for a read, the last entry that the answer
    ///   includes
    /// @param stampMicros that entry's log time, in microseconds since the epoch
    /// @param served the guarantee of the answer
    public record Applied(
            GroupId group, LogPosition at, long stampMicros, Served served, Bytes result)
            implements Outcome {}

    /// The request was not applied and never will be.
    ///
    /// @param leader the node to ask instead, when `retry` is [Retry#REDIRECT]
    /// @param sentence what failed, where, and what to do about it
    public record Rejected(
            Code code, Retry retry, @Nullable NodeId leader, String sentence, Cause cause)
            implements Outcome {
        /// A rejection with the cause [Cause#OTHER].
        public Rejected(Code code, Retry retry, @Nullable NodeId leader, String sentence) {
            this(code, retry, leader, sentence, Cause.OTHER);
        }
    }

    /// The request may have been applied, or may still be applied later.
    ///
    /// @param sentence the last known state of the request
    public record Unknown(String sentence) implements Outcome {}

    /// The guarantee of an answer, as confirmed for this very request.
    public enum Served {
        /// A write: committed, applied, durable on a quorum.
        WRITTEN,
        /// A write that an earlier attempt had applied: returns the first result.
        REPEATED,
        /// A read that a quorum confirmed.
        LINEARIZABLE,
        /// A read that relies on the leader's lease.
        LEASE,
        /// A read within the requested staleness.
        BOUNDED,
        /// A read of the state that this replica has applied, however old.
        LOCAL,
    }

    /// Why a request was refused.
    public enum Code {
        /// Another node leads the group.
        NOT_LEADER,
        /// No leader of the group is known to this node.
        NO_LEADER,
        /// The node has too many requests in progress.
        OVERLOADED,
        /// The request is malformed or too large.
        INVALID,
        /// No such group exists, according to this node's view of the cluster.
        NO_SUCH_GROUP,
        /// The deadline passed before anything was done.
        TIMEOUT,
        /// The node is stopping or its storage has failed.
        STOPPING,
        /// The change was refused when it was applied or proposed.
        REFUSED,
        /// The request's time limit passed before it was applied; it never will be (rule R20).
        EXPIRED,
        /// The state machine does not support this.
        UNSUPPORTED,
        /// The state machine failed to answer the query.
        QUERY_FAILED,
        /// Another change of the same kind is under way.
        CHANGE_UNDER_WAY,
    }

    /// What has led to a rejection, where a program may react to more than its [Code]. Later
    /// versions may add constants.
    public enum Cause {
        /// None of the others.
        OTHER,

        /// The answering node reaches no majority of the group.
        NO_QUORUM,

        /// The cluster is a standby.
        STANDBY,

        /// The cluster is closed in favor of its standby.
        HANDED_OVER,

        /// An idempotency key or a request id has the result of another request.
        KEY_REUSED,

        /// The result of a query does not fit one message.
        RESULT_TOO_LARGE,

        /// The quota of sequences is used up.
        SEQUENCES_FULL,

        /// The outbox of one entity is full.
        OUTBOX_FULL,

        /// A client's session, or a timed lock, has ended for good.
        CLAIM_ENDED,

        /// The claim does not exist, and never will.
        CLAIM_RELEASED,

        /// The session or timed lock belongs to another user.
        CLAIM_NOPERM,

        /// The number belongs to a claim on another name.
        CLAIM_NUMBER_IN_USE,

        /// A quota of sessions, claims or timed locks is used up.
        CLAIM_LIMIT,

        /// Another holder has the timed lock, or the lock that was tried.
        CLAIM_HELD,

        /// The claim was under way for too long.
        CLAIM_LATE,
    }

    /// Whether and when the client may send the request again.
    public enum Retry {
        /// Immediately.
        NOW,
        /// After a pause.
        LATER,
        /// To another node.
        REDIRECT,
        /// Never.
        NEVER,
    }
}
