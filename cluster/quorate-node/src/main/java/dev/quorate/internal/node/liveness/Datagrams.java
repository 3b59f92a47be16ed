package dev.quorate.internal.node.liveness;

import dev.quorate.types.NodeId;
import java.nio.ByteBuffer;

/// Sends datagrams to other nodes. They may be lost, repeated and reordered, but outsiders can
/// neither read nor forge them.
@FunctionalInterface
public interface Datagrams {
    /// Sends one datagram, from the buffer's position to its limit. It is lost if there is no link
    /// to the receiver. Never blocks.
    void send(NodeId to, ByteBuffer datagram);
}
