package dev.quorate.internal.transport.bulk;

import dev.quorate.types.NodeId;
import io.netty.channel.EventLoop;
import java.net.InetSocketAddress;
import java.util.Set;

/// Connections on which transfers are fetched. All methods except [#loop] and [#end] run on the
/// event loop.
public interface FetchConnections {
    /// The loop on which streams are opened. From any thread.
    EventLoop loop();

    /// Opens a stream to a peer for a transfer, or fails it.
    void begin(NodeId peer, InetSocketAddress address, BulkFetch fetch);

    /// Ends transfers from removed peers, and checks all certificates against the pins again.
    void peers(Set<NodeId> peers);

    /// Checks all certificates against the current pins and roots.
    void verifyAgain();

    /// Ends all transfers.
    void closeAll(String cause);

    /// Ends the loop. From any thread; blocks for a few seconds at most.
    void end();
}
