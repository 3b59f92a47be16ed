package dev.quorate.internal.sim.cluster;

import dev.quorate.api.Outcome;
import dev.quorate.internal.core.NodeEffect;
import dev.quorate.internal.core.NodeInput;
import dev.quorate.internal.sim.FaultKind;
import dev.quorate.internal.sim.Faults;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.world.World;
import dev.quorate.internal.wire.AnswerParts;
import dev.quorate.internal.wire.PeerCodec;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.metadata.MetadataView;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/// The links between nodes. Messages may be lost, repeated, late and out of order, and each
/// direction can be cut. Messages that a node sends to a peer in one turn arrive together, except
/// for one in ten, which travels alone. One in eight is encoded and decoded, which covers the codec
/// at a low cost.
///
/// Nodes receive link changes late and may miss short ones, as with a real transport.
public final class SimNetwork {
    /// What the network needs from a node.
    interface Endpoint {
        boolean isUp();

        /// Number of starts of the process.
        int incarnation();

        void receive(NodeId from, PeerMessage message);

        /// Delivers link changes.
        void post(NodeInput input);

        /// The data that survives a crash.
        SimStorage storage();

        /// The node's state of group 0; null while it is down.
        @Nullable MetadataView view();

        /// The snapshot that a peer requests; null if it is not available.
        SimSnapshots.@Nullable Content serve(NodeEffect.FetchSnapshot fetch);
    }

    private static final int DOWN = -1;
    private static final double ALONE_CHANCE = 0.1;
    private static final double ENCODED_CHANCE = 0.125;

    private final World world;
    private final Prng random;
    public final FailureDetectors detectors;
    final StepFaults steps;
    private final List<Endpoint> endpoints = new ArrayList<>();
    private final List<PeerAdmission> admissions = new ArrayList<>();

    /// Messages of the current turn, by the slot of their receiver.
    private final List<List<PeerMessage>> outgoing = new ArrayList<>();

    private final boolean[][] cut;

    /// Links that fail for a moment; nodes are not notified.
    private final boolean[][] flapping;

    /// Messages sent before this time arrive after it.
    private final long[][] delayedUntilNanos;

    /// One-way delay that comes from the distance.
    private final long[][] distanceNanos;

    private final int[][] reported;
    private final boolean[][] checking;
    private final Map<GroupId, NodeId> mutedReplicas = new TreeMap<>();
    private long sent;

    /// The last start of each node that a snapshot of its disk has undone.
    private final Map<NodeId, Integer> undoneBoots = new TreeMap<>();

    /// Counts the messages that are sent; null while they are not counted.
    public @Nullable TrafficMeter meter;

    /// Decides about links and carries the messages; null in scenarios without relays.
    @Nullable SimRoutes routes;

    /// @param nodes maximum number of nodes
    public SimNetwork(World world, int nodes) {
        this.world = world;
        random = world.random.fork();
        detectors = new FailureDetectors(world, this);
        steps = new StepFaults(world);
        cut = new boolean[nodes][nodes];
        flapping = new boolean[nodes][nodes];
        delayedUntilNanos = new long[nodes][nodes];
        distanceNanos = new long[nodes][nodes];
        reported = new int[nodes][nodes];
        checking = new boolean[nodes][nodes];
        for (int[] row : reported) {
            Arrays.fill(row, DOWN);
        }
    }

    /// Adds the next node. Its id is its position, from 1.
    public void attach(Endpoint endpoint) {
        endpoints.add(endpoint);
        outgoing.add(new ArrayList<>());
        admissions.add(new PeerAdmission(world, endpoints, endpoints.size() - 1));
    }

    /// Drops what a node has sent so far: connections do not survive the return to a snapshot.
    public void dropSentBy(NodeId node) {
        undoneBoots.put(node, endpoints.get(slot(node)).incarnation());
    }

    /// Number of messages that the nodes have sent.
    public long sent() {
        return sent;
    }

