package dev.quorate.internal.core;

import dev.quorate.api.Outcome;
import dev.quorate.api.Outcome.Code;
import dev.quorate.api.Outcome.Retry;
import dev.quorate.internal.raft.Raft;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import org.jspecify.annotations.Nullable;

/// The target of a requested leadership transfer.
///
/// @param replica null for the most up-to-date voter
/// @param refusal why the transfer is refused; null if it is possible
record Successor(@Nullable Member replica, Outcome.@Nullable Rejected refusal) {
    private static final int SILENT_TIMEOUTS = 2;

    /// Finds the replica that takes over from the leader on this node. A replica that does not
    /// answer is refused: writes would wait until the transfer is abandoned.
    ///
    /// @param wanted null for the most up-to-date voter
    static Successor find(
            GroupReplica group, @Nullable NodeId wanted, NodeConfig config, Turn turn) {
        if (wanted == null) {
            return new Successor(null, null);
        }
        for (Member voter : group.raft().configuration().voters()) {
            if (voter.node().equals(wanted)) {
                long limitNanos = SILENT_TIMEOUTS * config.timing().election().toNanos();
                return isSilent(group.raft(), voter, turn.now().nanos() - limitNanos)
                        ? refusal(
                                Code.REFUSED,
                                Retry.LATER,
                                "%s does not answer %s, which leads %s"
                                        .formatted(wanted, config.self(), group.id()))
                        : new Successor(voter, null);
            }
        }
        return refusal(Code.INVALID, Retry.NEVER, wanted + " has no vote in " + group.id());
    }

    private static boolean isSilent(Raft raft, Member voter, long sinceNanos) {
        // the followers of a sleeping group have agreed to be silent
        return !raft.isAsleep()
                && raft.contacts().stream()
                        .anyMatch(one ->
                                one.replica().equals(voter) && one.atNanos() - sinceNanos < 0);
    }

    private static Successor refusal(Code code, Retry retry, String sentence) {
        return new Successor(null, new Outcome.Rejected(code, retry, /* leader= */ null, sentence));
    }
}
