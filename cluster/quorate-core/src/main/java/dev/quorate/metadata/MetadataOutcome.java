package dev.quorate.metadata;

import dev.quorate.api.Outcome;
import dev.quorate.api.Outcome.Retry;
import dev.quorate.internal.machine.CauseWords;

/// The outcome of a committed entry of group 0, for its proposer. The same on every node.
public sealed interface MetadataOutcome {
    /// The entry took effect, or its result was already in place.
    record Applied() implements MetadataOutcome {}

    /// The entry changed nothing and never will.
    ///
    /// @param sentence what was refused and why, for the operator
    record Rejected(Code code, String sentence) implements MetadataOutcome {
        /// The answer to the proposer.
        public Outcome.Rejected outcome() {
            return CauseWords.decoded(
                    Outcome.Code.REFUSED, code.retry(), /* leader= */ null, sentence);
        }
    }

    /// The reason for a rejection, for programs.
    enum Code {
        /// The cluster is already founded.
        ALREADY_FOUNDED,
        /// Batches are nested too deeply.
        BATCH_TOO_DEEP,
        /// The bytes do not match their checksum.
        CHECKSUM_MISMATCH,
        /// Another change is in progress, or a contrary one was decided before.
        CONFLICT,
        /// The descriptor is being drained: no lease is granted on that version.
        DRAINING,
        /// It has expired, by log time.
        EXPIRED,
        /// A limit on the number of nodes, groups or other records is reached.
        LIMIT_REACHED,
        /// The key or the node is already bound to another one.
        IDENTITY_CONFLICT,
        /// The node's state does not allow the step.
        ILLEGAL_EDGE,
        /// A value is invalid.
        INVALID,
        /// A group would be left without a majority of its voters.
        MAJORITY_LOST,
        /// The node still has replicas.
        NODE_IN_USE,
        /// The node was removed; its id is not reused.
        NODE_REMOVED,
        /// The node does not belong to the group.
        NOT_A_MEMBER,
        /// The replica, group or node id is not the next one: read the view again and propose a new
        /// entry.
        NOT_NEXT_ID,
        /// Some nodes still use certificates of the old authority.
        NOT_REISSUED,
        /// The replica was removed; its id is not reused.
        REPLICA_GONE,
        /// The key or authority is revoked for ever.
        REVOKED,
        /// The state is already newer.
        STALE,
        /// The join token is bound to another key.
        TOKEN_IN_USE,
        /// The join token was used or withdrawn.
        TOKEN_SPENT,
        /// The authority is not trusted.
        UNKNOWN_AUTHORITY,
        /// There is no such group.
        UNKNOWN_GROUP,
        /// There is no such migration.
        UNKNOWN_MIGRATION,
        /// There is no such node.
        UNKNOWN_NODE,
        /// There is no such join token.
        UNKNOWN_TOKEN,
        /// The node does not support the cluster's version.
        VERSION_MISMATCH;

        /// Whether proposing it again can succeed.
        public Retry retry() {
            return switch (this) {
                case NOT_NEXT_ID, STALE -> Retry.NOW;
                case CONFLICT,
                        DRAINING,
                        LIMIT_REACHED,
                        MAJORITY_LOST,
                        NODE_IN_USE,
                        NOT_REISSUED,
                        TOKEN_IN_USE,
                        VERSION_MISMATCH ->
                        Retry.LATER;
                case ALREADY_FOUNDED,
                        BATCH_TOO_DEEP,
                        CHECKSUM_MISMATCH,
                        EXPIRED,
                        IDENTITY_CONFLICT,
                        ILLEGAL_EDGE,
                        INVALID,
                        NODE_REMOVED,
                        NOT_A_MEMBER,
                        REPLICA_GONE,
                        REVOKED,
                        TOKEN_SPENT,
                        UNKNOWN_AUTHORITY,
                        UNKNOWN_GROUP,
                        UNKNOWN_MIGRATION,
                        UNKNOWN_NODE,
                        UNKNOWN_TOKEN ->
                        Retry.NEVER;
            };
        }
    }
}
