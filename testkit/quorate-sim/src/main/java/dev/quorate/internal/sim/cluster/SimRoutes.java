package dev.quorate.internal.sim.cluster;

import dev.quorate.internal.relay.PacketLosses;
import dev.quorate.internal.relay.RouteProbe;
import dev.quorate.internal.relay.Router;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.world.World;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The links of a network whose nodes run the production [Router]. As with a real transport, a cut
/// is silent: a link stays up until its keepalives have been unanswered for five seconds.
public final class SimRoutes {
    private static final long KEEPALIVE_NANOS = 1_000_000_000L;
    private static final long IDLE_NANOS = 5_000_000_000L;

    private final World world;
    private final SimNetwork network;
    private final List<SimNode> nodes;
    private final Prng random;
    private final Map<NodeId, RoutingProcess> processes = new TreeMap<>();

    /// Connections that a firewall drops, by the dialling node. The other direction works.
    private final Map<NodeId, List<NodeId>> blocked = new TreeMap<>();

    private final Map<NodeId, Long> congestedUntilNanos = new TreeMap<>();
    private long losses;

    /// The largest payload that each path carries, by its first and last node; null in scenarios
    /// that do not simulate packets.
    private int @Nullable [][] pathBytes;

    /// A connection that one process has dialled.
    private static final class SimLink {
        final RoutingProcess peer;
        long heardNanos;
        @Nullable SimPackets packets;

        SimLink(RoutingProcess peer, long nowNanos) {
            this.peer = peer;
            heardNanos = nowNanos;
        }
    }

    /// One start of a node.
    private final class RoutingProcess implements Router.Port {
        final SimNode node;
        final int boot;
        final Router router;
        final Map<NodeId, SimLink> links = new TreeMap<>();
        final Map<NodeId, NodeId> hops = new TreeMap<>();

        RoutingProcess(SimNode node) {
            this.node = node;
            boot = node.incarnation();
            router = new Router(node.id(), boot, this);
        }

        boolean runs() {
            return node.isUp() && node.incarnation() == boot;
        }

        long nanos() {
            return node.now().nanos();
        }

        @Override
        public void send(NodeId hop, RouteProbe probe) {
            travel(this, hop, to -> to.router.received(to.nanos(), node.id(), probe));
        }

        @Override
        public void closeLink(NodeId peer, String cause) {
            links.remove(peer);
        }

        @Override
        public void route(NodeId peer, @Nullable NodeId hop) {
            world.event(node.id().value(), "route to " + peer + ": " + hop);
            hops.compute(peer, (_, _) -> hop);
        }

        @Override
        public void up(NodeId peer) {
            network.report(node.id(), peer, true);
        }

        @Override
        public void down(NodeId peer, String cause) {
            world.event(node.id().value(), "link to " + peer + " is down: " + cause);
            losses++;
            network.report(node.id(), peer, false);
        }

        @Override
        public Bytes hello() {
            return Bytes.EMPTY;
        }

        @Override
        public boolean admits(RouteProbe probe) {
            return network.admits(node.id(), probe.origin(), (int) probe.bootEpoch());
        }
    }

    private interface Arrival {
        void at(RoutingProcess process);
    }

    /// Takes over the links of a network, before its first node starts.
    public SimRoutes(World world, SimNetwork network, List<SimNode> nodes) {
        this.world = world;
        this.network = network;
        this.nodes = nodes;
        random = world.random.fork();
        network.routes = this;
    }

    void started(NodeId id) {
        RoutingProcess process = new RoutingProcess(nodes.get((int) id.value() - 1));
        processes.put(id, process);
        for (SimNode other : nodes) {
            if (!other.id().equals(id)) {
                process.router.add(process.nanos(), other.id());
                process.node.plan(
                        random.nextLong(KEEPALIVE_NANOS), () -> maintain(process, other.id()));
            }
        }
        tick(process);
    }

    private void tick(RoutingProcess process) {
        process.router.tick(process.nanos());
        process.node.plan(Router.TICK_NANOS, () -> tick(process));
    }

    /// Dials a peer, sends a keepalive, or gives up a silent link.
    private void maintain(RoutingProcess process, NodeId id) {
        process.node.plan(KEEPALIVE_NANOS, () -> maintain(process, id));
        SimLink link = process.links.get(id);
        RoutingProcess peer = processes.get(id);
        boolean connects = peer != null && peer.runs() && connects(process.node.id(), id);
        if (link != null
                && (world.nowNanos() - link.heardNanos > IDLE_NANOS
                        || (connects && !link.peer.runs()))) {
            process.links.remove(id);
            process.router.linkDown(process.nanos(), id, "it is silent, or was restarted");
        } else if (link != null) {
            process.router.pinged(process.nanos(), id);
            travel(process, id, _ -> process.node.plan(delayNanos(), () -> echo(process, link)));
        } else if (peer != null && connects && !peer.node.isPaused()) {
            SimLink opened = new SimLink(peer, world.nowNanos());
            process.links.put(id, opened);
            if (pathBytes != null) {
                opened.packets = new SimPackets(pathBytes(process.node.id(), id), random);
                watchPackets(process, opened, opened.packets);
            }
            process.router.linkUp(process.nanos(), id);
        }
    }

