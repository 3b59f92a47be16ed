package dev.quorate.internal.transport.link;

import dev.quorate.internal.relay.RouteProbe;
import dev.quorate.internal.relay.Router;
import dev.quorate.internal.transport.Links;
import dev.quorate.internal.transport.RelayStats;
import dev.quorate.internal.transport.failure.RefusalCode;
import dev.quorate.internal.transport.failure.Refused;
import dev.quorate.internal.transport.link.RelayFrames.RelayEnvelope;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a node's [Router] on its links, and sends, forwards and receives relayed frames.
///
/// Thread-safe. The event loops call the router under this object's lock; senders take no lock.
final class LinkRoutes {
    private static final Logger LOG = LoggerFactory.getLogger(Links.class);

    private final LinkContext context;
    private final NodeId self;
    private final Map<NodeId, DialedLink> links;
    private final BiConsumer<NodeId, ByteBuffer> receiver;
    private final Router router;
    private final Map<NodeId, Hop> hops = new ConcurrentHashMap<>();

    /// The peers whose hello has arrived in a probe.
    private final Set<NodeId> probed = ConcurrentHashMap.newKeySet();

    /// @param sinceNanos since when the peer has been reached directly, or through relays
    private record Hop(NodeId node, long sinceNanos) {}

    /// @param links the direct links; the caller adds and removes them
    /// @param receiver takes relayed frames for this node, with their origin
    LinkRoutes(
            LinkContext context,
            Map<NodeId, DialedLink> links,
            BiConsumer<NodeId, ByteBuffer> receiver) {
        this.context = context;
        this.links = links;
        this.receiver = receiver;
        self = context.options().self();
        router = new Router(self, context.options().bootEpoch(), new RouterPort());
    }

    /// Queues frames on the link of the peer or of its relay.
    boolean send(NodeId to, int lane, ByteBuffer frames, int count) {
        DialedLink link = links.get(to);
        if (link == null) {
            return false;
        }
        Hop hop = hops.get(to);
        if (hop == null || hop.node().equals(to)) {
            return link.send(lane, frames, count);
        }
        DialedLink relay = links.get(hop.node());
        RelayEnvelope envelope = new RelayEnvelope(lane, self, to, context.options().bootEpoch());
        boolean isQueued = relay != null && relay.sendShared(lane, envelope.around(frames, count));
        link.countRelayed(count, isQueued);
        return isQueued;
    }

    /// See [Links#isLinked].
    boolean isLinked(NodeId peer) {
        Hop hop = hops.get(peer);
        if (hop != null && !hop.node().equals(peer)) {
            return probed.contains(peer);
        }
        DialedLink link = links.get(peer);
        return link != null && link.isUp();
    }

    /// The relay through which a peer is reached; null if none is used.
    RelayStats.@Nullable Detour detour(NodeId peer) {
        Hop hop = hops.get(peer);
        return hop == null || hop.node().equals(peer)
                ? null
                : new RelayStats.Detour(
                        hop.node(), (System.nanoTime() - hop.sinceNanos()) / 1_000_000);
    }

    synchronized void add(NodeId peer) {
        router.add(System.nanoTime(), peer);
    }

    synchronized void remove(NodeId peer, String cause) {
        router.remove(System.nanoTime(), peer, cause);
        probed.remove(peer);
    }

    synchronized void linkUp(NodeId peer) {
        router.linkUp(System.nanoTime(), peer);
    }

    synchronized void linkDown(NodeId peer, String cause) {
        router.linkDown(System.nanoTime(), peer, cause);
    }

    synchronized void pinged(NodeId peer) {
        router.pinged(System.nanoTime(), peer);
    }

    synchronized void echoed(NodeId peer) {
        router.echoed(System.nanoTime(), peer);
    }

    synchronized void tick() {
        router.tick(System.nanoTime());
    }

    synchronized void probeReceived(NodeId from, RouteProbe probe) {
        router.received(System.nanoTime(), from, probe);
    }

