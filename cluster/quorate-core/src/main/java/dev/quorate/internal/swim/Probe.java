package dev.quorate.internal.swim;

import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.List;

/// One probe of one member: ping, ping again, ask other members as well, ping once more, give up. A
/// few lost packets do not cause a suspicion.
final class Probe {
    /// The next step.
    enum Step {
        PING_AGAIN,
        ASK_OTHERS,
        PING_LAST,
        GIVE_UP,
    }

    private final long sequence;
    private final NodeId target;
    private final long pingTimeoutNanos;
    private final long roundNanos;
    private final List<NodeId> helpers = new ArrayList<>();
    private final List<NodeId> nacked = new ArrayList<>();
    private long startNanos;
    private Step next = Step.PING_AGAIN;

    Probe(long sequence, NodeId target, long startNanos, long pingTimeoutNanos, long roundNanos) {
        this.sequence = sequence;
        this.target = target;
        this.startNanos = startNanos;
        this.pingTimeoutNanos = pingTimeoutNanos;
        this.roundNanos = roundNanos;
    }

    long dueNanos() {
        return startNanos
                + switch (next) {
                    case PING_AGAIN -> pingTimeoutNanos / 2;
                    case ASK_OTHERS -> pingTimeoutNanos;
                    case PING_LAST -> pingTimeoutNanos + (roundNanos - pingTimeoutNanos) / 2;
                    case GIVE_UP -> roundNanos;
                };
    }

    /// Returns the due step and advances to the next one.
    Step advance() {
        Step due = next;
        next =
                switch (due) {
                    case PING_AGAIN -> Step.ASK_OTHERS;
                    case ASK_OTHERS -> Step.PING_LAST;
                    case PING_LAST, GIVE_UP -> Step.GIVE_UP;
                };
        return due;
    }

    void ask(NodeId helper) {
        helpers.add(helper);
    }

    /// Records that a helper got no answer either.
    void nack(NodeId helper) {
        if (helpers.contains(helper) && !nacked.contains(helper)) {
            nacked.add(helper);
        }
    }

    /// By how much the failure counts against this node's own health: the number of helpers that
    /// did not even send a nack (Lifeguard, LHA-Probe); 1 without helpers.
    int localFaults() {
        return helpers.isEmpty() ? 1 : helpers.size() - nacked.size();
    }

    /// Whether an answer from this node is accepted: from the target, or passed on by a helper.
    boolean accepts(NodeId from) {
        return target.equals(from) || helpers.contains(from);
    }

    /// Whether an answer gives a valid round-trip time: only that to the first ping does (Karn).
    boolean measures(NodeId from) {
        return next == Step.PING_AGAIN && target.equals(from);
    }

    void postpone(long nanos) {
        startNanos += nanos;
    }

    long sequence() {
        return sequence;
    }

    NodeId target() {
        return target;
    }

    long startNanos() {
        return startNanos;
    }
}
