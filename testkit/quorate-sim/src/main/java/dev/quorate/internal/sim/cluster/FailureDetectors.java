package dev.quorate.internal.sim.cluster;

import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.world.World;
import dev.quorate.internal.swim.Incarnation;
import dev.quorate.internal.swim.Members;
import dev.quorate.internal.swim.Swim;
import dev.quorate.internal.swim.SwimConfig;
import dev.quorate.internal.swim.SwimEffect;
import dev.quorate.internal.swim.SwimInput;
import dev.quorate.internal.swim.SwimPacket;
import dev.quorate.internal.swim.Transition;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.internal.wire.SwimCodec;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import dev.quorate.types.NodeId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Runs the nodes' failure detectors beside their consensus, over the same network. Their members
/// are the nodes that each node's copy of group 0 lists. Off by default, because no scenario
/// depends on them.
public final class FailureDetectors {
    private static final ClusterId CLUSTER = new ClusterId(1, 1);

    /// A change in what one node believes about another.
    public record Belief(NodeId observer, Transition transition) {}

    private final World world;
    private final SimNetwork network;
    private final TreeMap<NodeId, Running> running = new TreeMap<>();
    private final List<Belief> beliefs = new ArrayList<>();
    private boolean on;

    /// The detector of a running process. Only the wake-up planned last is valid.
    private static final class Running {
        final SimNode node;
        final Swim swim;
        int planned;

        Running(SimNode node, Swim swim) {
            this.node = node;
            this.swim = swim;
        }
    }

    FailureDetectors(World world, SimNetwork network) {
        this.world = world;
        this.network = network;
    }

    /// Gives a detector to every node that starts from now on.
    public void enable() {
        on = true;
    }

    void started(SimNode node) {
        if (on) {
            Incarnation incarnation = new Incarnation(node.incarnation(), 0);
            Prng random = world.random.fork();
            Swim swim =
                    new Swim(
                            SwimConfig.DEFAULT,
                            CLUSTER,
                            node.id(),
                            incarnation,
                            random,
                            node.now());
            running.put(node.id(), new Running(node, swim));
        }
    }

    void crashed(NodeId node) {
        running.remove(node);
    }

    void members(NodeId node, MetadataView view) {
        List<NodeId> ids = view.topology().nodes().stream().map(NodeInfo::id).toList();
        input(node, new SwimInput.MembersChanged(new Members(view.index(), ids)));
    }

    void link(NodeId node, NodeId peer, boolean up) {
        input(node, up ? new SwimInput.LinkUp(peer) : new SwimInput.LinkDown(peer));
    }

    void received(NodeId node, Bytes datagram) {
        input(node, new SwimInput.Received(SwimCodec.decode(datagram.asBuffer())));
    }

    private void input(NodeId node, SwimInput input) {
        Running here = running.get(node);
        if (here != null) {
            here.swim.step(here.node.now(), input, effect -> execute(here, effect));
            plan(here);
        }
    }

    private void execute(Running here, SwimEffect effect) {
        switch (effect) {
            case SwimEffect.Send(SwimPacket packet) -> {
                ByteBuffer datagram = ByteBuffer.allocate(packet.bytes());
                SwimCodec.encode(packet, datagram);
                Bytes bytes = Bytes.wrap(datagram.array());
                network.send(here.node.id(), packet.to(), new PeerMessage.Gossip(bytes));
            }
            case SwimEffect.Changed(Transition transition) ->
                    beliefs.add(new Belief(here.node.id(), transition));
            case SwimEffect.RaiseIncarnation _, SwimEffect.LeaveCompleted _ -> {}
        }
    }

    private void plan(Running here) {
        int mine = ++here.planned;
        long inNanos = here.swim.nextDeadlineNanos() - here.node.now().nanos();
        here.node.plan(
                inNanos,
                () -> {
                    if (mine == here.planned && running.get(here.node.id()) == here) {
                        // with a slow clock this is too early, which is harmless
                        input(here.node.id(), new SwimInput.Wakeup());
                    }
                });
    }

    /// Changes of belief so far, in order.
    public List<Belief> beliefs() {
        return beliefs;
    }

    /// The node's own incarnation; null while it is down.
    public @Nullable Incarnation incarnation(NodeId node) {
        Running here = running.get(node);
        return here == null ? null : here.swim.incarnation();
    }
}