    /// Delivers or forwards a frame that has arrived with an envelope.
    void relayedReceived(NodeId from, ByteBuffer joined) throws Refused {
        RelayEnvelope envelope = RelayFrames.open(joined);
        if (!envelope.target().equals(self)) {
            forward(from, envelope, envelope.around(joined, 1));
        } else if (accepts(envelope)) {
            receiver.accept(
                    envelope.origin(),
                    joined.position(joined.position() + Integer.BYTES)
                            .slice()
                            .order(joined.order()));
        }
    }

    private synchronized boolean accepts(RelayEnvelope envelope) {
        return router.accepts(envelope.origin(), envelope.bootEpoch())
                && isPinned(envelope.origin());
    }

    /// The relay may not know yet that the node was revoked.
    private boolean isPinned(NodeId node) {
        return context.options().pins().pinOf(node) != null;
    }

    private synchronized void forward(NodeId from, RelayEnvelope envelope, ByteBuffer frames) {
        DialedLink link = links.get(envelope.target());
        if (link == null
                || !router.forwards(from, envelope.origin(), envelope.target())
                || !link.forward(envelope.lane(), frames)) {
            router.dropped(envelope.target());
        }
    }

    /// Makes the checks of a link's hello, except for the certificate, which the relay has checked.
    private void check(RouteProbe probe) throws Refused {
        ByteBuffer in = probe.hello().asBuffer().slice();
        if (in.remaining() < JournalFrame.BYTES) {
            throw new Refused(RefusalCode.PROTOCOL_ERROR, "the hello cannot be read");
        }
        Hello theirs =
                Hello.decode(in.slice(JournalFrame.BYTES, in.remaining() - JournalFrame.BYTES));
        context.hello().accept(theirs, probe.origin());
        context.checkBuild(theirs);
        context.checkBoot(theirs);
        context.boots()
                .reached(
                        probe.origin(),
                        theirs.nonce(),
                        JournalFrame.decode(in.slice(0, JournalFrame.BYTES)));
        probed.add(probe.origin());
    }

    private final class RouterPort implements Router.Port {
        @Override
        public void send(NodeId hop, RouteProbe probe) {
            DialedLink link = links.get(hop);
            if (link != null) {
                var _ = link.sendShared(0, RelayFrames.of(probe));
            }
        }

        @Override
        public void closeLink(NodeId peer, String cause) {
            DialedLink link = links.get(peer);
            if (link != null) {
                link.reconnect(cause);
            }
        }

        @Override
        public void route(NodeId peer, @Nullable NodeId hop) {
            Hop old = hops.get(peer);
            if (hop == null) {
                hops.remove(peer);
            } else if (old == null || !old.node().equals(hop)) {
                boolean wasRelayed = old != null && !old.node().equals(peer);
                hops.put(
                        peer,
                        new Hop(
                                hop,
                                old != null && wasRelayed && !hop.equals(peer)
                                        ? old.sinceNanos()
                                        : System.nanoTime()));
                if (!hop.equals(peer)) {
                    LOG.info(
                            "Traffic to {} is relayed through {}: the link does not answer. Check"
                                    + " the network between the link addresses",
                            peer,
                            hop);
                } else if (wasRelayed) {
                    LOG.info("Traffic to {} uses the link again", peer);
                }
            }
        }

        @Override
        public void up(NodeId peer) {
            context.linkUp(peer);
        }

        @Override
        public void down(NodeId peer, String cause) {
            context.linkDown(peer, cause);
        }

        @Override
        public Bytes hello() {
            ByteBuffer journal = JournalFrame.of(context.journal()).position(Integer.BYTES);
            ByteBuffer hello = context.hello().frame().position(Integer.BYTES);
            return Bytes.wrap(
                    ByteBuffer.allocate(journal.remaining() + hello.remaining())
                            .put(journal)
                            .put(hello)
                            .array());
        }

        @Override
        public boolean admits(RouteProbe probe) {
            DialedLink link = links.get(probe.origin());
            if (link == null || !isPinned(probe.origin())) {
                return false;
            }
            try {
                check(probe);
                return true;
            } catch (Refused refused) {
                context.report(
                        link.knownAddress(),
                        probe.origin().toString(),
                        refused.code(),
                        refused.sentence());
                return false;
            }
        }
    }
}