    /// Sends a message, which leaves at once or at [#sendOutgoing].
    void send(NodeId from, NodeId to, PeerMessage message) {
        sent++;
        if (meter != null) {
            meter.count(from, to, message, world.nowNanos());
        }
        Faults faults = world.faults;
        if (message instanceof PeerMessage.Forward forward
                && reported[slot(from)][slot(to)] == DOWN) {
            endpoints.get(slot(from)).post(new NodeInput.NotSent(to, forward.requestId(), false));
            return;
        }
        if ((routes == null && isCut(from, to))
                || isDropped(from, to, message)
                || random.chance(faults.of(FaultKind.LOSS))) {
            return;
        }
        PeerMessage delivered = random.chance(ENCODED_CHANCE) ? asBytes(message) : message;
        int boot = endpoints.get(slot(from)).incarnation();
        if (routes == null
                && steps.holds(
                        from, to, message, () -> deliver(from, boot, to, List.of(delivered)))) {
            return;
        }
        boolean isQuery = message instanceof PeerMessage.QueryFrame;
        if (message instanceof PeerMessage.Gossip || isQuery || random.chance(ALONE_CHANCE)) {
            deliverLater(from, to, List.of(delivered));
        } else {
            outgoing.get(slot(to)).add(delivered);
        }
        // links do not repeat frames, but Raft must tolerate it; a forwarded write need not
        if ((message instanceof PeerMessage.Raft || isQuery)
                && random.chance(faults.of(FaultKind.REPEAT))) {
            deliverLater(from, to, List.of(delivered));
        }
    }

    /// Encodes and decodes a message. As on a link, a result that exceeds a frame travels in parts.
    private PeerMessage asBytes(PeerMessage message) {
        if (!PeerCodec.fits(message)
                && message instanceof PeerMessage.Answer(long id, Outcome.Applied result)) {
            AnswerParts receiver = new AnswerParts();
            PeerMessage whole = null;
            for (var parts = AnswerParts.split(id, result); parts.hasNext(); ) {
                whole = receiver.add((PeerMessage.AnswerPart) asFrame(parts.next()));
            }
            return Objects.requireNonNull(whole);
        }
        return asFrame(message);
    }

    private PeerMessage asFrame(PeerMessage message) {
        ByteBuffer frame = ByteBuffer.allocate(PeerCodec.encodedBytes(message));
        PeerCodec.encode(message, frame);
        world.trace.bytes(frame.array(), frame.position());
        return PeerCodec.decode(frame.flip().position(Integer.BYTES).slice());
    }

    /// Ends the turn of a node: its remaining messages leave.
    void sendOutgoing(NodeId from) {
        for (int to = 0; to < outgoing.size(); to++) {
            if (!outgoing.get(to).isEmpty()) {
                List<PeerMessage> messages = outgoing.set(to, new ArrayList<>());
                deliverLater(from, new NodeId(to + 1), messages);
            }
        }
    }

    /// Fetches a snapshot for `to`, if the nodes can reach each other.
    SimSnapshots.@Nullable Content fetch(NodeId to, NodeId from, NodeEffect.FetchSnapshot fetch) {
        Endpoint source = endpoints.get(slot(from));
        // snapshots are not relayed
        boolean reachable =
                source.isUp()
                        && !isCut(from, to)
                        && !isCut(to, from)
                        && (routes == null || routes.connects(to, from));
        return reachable && !random.chance(world.faults.of(FaultKind.LOSS))
                ? source.serve(fetch)
                : null;
    }

    private void deliverLater(NodeId from, NodeId to, List<PeerMessage> messages) {
        int boot = endpoints.get(slot(from)).incarnation();
        if (routes != null) {
            routes.carry(from, to, () -> deliver(from, boot, to, messages));
            return;
        }
        Faults faults = world.faults;
        long delayNanos = random.between(faults.delayMin(), faults.delays().delayMax());
        delayNanos += distanceNanos[slot(from)][slot(to)];
        if (random.chance(faults.of(FaultKind.LATE))) {
            delayNanos += random.nextLong(2_000_000_000L);
        }
        delayNanos += Math.max(0, delayedUntilNanos[slot(from)][slot(to)] - world.nowNanos());
        world.events.after(delayNanos, () -> deliver(from, boot, to, messages));
    }

    private void deliver(NodeId from, int boot, NodeId to, List<PeerMessage> messages) {
        if (boot <= undoneBoots.getOrDefault(from, 0)) {
            return;
        }
        Endpoint target = endpoints.get(slot(to));
        if (!target.isUp() || (routes == null && isCut(from, to)) || !admits(to, from, boot)) {
            return;
        }
        for (PeerMessage message : messages) {
            if (message instanceof PeerMessage.Gossip(Bytes datagram)) {
                detectors.received(to, datagram);
            } else {
                target.receive(from, message);
            }
        }
    }

    /// Delays all messages in one direction from now on; healing does not change that.
    public void distance(NodeId from, NodeId to, long nanos) {
        distanceNanos[slot(from)][slot(to)] = nanos;
    }