    private void watchPackets(RoutingProcess process, SimLink link, SimPackets packets) {
        NodeId id = link.peer.node.id();
        if (!link.equals(process.links.get(id))) {
            return;
        }
        if (packets.isBlackHole()) {
            process.links.remove(id);
            process.router.linkDown(process.nanos(), id, "its large packets do not arrive");
        } else {
            process.node.plan(
                    PacketLosses.INTERVAL_NANOS, () -> watchPackets(process, link, packets));
        }
    }

    /// Like [#travel], for messages, which may fill a packet.
    private void sendMessages(RoutingProcess from, NodeId to, Arrival arrival) {
        SimLink link = from.links.get(to);
        if (link == null
                || link.packets == null
                || link.packets.send(pathBytes(from.node.id(), to))) {
            travel(from, to, arrival);
        }
    }

    private int pathBytes(NodeId from, NodeId to) {
        return Objects.requireNonNull(pathBytes)[(int) from.value() - 1][(int) to.value() - 1];
    }

    /// Simulates packets, and allows large ones. Call it before the first node starts.
    public void useLargePackets() {
        pathBytes = new int[nodes.size()][nodes.size()];
        for (int[] row : pathBytes) {
            Arrays.fill(row, SimPackets.PAYLOAD_BYTES);
        }
    }

    /// From now on, one direction of a path silently drops packets with a larger payload.
    public void narrow(NodeId from, NodeId to, int bytes) {
        world.event(0, "packets from " + from + " to " + to + " may have " + bytes + " bytes");
        Objects.requireNonNull(pathBytes)[(int) from.value() - 1][(int) to.value() - 1] =
                Math.min(bytes, pathBytes(from, to));
    }

    /// Whether a connection still sends packets that its path drops.
    public boolean hasOversizedPackets() {
        return processes.values().stream()
                .anyMatch(from ->
                        from.links.values().stream()
                                .anyMatch(link ->
                                        link.packets != null
                                                && link.packets.packetBytes()
                                                        > pathBytes(
                                                                from.node.id(),
                                                                link.peer.node.id())));
    }

    private void echo(RoutingProcess process, SimLink link) {
        NodeId id = link.peer.node.id();
        if (link.equals(process.links.get(id)) && connects(process.node.id(), id)) {
            link.heardNanos = world.nowNanos();
            process.router.echoed(process.nanos(), id);
        }
    }

    /// Carries something over one link. A paused process gets it when it continues.
    private void travel(RoutingProcess from, NodeId to, Arrival arrival) {
        SimLink link = from.links.get(to);
        if (link == null || isDropped(from.node.id(), to)) {
            return;
        }
        world.events.after(
                delayNanos(),
                () -> {
                    if (link.peer.runs()) {
                        link.peer.node.plan(0, () -> arrival.at(link.peer));
                    }
                });
    }

    private long delayNanos() {
        return random.between(world.faults.delayMin(), world.faults.delays().delayMax());
    }

    /// Carries messages on the sender's route, and runs `delivery` if they arrive.
    void carry(NodeId from, NodeId to, Runnable delivery) {
        RoutingProcess sender = processes.get(from);
        NodeId hop = hop(from, to);
        if (sender == null || hop == null) {
            return;
        }
        if (hop.equals(to)) {
            sendMessages(sender, to, _ -> delivery.run());
            return;
        }
        sendMessages(
                sender,
                hop,
                relay -> {
                    if (!relay.router.forwards(from, from, to)
                            || world.nowNanos() < congestedUntilNanos.getOrDefault(hop, 0L)) {
                        relay.router.dropped(to);
                        return;
                    }
                    sendMessages(
                            relay,
                            to,
                            target -> {
                                if (target.router.accepts(from, sender.boot)) {
                                    delivery.run();
                                }
                            });
                });
    }

    /// The node to which `from` sends its frames for `to`; null without a route.
    public @Nullable NodeId hop(NodeId from, NodeId to) {
        RoutingProcess process = processes.get(from);
        return process == null ? null : process.hops.get(to);
    }

    /// Whether a connection that `from` dials to `to` would work.
    public boolean connects(NodeId from, NodeId to) {
        return !isDropped(from, to) && !network.isCut(to, from);
    }

    private boolean isDropped(NodeId from, NodeId to) {
        return network.isCut(from, to) || blocked.getOrDefault(from, List.of()).contains(to);
    }

    /// Drops the connections that `from` dials to `to`.
    public void block(NodeId from, NodeId to) {
        world.event(0, "block connections from " + from + " to " + to);
        blocked.computeIfAbsent(from, _ -> new ArrayList<>()).add(to);
    }

    /// Closes the connection that `from` has dialled to `to`. It is dialled again within a second.
    public void close(NodeId from, NodeId to) {
        RoutingProcess process = Objects.requireNonNull(processes.get(from));
        process.links.remove(to);
        process.router.linkDown(process.nanos(), to, "it was closed");
    }

    /// Fills the queues in which a node relays frames, for a while.
    public void congest(NodeId relay, long nanos) {
        world.event(0, relay + " drops relayed frames for " + nanos + " ns");
        congestedUntilNanos.put(relay, world.nowNanos() + nanos);
    }

    void heal() {
        blocked.clear();
    }

    /// How often a node has been told that frames may be lost.
    public long losses() {
        return losses;
    }
}
