package dev.quorate.internal.transport.link;

import dev.quorate.internal.transport.failure.RefusalCode;
import dev.quorate.internal.transport.failure.Refused;
import dev.quorate.types.NodeId;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;

/// Carrier of a connection that a peer dialled, used by its [AcceptedConnection]. All methods run
/// on the accepting event loop.
public interface AcceptedCarrier {
    /// The TLS engine, with the peer's certificate.
    SSLEngine engine();

    /// The peer's address.
    SocketAddress remote();

    /// Sends a frame on lane 0.
    void reply(ByteBuffer frame);

    /// Passes on a frame that arrived after hello; valid only during the call.
    ///
    /// @throws Refused if the peer may not send frames here
    void received(NodeId from, ByteBuffer frame) throws Refused;

    /// Closes the connection and sends the reason to the peer.
    ///
    /// @param certified whether the handshake has finished, so that the peer can read the reason
    void close(boolean certified, RefusalCode code, String sentence);
}