    /// Whether a node accepts a peer after that one's start number `boot`.
    boolean admits(NodeId node, NodeId peer, int boot) {
        return admissions.get(slot(node)).accepts(peer, boot);
    }

    /// Tells a node at once that its route to a peer is up or down.
    void report(NodeId node, NodeId peer, boolean isUp) {
        reported[slot(node)][slot(peer)] = isUp ? endpoints.get(slot(peer)).incarnation() : DOWN;
        endpoints.get(slot(node)).post(new NodeInput.LinkChanged(peer, isUp));
        detectors.link(node, peer, isUp);
    }

    /// Cuts one direction.
    public void cut(NodeId from, NodeId to) {
        world.event(0, "cut link from " + from + " to " + to);
        cut[slot(from)][slot(to)] = true;
        refresh();
    }

    /// Makes each direction of a node's links fail and recover repeatedly for a while, so that
    /// single messages are lost.
    void flap(NodeId node, long nanos) {
        world.event(0, "links of " + node + " fail repeatedly for " + nanos + " ns");
        long untilNanos = world.nowNanos() + nanos;
        for (int other = 0; other < endpoints.size(); other++) {
            if (other != slot(node)) {
                flap(slot(node), other, untilNanos);
                flap(other, slot(node), untilNanos);
            }
        }
    }

    private void flap(int from, int to, long untilNanos) {
        boolean goesOn = world.nowNanos() < untilNanos && !world.faults.kinds().isEmpty();
        flapping[from][to] = goesOn && !flapping[from][to];
        if (goesOn) {
            long nextNanos = random.nextLong(1_000_000L, 300_000_000L);
            world.events.after(nextNanos, () -> flap(from, to, untilNanos));
        }
    }

    /// Delays the messages between a node and all others, and those of one random pair, for about
    /// an election timeout. Nothing is lost, as on a link that retransmits. The links recover one
    /// after the other, so that some of them recover between the pre-votes and the votes of an
    /// election.
    void delayMessages(NodeId node) {
        world.event(0, "links of " + node + " delay messages");
        for (int other = 0; other < endpoints.size(); other++) {
            if (other != slot(node)) {
                delayMessages(slot(node), other);
            }
        }
        int one = random.nextInt(endpoints.size());
        delayMessages(one, (one + 1 + random.nextInt(endpoints.size() - 1)) % endpoints.size());
    }

    private void delayMessages(int one, int other) {
        long electionNanos = world.config.timing().election().toNanos();
        long untilNanos = world.nowNanos() + random.nextLong(electionNanos, 3 * electionNanos);
        delayedUntilNanos[one][other] = untilNanos;
        delayedUntilNanos[other][one] = untilNanos;
    }

    /// Cuts all links except those of one node.
    public void leaveStar(NodeId centre) {
        world.event(0, "only the links of " + centre + " remain");
        leave((a, b) -> a == slot(centre) || b == slot(centre));
    }

    /// Cuts all links except those between consecutive nodes, and between the last and the first
    /// one.
    public void leaveRing() {
        world.event(0, "only a ring of links remains");
        int count = endpoints.size();
        leave((a, b) -> (a + 1) % count == b || (b + 1) % count == a);
    }

    private void leave(BiPredicate<Integer, Integer> linked) {
        for (int a = 0; a < endpoints.size(); a++) {
            for (int b = 0; b < endpoints.size(); b++) {
                cut[a][b] |= a != b && !linked.test(a, b);
            }
        }
        refresh();
    }

    /// Drops the messages between the group's replica on this node and the other replicas. All
    /// other messages of the node arrive.
    public void dropMessages(GroupId group, NodeId node) {
        world.event(0, "drop messages of " + group + " on " + node);
        mutedReplicas.put(group, node);
    }

    private boolean isDropped(NodeId from, NodeId to, PeerMessage message) {
        if (mutedReplicas.isEmpty() || !(message instanceof PeerMessage.Raft raft)) {
            return false;
        }
        NodeId node = mutedReplicas.get(raft.group());
        return from.equals(node) || to.equals(node);
    }

    /// Cuts both directions between the given nodes and all others.
    public void partition(List<NodeId> side) {
        world.event(0, "partition " + side);
        for (int a = 0; a < endpoints.size(); a++) {
            for (int b = 0; b < endpoints.size(); b++) {
                cut[a][b] |= side.contains(new NodeId(a + 1)) != side.contains(new NodeId(b + 1));
            }
        }
        refresh();
    }

