package dev.quorate.internal.core;

import dev.quorate.internal.core.Request.Stage;
import dev.quorate.internal.raft.Raft;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.types.NodeId;

/// Extends the deadline of a write whose entry is committed, and only waits for a busy state
/// machine. Its outcome is already decided, so a timeout would needlessly report it as unknown.
///
/// The extension works like a lease: the node that has proposed the entry renews it every two
/// seconds, and sends each renewal to the node that has forwarded the write. So an outage still
/// ends the write within seconds (ADR 54).
final class CommittedWrites {
    /// A renewal is sent this long before the deadline, so that it arrives in time.
    private static final long MARGIN_NANOS = 1_000_000_000;

    private static final long RENEWAL_NANOS = 2_000_000_000;
    private static final long EXTENDED_NANOS_MAX = 60_000_000_000L;

    private final Turn turn;
    private final GroupDirectory directory;

    CommittedWrites(Turn turn, GroupDirectory directory) {
        this.turn = turn;
        this.directory = directory;
    }

    /// Renews the deadline of a request if it is near, and this node is going to apply its entry.
    void renewIfDue(Request request) {
        long now = turn.now().nanos();
        // with a short deadline, at least half of it must have passed
        long marginNanos = Math.min(MARGIN_NANOS, now - request.parkedSinceNanos());
        boolean isDue =
                request.stage() == Stage.PROPOSED && request.deadlineNanos() - now <= marginNanos;
        if (isDue && waitsOnlyForMachine(request) && extend(request)) {
            NodeId origin = request.origin();
            if (origin != null) {
                turn.emit(new NodeEffect.Send(origin, new PeerMessage.Pending(request.clientId())));
            }
        }
    }

    /// The node to which a request was forwarded has renewed its deadline.
    void renewed(NodeId from, Request request) {
        if (request.stage() == Stage.FORWARDED && from.equals(request.forwardedTo())) {
            extend(request);
        }
    }

    /// An entry that is not on this node's disk yet may wait for a disk that hangs.
    private boolean waitsOnlyForMachine(Request request) {
        GroupReplica group = directory.hosted(request.group());
        if (group == null || group.applyStopped() != null) {
            return false;
        }
        Raft raft = group.raft();
        return request.position().index() <= Math.min(raft.commitIndex(), raft.durableIndex());
    }

    private static boolean extend(Request request) {
        boolean mayExtend = request.awaitsResult() && request.extendedNanos() < EXTENDED_NANOS_MAX;
        if (mayExtend) {
            request.extend(RENEWAL_NANOS);
        }
        return mayExtend;
    }
}
