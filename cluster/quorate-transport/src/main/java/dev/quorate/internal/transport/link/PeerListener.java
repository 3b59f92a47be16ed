package dev.quorate.internal.transport.link;

import java.net.InetSocketAddress;

/// Listener for connections of peers.
public interface PeerListener {
    /// Holds the accepted connections.
    Acceptor acceptor();

    /// The address on which it listens.
    InetSocketAddress address();

    /// Closes all accepted connections and releases the port; blocks for a few seconds at most.
    void close();
}
