package dev.quorate.internal.transport.bulk;

import dev.quorate.internal.transport.link.Acceptor;
import dev.quorate.internal.transport.link.Dialler;
import dev.quorate.internal.transport.link.EventLoops;
import dev.quorate.internal.transport.link.LinkContext;
import dev.quorate.internal.transport.link.PeerListener;

/// Network protocol of links: the differences between QUIC and TCP. Each part of a protocol ends
/// its event loops when it is closed, and when it cannot be created.
public interface LinkProtocol {
    /// Creates the dialler for links.
    Dialler dialler(LinkContext context, EventLoops loops);

    /// Creates the connections for fetching bulk transfers.
    FetchConnections fetching(LinkContext context);

    /// Listens for peers.
    ///
    /// @throws java.io.UncheckedIOException if the address cannot be bound
    PeerListener listen(LinkContext context, EventLoops loops, Acceptor.Handler handler);

    /// Listens for peers that fetch bulk transfers, on a separate port and event loop.
    ///
    /// @param streamsMax streams or connections for transfers that a peer may open
    /// @throws java.io.UncheckedIOException if the address cannot be bound
    PeerListener listenForBulk(
            LinkContext context,
            EventLoops loops,
            Acceptor.Handler handler,
            BulkService service,
            int streamsMax);
}
