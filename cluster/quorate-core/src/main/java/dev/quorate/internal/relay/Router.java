package dev.quorate.internal.relay;

import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Chooses the route from one node to each of its peers: the direct link, or one other node as a
/// relay (ADR 4).
///
/// A link that is down, or leaves a keepalive unanswered, for a second makes the router send a
/// [RouteProbe] through other nodes. It switches when the peer has answered twice in sequence
/// through the same relay and still not on the link. A peer that is merely slow answers on both.
/// While all links answer, the router sends nothing.
///
/// Times are of the node's monotonic clock. Not thread-safe.
public final class Router {
    /// Interval at which [#tick] must be called.
    public static final long TICK_NANOS = 250_000_000L;

    /// Time without an answer after which another route is sought.
    static final long SILENCE_NANOS = 1_000_000_000L;

    /// Time for which a link must work before it replaces a working relay.
    static final long RETURN_NANOS = 3_000_000_000L;

    /// Time without an answer after which a relayed peer counts as unreachable.
    static final long GIVE_UP_NANOS = 5_000_000_000L;

    /// Relays that one round of a search tries.
    static final int CANDIDATES_MAX = 3;

    /// After so many ticks the peer is probably dead, and only one in [#SLOW_TICKS] has a round.
    private static final int FAST_TICKS = 20;

    private static final int SLOW_TICKS = 4;

    /// The links of the node. The methods must not call the router.
    public interface Port {
        /// Sends a probe on the direct link to `hop`. It may be lost.
        void send(NodeId hop, RouteProbe probe);

        /// Closes the direct link and drops its queue. It is then dialled again.
        void closeLink(NodeId peer, String cause);

        /// Sets the node to which frames for a peer are sent: the peer, a relay, or null for none.
        void route(NodeId peer, @Nullable NodeId hop);

        /// Frames can be sent to the peer. Alternates with [#down].
        void up(NodeId peer);

        /// Frames to or from the peer may have been lost.
        void down(NodeId peer, String cause);

        /// This node's [RouteProbe#hello].
        Bytes hello();

        /// Whether the origin of a probe would be accepted on a link.
        boolean admits(RouteProbe probe);
    }

    /// The link and the route to one peer.
    private static final class Peer {
        final NodeId id;
        boolean isLinked;

        /// Whether the link is down or a keepalive is unanswered, since `doubtedNanos`.
        boolean isDoubted = true;

        long doubtedNanos;
        long workingSinceNanos;

        /// How often frames that this node relays to the peer may have been lost.
        long losses;

        @Nullable NodeId hop;
        long answeredNanos;
        long relayLosses;
        long generation;

        /// The relay through which the peer first answered, at `candidateNanos`.
        @Nullable NodeId candidate;

        long candidateNanos;
        long searchTicks;
        int nextRelay;

        /// From the peer's latest probe; 0 before the first.
        long bootEpoch;

        long theirGeneration;

        Peer(NodeId id, long nowNanos) {
            this.id = id;
            doubtedNanos = nowNanos;
        }

        boolean isRelayed() {
            return hop != null && !hop.equals(id);
        }

        boolean isLinkSilent(long nowNanos) {
            return isDoubted && nowNanos - doubtedNanos >= SILENCE_NANOS;
        }

        boolean linkWorks(long nowNanos) {
            return isLinked && !isLinkSilent(nowNanos);
        }

        boolean needsRoute(long nowNanos) {
            return isRelayed() ? nowNanos - answeredNanos >= SILENCE_NANOS : isLinkSilent(nowNanos);
        }

        void doubt(long nowNanos) {
            if (!isDoubted) {
                isDoubted = true;
                doubtedNanos = nowNanos;
            }
        }

        void endSearch() {
            candidate = null;
            searchTicks = 0;
        }
    }

    private final NodeId self;
    private final long bootEpoch;
    private final Port port;
    private final Map<NodeId, Peer> peers = new TreeMap<>();

    /// Creates a router without peers.
    public Router(NodeId self, long bootEpoch, Port port) {
        this.self = self;
        this.bootEpoch = bootEpoch;
        this.port = port;
    }

    /// Adds a peer, whose link is down.
    public void add(long nowNanos, NodeId peer) {
        peers.putIfAbsent(peer, new Peer(peer, nowNanos));
    }

