package dev.quorate.internal.sim.swim;

import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.swim.Incarnation;
import dev.quorate.internal.swim.Liveness;
import dev.quorate.internal.swim.MemberStatus;
import dev.quorate.internal.swim.Members;
import dev.quorate.internal.swim.Swim;
import dev.quorate.internal.swim.SwimConfig;
import dev.quorate.internal.swim.SwimEffect;
import dev.quorate.internal.swim.SwimInput;
import dev.quorate.internal.swim.SwimPacket;
import dev.quorate.internal.swim.SwimView;
import dev.quorate.internal.wire.SwimCodec;
import dev.quorate.types.ClusterId;
import dev.quorate.types.NodeId;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/// A cluster of failure detectors in simulated time. Node ids count from 1. Packets are encoded and
/// may be lost; links can be cut in each direction; processes crash, restart, stall and leave;
/// members join and are removed. Equal seeds give equal runs.
public final class SwimCluster {
    private final SwimConfig config;
    private final ClusterId id;
    private final Prng random;
    private final SwimTimeline timeline = new SwimTimeline();
    private final List<SwimNode> nodes = new ArrayList<>();
    private final List<NodeId> members = new ArrayList<>();
    private final List<Observation> observations = new ArrayList<>();
    private final List<NodeId> gone = new ArrayList<>();
    private final boolean[][] cut;
    private final Duration delayMin = Duration.ofNanos(200_000);
    private final Duration delayMax = Duration.ofMillis(2);
    private long membersVersion;
    private double loss;
    private long packets;
    private int longestBytes;

    /// Starts all members at once.
    ///
    /// @param nodes number of members
    /// @param spare number of nodes that can [#join] later
    public SwimCluster(long seed, int nodes, int spare, SwimConfig config) {
        this.config = config;
        random = new Prng(seed);
        id = new ClusterId(random.nextLong(), random.nextLong());
        cut = new boolean[nodes + spare][nodes + spare];
        SwimNode.Environment environment = new ClusterEnvironment();
        for (int i = 1; i <= nodes + spare; i++) {
            this.nodes.add(
                    new SwimNode(new NodeId(i), config, id, random.fork(), timeline, environment));
        }
        for (int i = 1; i <= nodes; i++) {
            members.add(new NodeId(i));
        }
        membersVersion = 1;
        for (NodeId member : members) {
            node(member).start(roster());
        }
    }

    private final class ClusterEnvironment implements SwimNode.Environment {
        @Override
        public void send(SwimPacket packet) {
            transmit(packet);
        }

        @Override
        public void changed(NodeId observer, SwimEffect.Changed change) {
            observations.add(new Observation(timeline.nowNanos(), observer, change.transition()));
        }

        @Override
        public void leftCompletely(NodeId node) {
            gone.add(node);
            timeline.at(timeline.nowNanos(), () -> node(node).crash());
        }
    }

    private void transmit(SwimPacket packet) {
        ByteBuffer datagram = ByteBuffer.allocate(packet.bytes());
        SwimCodec.encode(packet, datagram);
        if (datagram.hasRemaining() || packet.bytes() > config.limits().packetBytes()) {
            throw new IllegalStateException("wrong length of " + packet);
        }
        packets++;
        longestBytes = Math.max(longestBytes, packet.bytes());
        if (isCut(packet.from(), packet.to()) || random.chance(loss)) {
            return;
        }
        timeline.at(
                timeline.nowNanos() + random.between(delayMin, delayMax),
                () -> node(packet.to()).receive(SwimCodec.decode(datagram.flip())));
    }

    /// Runs for a span of simulated time.
    public void run(Duration time) {
        long endNanos = timeline.nowNanos() + time.toNanos();
        while (timeline.next(endNanos)) {}
    }

    /// Runs until the condition holds, and checks it every 10 ms.
    ///
    /// @return whether the condition held within `limit`
    public boolean runUntil(BooleanSupplier condition, Duration limit) {
        long endNanos = timeline.nowNanos() + limit.toNanos();
        while (!condition.getAsBoolean()) {
            if (timeline.nowNanos() >= endNanos) {
                return false;
            }
            run(Duration.ofMillis(10));
        }
        return true;
    }

    /// Simulated nanoseconds since the start.
    public long nowNanos() {
        return timeline.nowNanos();
    }

    /// Sets the chance that a packet is lost.
    public void loss(double chance) {
        loss = chance;
    }

