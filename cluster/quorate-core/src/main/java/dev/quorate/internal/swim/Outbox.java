package dev.quorate.internal.swim;

import dev.quorate.internal.swim.SwimEffect.Send;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.List;

/// Builds datagrams within the size limit and fills the remaining space with updates (SWIM
/// piggybacks them on the failure detector's own packets). A suspicion against the receiver comes
/// first (Lifeguard, buddy system), so that it can refute it in its answer.
final class Outbox {
    private final SwimConfig config;
    private final LocalMember self;
    private final MemberTable table;
    private final MemberUpdates updates;
    private long sent;

    Outbox(SwimConfig config, LocalMember self, MemberTable table, MemberUpdates updates) {
        this.config = config;
        this.self = self;
        this.table = table;
        this.updates = updates;
    }

    void send(NodeId to, SwimMessage message, SwimEffects out) {
        MemberRecord receiver = table.get(to);
        int room = room(message);
        List<MemberUpdate> chosen = new ArrayList<>();
        if (receiver == null) {
            room = 0;
        } else if (mustNotify(receiver) && room > 0) {
            chosen.add(receiver.asUpdate());
            room--;
        }
        NodeId except = chosen.isEmpty() ? null : to;
        chosen.addAll(updates.take(room, sendsMax(), except));
        emit(to, message, chosen, out);
    }

    /// Sends a message without updates, for nodes that are not members.
    void sendBare(NodeId to, SwimMessage message, SwimEffects out) {
        emit(to, message, List.of(), out);
    }

    /// Number of updates that fit besides the message.
    int room(SwimMessage message) {
        int free = config.limits().packetBytes() - SwimPacket.HEADER_BYTES - message.bytes();
        return Math.max(0, free / MemberUpdate.BYTES);
    }

    /// Whether the receiver must be notified of its own state: a dead member always, since it could
    /// not return otherwise; a suspect by the buddy system.
    private boolean mustNotify(MemberRecord receiver) {
        return receiver.state() == Liveness.DEAD
                || (receiver.state() == Liveness.SUSPECT && config.isLifeguard());
    }

    /// Number of times that an update is sent: λ log n, with the logarithm to base 2, rounded up.
    private int sendsMax() {
        int log = 32 - Integer.numberOfLeadingZeros(table.size());
        return config.limits().retransmit() * log;
    }

    private void emit(NodeId to, SwimMessage message, List<MemberUpdate> updates, SwimEffects out) {
        sent++;
        out.emit(
                new Send(
                        new SwimPacket(
                                self.cluster(),
                                self.id(),
                                to,
                                self.incarnation(),
                                message,
                                updates)));
    }

    long sent() {
        return sent;
    }
}
