package dev.quorate.internal.transport;

import dev.quorate.internal.transport.bulk.Bulk;
import dev.quorate.internal.transport.bulk.LinkProtocol;
import dev.quorate.internal.transport.link.Background;
import dev.quorate.internal.transport.link.Dialler;
import dev.quorate.internal.transport.link.EventLoops;
import dev.quorate.internal.transport.link.Hello;
import dev.quorate.internal.transport.link.LinkContext;
import dev.quorate.internal.transport.link.PeerLinks;
import dev.quorate.internal.transport.link.PeerListener;
import dev.quorate.internal.types.JournalPosition;
import dev.quorate.types.NodeId;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Links of a node over QUIC or TCP. Peers connect to one port; outgoing connections are dialled by
/// this node; bulk transfers use a separate port.
final class NodeLinks implements Links {
    private final LinkContext context;
    private final Bulk bulk;
    private final PeerListener server;
    private final PeerLinks links;
    private final @Nullable SharedLoop sharedLoop;
    private final AtomicBoolean closed = new AtomicBoolean();
    private final Runnable verifyAll = this::verifyAll;

    private NodeLinks(LinkContext context, LinkProtocol protocol) {
        this.context = context;
        LinksOptions options = context.options();
        EventLoops outgoing = loop(options.oneLoop() ? "quorate-loop-" : "quorate-dial-", options);
        this.sharedLoop = options.oneLoop() ? outgoing.loop() : null;
        Dialler dialler = protocol.dialler(context, outgoing);
        this.links = new PeerLinks(context, dialler);
        Bulk opened = null;
        try {
            opened =
                    new Bulk(
                            options.bulk(),
                            links::bulkAddress,
                            protocol.fetching(context),
                            (handler, service, streamsMax) ->
                                    protocol.listenForBulk(
                                            context,
                                            Background.loop(
                                                    "quorate-bulk-accept-" + options.self()),
                                            handler,
                                            service,
                                            streamsMax));
            this.bulk = opened;
            // must precede the listener, because every hello contains this port
            context.announceBulkPort(bulk.port());
            this.server =
                    protocol.listen(
                            context,
                            options.oneLoop() ? outgoing.share() : loop("quorate-accept-", options),
                            links);
        } catch (RuntimeException e) {
            dialler.close();
            if (opened != null) {
                opened.close();
            }
            throw e;
        }
    }

    /// Starts to listen. No peer is dialled before [#peers] is called.
    ///
    /// @throws IllegalArgumentException if the identity belongs to another node or cluster
    /// @throws java.io.UncheckedIOException if the address cannot be bound
    static NodeLinks start(
            LinkProtocol protocol, LinksOptions options, LiveIdentity identity, Listener listener) {
        options.requireFitting(identity.now());
        Hello hello = Hello.of(options);
        NodeLinks links =
                new NodeLinks(new LinkContext(options, hello, identity, listener), protocol);
        identity.onReplaced(links.verifyAll);
        return links;
    }

    private static EventLoops loop(String name, LinksOptions options) {
        return EventLoops.start(1, new DefaultThreadFactory(name + options.self(), true));
    }

    @Override
    public boolean send(NodeId to, int lane, ByteBuffer frames) {
        return links.send(to, lane, frames);
    }

    @Override
    public void peers(Map<NodeId, InetSocketAddress> addresses) {
        if (!closed.get()) {
            server.acceptor().peers(links.peers(addresses));
            bulk.peers(links.others(addresses));
        }
    }

    @Override
    public void journalReached(JournalPosition journal) {
        context.journalReached(journal);
    }

    @Override
    public boolean isLinked(NodeId peer) {
        return links.isLinked(peer);
    }

    @Override
    public List<LinkStats> stats() {
        return links.stats();
    }

    @Override
    public List<RelayStats> relays() {
        return links.relays();
    }

    @Override
    public BulkLinks bulk() {
        return bulk;
    }

    @Override
    public int bulkPort() {
        return bulk.port();
    }

    @Override
    public @Nullable SharedLoop sharedLoop() {
        return sharedLoop;
    }

    @Override
    public InetSocketAddress localAddress() {
        return server.address();
    }

    @Override
    public void close() {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        context.identity().forget(verifyAll);
        context.mute();
        links.close();
        bulk.close();
        server.close();
    }

    /// Certificate on the newest connection that a peer has dialled; null without one.
    CompletableFuture<@Nullable X509Certificate> certificateOf(NodeId peer) {
        return server.acceptor().certificateOf(peer);
    }

    /// The identity was replaced: replaces every connection without interruption.
    private void verifyAll() {
        if (!closed.get()) {
            links.verifyAgain();
            server.acceptor().verifyAgain();
            bulk.verifyAgain();
        }
    }
}