    /// Removes a peer: nothing is sent to it, accepted from it or relayed for it any more.
    public void remove(long nowNanos, NodeId id, String cause) {
        linkDown(nowNanos, id, cause);
        Peer peer = peers.remove(id);
        if (peer != null) {
            change(peer, null, cause);
        }
    }

    /// The direct link to a peer is up.
    public void linkUp(long nowNanos, NodeId id) {
        Peer peer = peers.get(id);
        if (peer == null) {
            return;
        }
        peer.isLinked = true;
        peer.isDoubted = false;
        peer.workingSinceNanos = nowNanos;
        if (peer.hop == null) {
            change(peer, id, null);
        }
    }

    /// The direct link to a peer is down.
    public void linkDown(long nowNanos, NodeId id, String cause) {
        Peer peer = peers.get(id);
        if (peer != null && peer.isLinked) {
            unlink(nowNanos, peer);
            if (id.equals(peer.hop)) {
                change(peer, null, cause);
            }
        }
    }

    private void unlink(long nowNanos, Peer peer) {
        peer.isLinked = false;
        peer.losses++;
        peer.doubt(nowNanos);
        for (Peer other : peers.values()) {
            if (other.isRelayed() && peer.id.equals(other.hop)) {
                leaveRelay(other, "the link to its relay " + peer.id + " is down");
            }
        }
    }

    /// A keepalive was sent on the direct link.
    public void pinged(long nowNanos, NodeId id) {
        Peer peer = peers.get(id);
        if (peer != null) {
            peer.doubt(nowNanos);
        }
    }

    /// A keepalive was answered on the direct link.
    public void echoed(long nowNanos, NodeId id) {
        Peer peer = peers.get(id);
        if (peer != null && peer.isLinked) {
            if (peer.isLinkSilent(nowNanos)) {
                peer.workingSinceNanos = nowNanos;
            }
            peer.isDoubted = false;
            peer.endSearch();
        }
    }

    /// Tests the relays in use, and searches for missing routes.
    public void tick(long nowNanos) {
        for (Peer peer : peers.values()) {
            if (peer.isRelayed()) {
                checkRelay(nowNanos, peer);
            }
            if (peer.needsRoute(nowNanos)) {
                search(nowNanos, peer);
            }
        }
    }

    private void checkRelay(long nowNanos, Peer peer) {
        long silentNanos = nowNanos - peer.answeredNanos;
        boolean linkWorks = peer.linkWorks(nowNanos);
        if (silentNanos >= (linkWorks ? SILENCE_NANOS : GIVE_UP_NANOS)) {
            leaveRelay(peer, "it does not answer through " + peer.hop);
        } else if (linkWorks && nowNanos - peer.workingSinceNanos >= RETURN_NANOS) {
            // the relay still delivers what it has, so nothing is lost
            change(peer, peer.id, null);
        } else if (peer.hop != null) {
            probe(nowNanos, peer, peer.hop);
        }
    }

    private void leaveRelay(Peer peer, String cause) {
        change(peer, peer.isLinked ? peer.id : null, cause);
    }

    private void search(long nowNanos, Peer peer) {
        if (peer.candidate != null && nowNanos - peer.candidateNanos < 2 * SILENCE_NANOS) {
            probe(nowNanos, peer, peer.candidate);
            return;
        }
        peer.candidate = null;
        if (++peer.searchTicks > FAST_TICKS && peer.searchTicks % SLOW_TICKS != 0) {
            return;
        }
        List<Peer> relays =
                peers.values().stream()
                        .filter(one -> one.linkWorks(nowNanos))
                        .filter(one -> !one.id.equals(peer.id) && !one.id.equals(peer.hop))
                        .toList();
        for (int tried = 0; tried < Math.min(CANDIDATES_MAX, relays.size()); tried++) {
            peer.nextRelay = (peer.nextRelay + 1) % relays.size();
            probe(nowNanos, peer, relays.get(peer.nextRelay).id);
        }
    }

    private void probe(long nowNanos, Peer peer, NodeId relay) {
        send(relay, peer, /* isAnswer= */ false, nowNanos, 0);
    }

    private void send(NodeId relay, Peer peer, boolean isAnswer, long sentNanos, long losses) {
        long generation = peer.isRelayed() ? peer.generation : 0;
        if (hasRelayLink(relay)) {
            port.send(
                    relay,
                    new RouteProbe(
                            isAnswer,
                            self,
                            peer.id,
                            bootEpoch,
                            generation,
                            sentNanos,
                            losses,
                            port.hello()));
        }
    }

