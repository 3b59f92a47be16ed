package dev.quorate.internal.swim;

import dev.quorate.internal.swim.SwimMessage.Ack;
import dev.quorate.internal.swim.SwimMessage.Nack;
import dev.quorate.internal.swim.SwimMessage.Ping;
import dev.quorate.internal.types.Moment;
import dev.quorate.types.NodeId;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/// Probes on behalf of other nodes. Their number is limited: a request above the limit is ignored,
/// and the requester counts the missing nack against its own health.
final class Relays {
    private static final class Relay {
        private final NodeId requester;
        private final long requestSequence;
        private final NodeId target;
        private final long startNanos;
        private int step;

        Relay(NodeId requester, long requestSequence, NodeId target, long startNanos) {
            this.requester = requester;
            this.requestSequence = requestSequence;
            this.target = target;
            this.startNanos = startNanos;
        }
    }

    private final SwimConfig config;
    private final Outbox outbox;
    private final Map<Long, Relay> bySequence = new LinkedHashMap<>();

    Relays(SwimConfig config, Outbox outbox) {
        this.config = config;
        this.outbox = outbox;
    }

    void start(
            Moment now,
            long sequence,
            NodeId requester,
            long requestSequence,
            NodeId target,
            SwimEffects out) {
        if (bySequence.size() < config.limits().relaysMax()) {
            bySequence.put(sequence, new Relay(requester, requestSequence, target, now.nanos()));
            outbox.send(target, new Ping(sequence), out);
        }
    }

    /// Passes an answer on if it belongs to a ping on behalf of another node.
    void acknowledged(long sequence, NodeId from, SwimEffects out) {
        Relay relay = bySequence.get(sequence);
        if (relay != null && relay.target.equals(from)) {
            bySequence.remove(sequence);
            outbox.send(relay.requester, new Ack(relay.requestSequence), out);
        }
    }

    void wakeup(Moment now, SwimEffects out) {
        Iterator<Map.Entry<Long, Relay>> all = bySequence.entrySet().iterator();
        while (all.hasNext()) {
            Map.Entry<Long, Relay> each = all.next();
            Relay relay = each.getValue();
            if (now.nanos() - dueNanos(relay) < 0) {
                continue;
            }
            switch (relay.step++) {
                case 0 -> outbox.send(relay.target, new Ping(each.getKey()), out);
                case 1 -> nack(relay, out);
                default -> all.remove();
            }
        }
    }

    private void nack(Relay relay, SwimEffects out) {
        if (config.isLifeguard()) {
            outbox.send(relay.requester, new Nack(relay.requestSequence), out);
        }
    }

    /// Pings again at 40 % of the ping timeout, sends a nack at 80 % (Lifeguard's share), and drops
    /// the request when the requester has given up.
    private long dueNanos(Relay relay) {
        long pingNanos = config.timing().pingTimeout().toNanos();
        return relay.startNanos
                + switch (relay.step) {
                    case 0 -> pingNanos * 2 / 5;
                    case 1 -> pingNanos * 4 / 5;
                    default -> config.timing().probeInterval().toNanos();
                };
    }

    void forget(NodeId member) {
        bySequence
                .values()
                .removeIf(relay -> relay.target.equals(member) || relay.requester.equals(member));
    }

    /// Drops all requests after this process was paused: their requesters have given up.
    void clear() {
        bySequence.clear();
    }

    long deadlineNanos(long otherwise) {
        long earliest = otherwise;
        for (Relay relay : bySequence.values()) {
            if (dueNanos(relay) - earliest < 0) {
                earliest = dueNanos(relay);
            }
        }
        return earliest;
    }
}
