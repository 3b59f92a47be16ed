package dev.quorate.internal.core;

import dev.quorate.metadata.Identities;
import org.jspecify.annotations.Nullable;

/// Decides whether a peer's notice that this node was removed stops it. A node that is cut off from
/// group 0 does not get that from its log.
///
/// One peer is enough for a removal that group 0 has committed, because it is final. A recovery is
/// decided by a minority, and wrongly if the other nodes still work. So its notice counts only if
/// group 0 has no leader for a while (ADR 36).
final class RemovalNotices {
    /// Time for the nodes of a majority to start, and to elect a leader.
    private static final long GRACE_NANOS = 15_000_000_000L;

    private final Turn turn;
    private NodeInput.@Nullable TurnedAway pending;
    private long deadlineNanos;
    private boolean hasSeenMajority;
    private boolean isDismissed;

    RemovalNotices(Turn turn) {
        this.turn = turn;
    }

    void received(NodeInput.TurnedAway notice) {
        if (!Identities.isOfRecovery(notice.why())) {
            dismiss(notice);
        } else if (pending == null && !hasSeenMajority) {
            pending = notice;
            deadlineNanos = turn.now().nanos() + GRACE_NANOS;
        }
    }

    /// Whether [#check] has something to decide.
    boolean isPending() {
        return pending != null;
    }

    /// Valid while a notice is pending.
    long deadlineNanos() {
        return deadlineNanos;
    }

    /// @param hasLeader whether this node has a leader of group 0
    void check(boolean hasLeader) {
        if (pending != null && hasLeader) {
            hasSeenMajority = true;
            pending = null;
        } else if (pending != null && turn.now().nanos() - deadlineNanos >= 0) {
            dismiss(pending);
            pending = null;
        }
    }

    private void dismiss(NodeInput.TurnedAway notice) {
        if (!isDismissed) {
            isDismissed = true;
            turn.trace(new Trace.NodeTurnedAway(notice.by(), notice.why()));
            turn.emit(new NodeEffect.Dismissed(notice.by() + " reports: " + notice.why()));
        }
    }
}
