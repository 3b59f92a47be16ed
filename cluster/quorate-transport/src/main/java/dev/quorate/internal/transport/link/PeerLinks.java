package dev.quorate.internal.transport.link;

import dev.quorate.internal.relay.Router;
import dev.quorate.internal.transport.LinkStats;
import dev.quorate.internal.transport.Links;
import dev.quorate.internal.transport.RelayStats;
import dev.quorate.internal.transport.failure.Refused;
import dev.quorate.types.NodeId;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Links to all peers over QUIC or TCP: one [DialedLink] and one set of counters per peer.
/// Thread-safe.
public final class PeerLinks implements Acceptor.Handler {
    private final LinkContext context;
    private final Dialler dialler;
    private final LinkRoutes routes;
    private final ConcurrentHashMap<NodeId, DialedLink> links = new ConcurrentHashMap<>();
    private final ConcurrentHashMap<NodeId, ReceivedCounters> inbound = new ConcurrentHashMap<>();
    private final AtomicBoolean closed = new AtomicBoolean();

    /// @param dialler closed together with this
    public PeerLinks(LinkContext context, Dialler dialler) {
        this.context = context;
        this.dialler = dialler;
        routes = new LinkRoutes(context, links, this::deliver);
        var _ =
                dialler.loop()
                        .scheduleWithFixedDelay(
                                routes::tick,
                                Router.TICK_NANOS,
                                Router.TICK_NANOS,
                                TimeUnit.NANOSECONDS);
    }

    /// See [Links#send].
    public boolean send(NodeId to, int lane, ByteBuffer frames) {
        if (lane < 0 || lane >= Links.LANES) {
            throw new IllegalArgumentException("unknown lane " + lane);
        }
        return routes.send(to, lane, frames, SendQueue.requireFrames(frames));
    }

    /// See [Links#peers].
    ///
    /// @return the peers, without this node
    public Set<NodeId> peers(Map<NodeId, InetSocketAddress> addresses) {
        Map<NodeId, InetSocketAddress> others = new TreeMap<>(addresses);
        others.remove(context.options().self());
        dialler.loop().execute(() -> dial(others));
        return others(addresses);
    }

    /// Checks all peers' certificates against the current pins and roots.
    public void verifyAgain() {
        dialler.loop().execute(() -> links.values().forEach(DialedLink::verifyAgain));
    }

    /// The nodes without this one.
    public Set<NodeId> others(Map<NodeId, InetSocketAddress> addresses) {
        Set<NodeId> others = new TreeSet<>(addresses.keySet());
        others.remove(context.options().self());
        return others;
    }

    /// See [Links#isLinked].
    public boolean isLinked(NodeId peer) {
        return routes.isLinked(peer);
    }

    /// Address on which a peer serves bulk transfers, or null if unknown.
    public @Nullable InetSocketAddress bulkAddress(NodeId peer) {
        DialedLink link = links.get(peer);
        return link == null ? null : link.bulkAddress();
    }

    /// See [Links#relays].
    public List<RelayStats> relays() {
        return new TreeMap<>(links).values().stream().map(DialedLink::relayStats).toList();
    }

    /// See [Links#stats].
    public List<LinkStats> stats() {
        List<LinkStats> stats = new ArrayList<>();
        new TreeMap<>(links)
                .forEach((peer, link) -> {
                    RelayStats.Detour detour = routes.detour(peer);
                    DialedLink carrier =
                            detour == null ? link : links.getOrDefault(detour.relay(), link);
                    stats.add(link.stats(inboundOf(peer), carrier.laneBytes()));
                });
        return stats;
    }

    /// Closes all links and the dialler.
    public void close() {
        closed.set(true);
        dialler.loop()
                .execute(() -> {
                    for (DialedLink link : links.values()) {
                        link.close("this node is shutting down");
                    }
                    links.clear();
                });
        dialler.close();
    }

    /// A peer's hello was accepted. On the accepting event loop.
    @Override
    public void peerConnected(Hello hello, SocketAddress from) {
        DialedLink link = links.get(hello.node());
        if (link != null) {
            dialler.loop().execute(() -> link.peerConnected(hello, from));
        }
    }

    /// A frame arrived. On the accepting event loop.
    @Override
    public void received(NodeId from, ByteBuffer frame) throws Refused {
        if (RelayFrames.isRelayed(frame)) {
            routes.relayedReceived(from, frame);
        } else if (RelayFrames.isProbe(frame)) {
            routes.probeReceived(from, RelayFrames.probe(frame));
        } else {
            deliver(from, frame);
        }
    }

    private void deliver(NodeId from, ByteBuffer frame) {
        inboundOf(from).count(frame.remaining());
        context.received(from, frame);
    }

    /// Closes links to removed peers, and creates or updates all others. On the dialling event
    /// loop.
    private void dial(Map<NodeId, InetSocketAddress> addresses) {
        if (closed.get()) {
            return;
        }
        for (NodeId known : new TreeSet<>(links.keySet())) {
            DialedLink link = links.get(known);
            if (link != null && !addresses.containsKey(known)) {
                links.remove(known);
                inbound.remove(known);
                String cause = known + " is not a peer of this node";
                link.close(cause);
                routes.remove(known, cause);
            }
        }
        addresses.forEach((peer, address) -> {
            DialedLink link = links.get(peer);
            if (link == null) {
                DialedLink added =
                        new DialedLink(
                                context, dialler, routes, breaker(), peer, address, this::isTaken);
                links.put(peer, added);
                routes.add(peer);
                added.dial();
            } else {
                link.address(address);
                link.verifyAgain();
            }
        });
    }

    /// Whether this node or a linked peer uses an address, so that no other peer can be there.
    private boolean isTaken(InetSocketAddress address) {
        return address.equals(context.options().bind())
                || links.values().stream()
                        .anyMatch(link -> address.equals(link.connectedAddress()));
    }

    private Breaker breaker() {
        return new Breaker(
                context.options().timing().redialMin().toNanos(),
                context.options().timing().redialMax().toNanos(),
                new SplittableRandom());
    }

    private ReceivedCounters inboundOf(NodeId peer) {
        return inbound.computeIfAbsent(peer, _ -> new ReceivedCounters());
    }
}
