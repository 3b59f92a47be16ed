package dev.quorate.internal.transport.link;

import io.netty.channel.EventLoop;

/// Dials peers. All connections belong to one event loop.
public interface Dialler {
    /// The event loop of all connections.
    EventLoop loop();

    /// Starts to dial a peer. Success and failure are reported to `connection`.
    Carrier dial(DialedConnection connection);

    /// Closes all connections and ends the loop. From any thread; blocks for a few seconds at most.
    void close();
}