    /// Restores all links.
    void heal() {
        world.event(0, "network healed");
        for (boolean[] row : cut) {
            Arrays.fill(row, false);
        }
        for (boolean[] row : flapping) {
            Arrays.fill(row, false);
        }
        for (long[] row : delayedUntilNanos) {
            Arrays.fill(row, 0);
        }
        mutedReplicas.clear();
        if (routes != null) {
            routes.heal();
        }
        refresh();
    }

    /// Restores the cut links one by one in random order within two seconds, including links that
    /// are cut meanwhile.
    void healOneByOne() {
        world.event(0, "links are restored one by one");
        for (int a = 0; a < cut.length; a++) {
            for (int b = 0; b < cut.length; b++) {
                if (cut[a][b]) {
                    int from = a;
                    int to = b;
                    world.events.after(
                            random.nextLong(2_000_000_000L),
                            () -> {
                                cut[from][to] = false;
                                refresh();
                            });
                }
            }
        }
    }

    public boolean isCut(NodeId from, NodeId to) {
        return cut[slot(from)][slot(to)] || flapping[slot(from)][slot(to)];
    }

    /// Notifies nodes of changed links after a short time. Call this after a start, a crash or a
    /// cut.
    void refresh() {
        if (routes != null) {
            return;
        }
        for (int a = 0; a < endpoints.size(); a++) {
            for (int b = 0; b < endpoints.size(); b++) {
                if (a != b && !checking[a][b] && reported[a][b] != state(a, b)) {
                    checking[a][b] = true;
                    int from = a;
                    int to = b;
                    long most = random.chance(0.7) ? 5_000_000L : 1_500_000_000L;
                    world.events.after(random.nextLong(most), () -> notifyLink(from, to));
                }
            }
        }
    }

    /// Resets the links of a node that has started: it has no link yet.
    void forget(NodeId node) {
        Arrays.fill(reported[slot(node)], DOWN);
        admissions.set(slot(node), new PeerAdmission(world, endpoints, slot(node)));
        if (routes != null) {
            routes.started(node);
        }
    }

    private void notifyLink(int a, int b) {
        checking[a][b] = false;
        int now = state(a, b);
        Endpoint endpoint = endpoints.get(a);
        if (!endpoint.isUp() || reported[a][b] == now) {
            return;
        }
        if (reported[a][b] != DOWN) {
            endpoint.post(new NodeInput.LinkChanged(new NodeId(b + 1), false));
            detectors.link(new NodeId(a + 1), new NodeId(b + 1), false);
        }
        reported[a][b] = now;
        if (now != DOWN) {
            openLink(a, b);
        }
    }

    /// Opens a link from `a` to `b`, unless `b` has recorded that `a` left the cluster.
    private void openLink(int a, int b) {
        NodeId peer = new NodeId(b + 1);
        String gone = removalReason(a, b);
        if (gone == null) {
            endpoints.get(a).post(new NodeInput.LinkChanged(peer, true));
            detectors.link(new NodeId(a + 1), peer, true);
        } else {
            endpoints.get(a).post(new NodeInput.TurnedAway(peer, gone));
        }
    }

    /// Why `a` no longer belongs to the cluster, according to `b`; null if it may connect.
    private @Nullable String removalReason(int a, int b) {
        MetadataView view = endpoints.get(b).view();
        NodeId node = new NodeId(a + 1);
        return view == null ? null : view.whyGone(node, SimTicket.record(node).spkiPin());
    }

    /// Checks a node's links again after it has applied entries of group 0.
    void recheckLinks(NodeId node) {
        int b = slot(node);
        for (int a = 0; a < endpoints.size(); a++) {
            int from = a;
            if (a != b && reported[a][b] != DOWN && removalReason(a, b) != null) {
                world.events.after(
                        random.nextLong(5_000_000L),
                        () -> {
                            if (reported[from][b] != DOWN) {
                                openLink(from, b);
                            }
                        });
            }
        }
    }

    /// Whether a node was notified that its link to another one is up.
    public boolean hasLink(NodeId from, NodeId to) {
        return reported[slot(from)][slot(to)] != DOWN;
    }

    /// The peer's number of starts, or [#DOWN].
    private int state(int a, int b) {
        boolean up = endpoints.get(a).isUp() && endpoints.get(b).isUp() && !cut[a][b] && !cut[b][a];
        return up ? endpoints.get(b).incarnation() : DOWN;
    }

    private static int slot(NodeId node) {
        return (int) node.value() - 1;
    }
}
