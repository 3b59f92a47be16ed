package dev.quorate.internal.transport.link;

import dev.quorate.internal.transport.failure.RefusalCode;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import java.nio.ByteBuffer;

/// Carrier of a connection that this node dialled: QUIC or TCP. All methods run on the dialling
/// event loop.
///
/// The carrier reports its events to its [DialedConnection].
public interface Carrier {
    /// Opens lane 0 and sends this node's hello.
    void greet(ByteBuffer hello);

    /// Opens the other lanes, and reports when they are open.
    void openLanes();

    /// Sends bytes on a lane; the future completes when the carrier has taken them.
    ChannelFuture write(int lane, ByteBuf bytes);

    /// Whether more data would be sent immediately instead of being buffered.
    boolean writable();

    /// Closes the connection and sends the reason to the peer. Harmless when repeated.
    void close(RefusalCode code, String sentence);

    /// Whether the peer can discard the connection without this side's learning of it in time.
    default boolean mayEndUnnoticed() {
        return false;
    }
}