    private boolean hasRelayLink(NodeId id) {
        Peer peer = peers.get(id);
        return peer != null && peer.isLinked;
    }

    /// A probe has arrived on the link from a peer.
    public void received(long nowNanos, NodeId from, RouteProbe probe) {
        if (!probe.target().equals(self)) {
            Peer target = peers.get(probe.target());
            if (target != null && forwards(from, probe.origin(), target.id)) {
                port.send(
                        target.id, probe.isAnswer() ? probe : probe.withRelayLosses(target.losses));
            }
            return;
        }
        Peer peer = peers.get(probe.origin());
        if (peer == null
                || from.equals(peer.id)
                || probe.bootEpoch() < peer.bootEpoch
                || !port.admits(probe)) {
            return;
        }
        noteLosses(peer, probe);
        if (!probe.isAnswer()) {
            send(from, peer, /* isAnswer= */ true, probe.sentNanos(), probe.relayLosses());
            return;
        }
        long ageNanos = nowNanos - probe.sentNanos();
        if (ageNanos >= 0 && ageNanos < GIVE_UP_NANOS && hasRelayLink(from)) {
            answered(nowNanos, peer, from, probe);
        }
    }

    /// Ends the wait for replies that the peer has lost, by a restart or on its route to this node.
    private void noteLosses(Peer peer, RouteProbe probe) {
        if (probe.bootEpoch() > peer.bootEpoch) {
            peer.bootEpoch = probe.bootEpoch();
            peer.theirGeneration = 0;
            if (peer.isRelayed()) {
                change(peer, peer.hop, peer.id + " was restarted");
            }
        }
        if (probe.generation() > peer.theirGeneration) {
            peer.theirGeneration = probe.generation();
            if (peer.hop != null) {
                port.down(peer.id, "it has lost frames on its route to this node");
                port.up(peer.id);
            }
        }
    }

    private void answered(long nowNanos, Peer peer, NodeId relay, RouteProbe answer) {
        if (relay.equals(peer.hop)) {
            peer.answeredNanos = nowNanos;
            peer.endSearch();
            if (answer.relayLosses() > peer.relayLosses) {
                peer.relayLosses = answer.relayLosses();
                change(peer, relay, "its relay " + relay + " has dropped frames");
            }
        } else if (peer.needsRoute(nowNanos) && peer.candidate == null) {
            peer.candidate = relay;
            peer.candidateNanos = nowNanos;
        } else if (relay.equals(peer.candidate)
                && answer.sentNanos() - peer.candidateNanos >= TICK_NANOS) {
            String cause = "it answers only through " + relay;
            if (peer.isLinked) {
                // otherwise the queued frames could arrive long after later ones
                port.closeLink(peer.id, cause);
                unlink(nowNanos, peer);
            }
            peer.answeredNanos = nowNanos;
            peer.relayLosses = answer.relayLosses();
            change(peer, relay, cause);
            probe(nowNanos, peer, relay);
        }
    }

    /// @param loss why frames on the old route may be lost; null if none is
    private void change(Peer peer, @Nullable NodeId hop, @Nullable String loss) {
        boolean wasUp = peer.hop != null;
        peer.hop = hop;
        peer.endSearch();
        port.route(peer.id, hop);
        if (loss != null) {
            peer.generation++;
            if (wasUp) {
                port.down(peer.id, loss);
            }
        }
        if (hop != null && (loss != null || !wasUp)) {
            port.up(peer.id);
        }
    }

    /// Whether this node passes on a frame of `origin` that has arrived on the link from `from`. It
    /// must use the direct link to `target`: a frame passes one relay at most, and cannot loop.
    public boolean forwards(NodeId from, NodeId origin, NodeId target) {
        return from.equals(origin)
                && peers.containsKey(origin)
                && !origin.equals(target)
                && hasRelayLink(target);
    }

    /// A frame that this node should have passed on did not fit the queue. Its origin learns that
    /// from its next probe.
    public void dropped(NodeId target) {
        Peer peer = peers.get(target);
        if (peer != null) {
            peer.losses++;
        }
    }

    /// Whether this node takes a relayed frame: only from the process whose probe it has admitted.
    public boolean accepts(NodeId origin, long originBootEpoch) {
        Peer peer = peers.get(origin);
        return peer != null && peer.bootEpoch != 0 && peer.bootEpoch == originBootEpoch;
    }
}
