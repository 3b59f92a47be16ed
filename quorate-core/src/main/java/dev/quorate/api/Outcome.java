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
    public record Rejected(Code code, Retry retry, @Nullable NodeId leader, String sentence)
            implements Outcome {}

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