    /// Cuts one direction.
    public void cut(NodeId from, NodeId to) {
        cut[slot(from)][slot(to)] = true;
    }

    /// Cuts both directions between the given nodes and all others.
    public void partition(List<NodeId> side) {
        for (SwimNode a : nodes) {
            for (SwimNode b : nodes) {
                if (side.contains(a.id()) != side.contains(b.id())) {
                    cut(a.id(), b.id());
                }
            }
        }
    }

    /// Restores all links.
    public void heal() {
        for (boolean[] row : cut) {
            Arrays.fill(row, false);
        }
    }

    private boolean isCut(NodeId from, NodeId to) {
        return cut[slot(from)][slot(to)];
    }

    /// Crashes a process.
    public void crash(NodeId node) {
        node(node).crash();
    }

    /// Starts a process that is down, with the next boot epoch.
    public void restart(NodeId node) {
        node(node).start(roster());
    }

    /// Pauses a process.
    public void stall(NodeId node) {
        node(node).stall();
    }

    /// Delays all packets of a process, in and out, while its timers run.
    public void starve(NodeId node) {
        node(node).starve();
    }

    /// Continues a stalled or starved process.
    public void resume(NodeId node) {
        node(node).resume();
    }

    /// Makes a node leave; its process ends when the others have been told.
    public void leave(NodeId node) {
        node(node).input(new SwimInput.Leave());
    }

    /// Whether a node has left and its process has ended.
    public boolean hasLeft(NodeId node) {
        return gone.contains(node);
    }

    /// Delivers an input to a node.
    public void input(NodeId node, SwimInput input) {
        node(node).input(input);
    }

    /// Adds a member to group 0. The new node learns this at once, the others within a second.
    public void join(NodeId newcomer) {
        members.add(newcomer);
        membersVersion++;
        node(newcomer).start(roster());
        announce();
    }

    /// Removes a member from group 0.
    public void remove(NodeId member) {
        members.remove(member);
        membersVersion++;
        announce();
    }

    private void announce() {
        SwimInput changed = new SwimInput.MembersChanged(roster());
        for (NodeId member : members) {
            timeline.at(
                    timeline.nowNanos() + random.nextLong(1_000_000_000L),
                    () -> node(member).input(changed));
        }
    }

    private Members roster() {
        return new Members(membersVersion, members);
    }

    /// Members whose process is running.
    public List<NodeId> up() {
        return members.stream().filter(member -> node(member).isUp()).toList();
    }

    /// Members whose process is down.
    public List<NodeId> down() {
        return members.stream().filter(member -> !node(member).isUp()).toList();
    }

    /// What a running node believes about all members.
    public SwimView viewOf(NodeId observer) {
        return running(observer).view();
    }

    /// What a running node believes about one member.
    public Liveness belief(NodeId observer, NodeId member) {
        return Objects.requireNonNull(running(observer).livenessOf(member));
    }

    /// Whether all other running members believe this about a member.
    public boolean allBelieve(NodeId member, Liveness state) {
        return up().stream()
                .filter(observer -> !observer.equals(member))
                .allMatch(observer -> belief(observer, member) == state);
    }

    /// Whether every running member believes exactly the running members to be alive.
    public boolean allAgree() {
        List<NodeId> up = up();
        for (NodeId observer : up) {
            List<MemberStatus> statuses = viewOf(observer).members();
            if (statuses.size() != members.size() - 1) {
                return false;
            }
            for (MemberStatus status : statuses) {
                boolean alive = status.state() == Liveness.ALIVE;
                boolean present = status.state().isPresent();
                boolean isUp = up.contains(status.id());
                if (isUp ? !alive : present) {
                    return false;
                }
            }
        }
        return true;
    }

    /// The incarnation of a running node.
    public Incarnation incarnation(NodeId node) {
        return running(node).incarnation();
    }

    /// All changes of belief so far, in order.
    public List<Observation> observations() {
        return List.copyOf(observations);
    }

    /// Number of packets sent so far.
    public long packets() {
        return packets;
    }

    /// Length of the longest packet so far, in bytes.
    public int longestPacketBytes() {
        return longestBytes;
    }

    private Swim running(NodeId node) {
        return Objects.requireNonNull(node(node).swim(), node + " is down");
    }

    private SwimNode node(NodeId node) {
        return nodes.get(slot(node));
    }

    private static int slot(NodeId node) {
        return (int) node.value() - 1;
    }
}
