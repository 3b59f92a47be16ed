package dev.quorate.internal.transaction;

import dev.quorate.types.GroupId;
import dev.quorate.types.SlotSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The transactions of one node, for display.
///
/// @param running transactions that it coordinates now
/// @param counts since its start
/// @param groups those that it leads and that have grants, waiters or open commits
public record TransactionStatus(int running, Map<Event, Long> counts, List<Group> groups) {
    /// Before the node has reported.
    public static final TransactionStatus NONE = new TransactionStatus(0, Map.of(), List.of());

    /// Length of each list of a group; the oldest are listed.
    static final int LISTED_MAX = 100;

    /// What a node counts.
    public enum Event {
        /// A transaction has ended with the result of its body.
        COMMITTED,
        /// A transaction has ended without effect, at its deadline or a limit.
        REJECTED,
        /// A transaction has ended with an unknown outcome.
        UNKNOWN,
        /// An attempt has begun, for one or more transactions.
        ATTEMPT,
        /// An attempt was given up, and its transactions wait for another one.
        RETRY,
        /// A grant was returned for an older request.
        YIELD,
        /// As a leader, the node has ended a grant in place of its coordinator.
        ABANDONED
    }

    /// What a leader knows about a grant.
    public enum State {
        /// Its coordinator runs it.
        RUNNING,
        /// Its coordinator is gone or late, and the home has not answered.
        IN_DOUBT,
        /// The home has committed it, and the writes have not arrived.
        COMMITTED
    }

    /// The locks of a group.
    ///
    /// @param keptBytes of open commits and staged writes
    public record Group(
            GroupId id,
            int holderCount,
            int waiterCount,
            int openCount,
            long keptBytes,
            List<Holder> holders,
            List<Waiter> waiters,
            List<OpenCommit> open) {}

    /// A grant, and for how long this leader has seen it.
    public record Holder(Grant grant, State state, long nanos) {}

    /// A request at the gate.
    ///
    /// @param attempt null for a plain write or a step of a move
    public record Waiter(SlotSet slots, @Nullable Attempt attempt, boolean isMove, long nanos) {}

    /// A committed attempt, and the groups that have not confirmed their writes.
    public record OpenCommit(Attempt attempt, List<GroupId> unfinished, long nanos) {}
}
