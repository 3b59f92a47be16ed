package dev.quorate.internal.transport.quic;

import dev.quorate.internal.transport.Links;
import dev.quorate.internal.transport.bulk.BulkService;
import dev.quorate.internal.transport.bulk.FetchConnections;
import dev.quorate.internal.transport.bulk.LinkProtocol;
import dev.quorate.internal.transport.link.Acceptor;
import dev.quorate.internal.transport.link.Dialler;
import dev.quorate.internal.transport.link.EventLoops;
import dev.quorate.internal.transport.link.LinkContext;
import dev.quorate.internal.transport.link.PeerListener;
import io.netty.handler.codec.quic.Quic;
import java.net.InetSocketAddress;

/// QUIC (RFC 9000) with mutual TLS 1.3.
///
/// There are two UDP sockets: one for accepted and one for dialled connections. For each ordered
/// pair of nodes there is one connection, dialled by the sender, with one permanent stream per
/// lane; a stream per message would take several times the processor time. Bulk transfers use two
/// further sockets and loops, and one stream per transfer.
public final class QuicProtocol implements LinkProtocol {
    /// @throws IllegalStateException if QUIC is not available on this machine; the message gives
    ///   the reason
    public QuicProtocol() {
        try {
            Quic.ensureAvailability();
        } catch (UnsatisfiedLinkError e) {
            throw new IllegalStateException(
                    "QUIC is not available: the native library for this system and processor is"
                        + " missing from the class path, or the JVM lacks --enable-native-access."
                        + " There is none for musl, and only for x86-64 and ARM64: on other systems"
                        + " set links.transport=tcp and enrol.listen, on all nodes. On the module"
                        + " path, add --add-modules ALL-MODULE-PATH ("
                            + e.getMessage()
                            + ")",
                    e);
        }
    }

    @Override
    public Dialler dialler(LinkContext context, EventLoops loops) {
        return new QuicDialler(context.options(), loops, Links.LANES);
    }

    @Override
    public FetchConnections fetching(LinkContext context) {
        return new QuicFetchConnections(context);
    }

    @Override
    public PeerListener listen(LinkContext context, EventLoops loops, Acceptor.Handler handler) {
        return new QuicServer(
                context,
                new QuicServer.Purpose(context.options().bind(), loops, Links.LANES, Links.LANES),
                handler,
                null);
    }

    @Override
    public PeerListener listenForBulk(
            LinkContext context,
            EventLoops loops,
            Acceptor.Handler handler,
            BulkService service,
            int streamsMax) {
        InetSocketAddress bind = context.options().bulkBind();
        return new QuicServer(
                context, new QuicServer.Purpose(bind, loops, 1, 1 + streamsMax), handler, service);
    }
}
