package dev.quorate.internal.swim;

import dev.quorate.types.ClusterId;
import dev.quorate.types.NodeId;
import java.util.List;

/// One datagram.
///
/// @param cluster the sender's cluster; packets of another one are ignored
/// @param from the sender; the receiver verifies it against the channel
/// @param to the intended receiver: another node may have taken over its address
/// @param incarnation the sender's own; every packet proves that the sender is alive
/// @param updates piggybacked updates, most urgent first
public record SwimPacket(
        ClusterId cluster,
        NodeId from,
        NodeId to,
        Incarnation incarnation,
        SwimMessage message,
        List<MemberUpdate> updates) {
    /// Length of everything except message and updates, in bytes.
    public static final int HEADER_BYTES = 4 + 16 + 8 + 8 + 12 + 2;

    public SwimPacket {
        updates = List.copyOf(updates);
    }

    /// Length on the wire, in bytes.
    public int bytes() {
        return HEADER_BYTES + message.bytes() + MemberUpdate.BYTES * updates.size();
    }
}
