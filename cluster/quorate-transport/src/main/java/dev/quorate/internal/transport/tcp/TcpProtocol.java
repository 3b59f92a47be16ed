package dev.quorate.internal.transport.tcp;

import dev.quorate.internal.transport.bulk.BulkService;
import dev.quorate.internal.transport.bulk.FetchConnections;
import dev.quorate.internal.transport.bulk.LinkProtocol;
import dev.quorate.internal.transport.link.Acceptor;
import dev.quorate.internal.transport.link.Dialler;
import dev.quorate.internal.transport.link.EventLoops;
import dev.quorate.internal.transport.link.LinkContext;
import dev.quorate.internal.transport.link.PeerListener;

/// TCP with mutual TLS 1.3, for networks that block UDP.
///
/// Hello, frames and certificate checks are the same as in
/// [dev.quorate.internal.transport.quic.QuicProtocol]. All lanes share one connection per ordered
/// pair of nodes, so a lost packet delays all of them, and urgent frames can overtake others only
/// in this node's queue. All nodes of a cluster must use the same protocol.
public final class TcpProtocol implements LinkProtocol {
    @Override
    public Dialler dialler(LinkContext context, EventLoops loops) {
        return new TcpDialler(context.options(), loops);
    }

    @Override
    public FetchConnections fetching(LinkContext context) {
        return new TcpFetchConnections(context);
    }

    @Override
    public PeerListener listen(LinkContext context, EventLoops loops, Acceptor.Handler handler) {
        return new TcpServer(context, context.options().bind(), loops, handler, 1, null);
    }

    @Override
    public PeerListener listenForBulk(
            LinkContext context,
            EventLoops loops,
            Acceptor.Handler handler,
            BulkService service,
            int streamsMax) {
        return new TcpServer(
                context, context.options().bulkBind(), loops, handler, streamsMax, service);
    }
}
