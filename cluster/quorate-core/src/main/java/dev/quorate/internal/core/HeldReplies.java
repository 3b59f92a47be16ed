package dev.quorate.internal.core;

import dev.quorate.api.Outcome;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// Replies to forwarded requests that wait for a route to the requesting node.
///
/// Each direction between two nodes has its own connection, so a request can arrive before its
/// reply can leave, for example just after the requester's restart. The requester sees no broken
/// link then, and would wait until its deadline if the reply were dropped.
final class HeldReplies {
    /// Beyond these limits a reply is dropped.
    static final int REPLIES_MAX = 4_096;

    static final long BYTES_MAX = 8 << 20;

    private record Held(NodeId to, PeerMessage.Answer reply, long deadlineNanos) {
        long bytes() {
            return reply.outcome() instanceof Outcome.Applied applied
                    ? applied.result().length()
                    : 0;
        }
    }

    private final List<Held> held = new ArrayList<>();
    private long bytes;

    /// Keeps a reply until the deadline of its request, if there is room.
    void add(NodeId to, PeerMessage.Answer reply, long deadlineNanos) {
        Held next = new Held(to, reply, deadlineNanos);
        if (held.size() < REPLIES_MAX && bytes + next.bytes() <= BYTES_MAX) {
            held.add(next);
            bytes += next.bytes();
        }
    }

    /// Removes and returns the replies for a node, in their order.
    List<PeerMessage.Answer> take(NodeId to) {
        return remove(one -> one.to().equals(to)).stream().map(Held::reply).toList();
    }

    /// Drops the replies whose requests have timed out.
    void expire(long nowNanos) {
        if (!held.isEmpty()) {
            remove(one -> nowNanos - one.deadlineNanos() >= 0);
        }
    }

    private List<Held> remove(Predicate<Held> which) {
        List<Held> removed = held.stream().filter(which).toList();
        held.removeIf(which);
        removed.forEach(one -> bytes -= one.bytes());
        return removed;
    }
}
