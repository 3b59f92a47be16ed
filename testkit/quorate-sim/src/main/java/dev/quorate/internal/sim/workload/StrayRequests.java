package dev.quorate.internal.sim.workload;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.core.NodeInput;
import dev.quorate.internal.session.SessionCommand;
import dev.quorate.internal.session.SessionKey;
import dev.quorate.internal.sim.cluster.SimNode;
import dev.quorate.internal.sim.world.RegisterState;
import dev.quorate.internal.sim.world.World;
import dev.quorate.internal.types.ClusterFeature;
import dev.quorate.metadata.MetadataView;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.List;

/// Checks rule H1: sends requests for a register to a group that has only the vShard of their
/// routing key. The writes are comparisons that fail, so the histories stay as they are.
final class StrayRequests {
    private static final long EVERY_NANOS = 300_000_000;
    private static final long CLIENT = 0x57A7;

    private final World world;
    private final List<SimNode> nodes;
    private final RequestClient requests;
    private final List<Stray> answered = new ArrayList<>();
    private long nextNanos;
    private int count;

    /// @param epoch since which another group has had the vShard
    private record Stray(String kind, GroupId group, VShardId vshard, long epoch) {}

    StrayRequests(World world, List<SimNode> nodes, RequestClient requests) {
        this.world = world;
        this.nodes = nodes;
        this.requests = requests;
    }

    /// Sends the next one, if it is due.
    void send(long register) {
        if (!world.guardsWrites()
                || world.machines.hasOwnRouting()
                || !ClusterFeature.ALL_VSHARDS_CHECKED.isIn(world.firstBuild)
                || world.nowNanos() < nextNanos) {
            return;
        }
        nextNanos = world.nowNanos() + EVERY_NANOS;
        SimNode node = nodes.get(++count % nodes.size());
        MetadataView view = node.view();
        if (view == null || !view.founded()) {
            return;
        }
        VShardId vshard = new VShardId((int) register);
        VShardId routed = new VShardId(VShardId.COUNT - 1 - count % 7);
        GroupId group = view.routing().groupOf(routed);
        if (group != null && !group.equals(view.routing().groupOf(vshard))) {
            String kind = List.of("session write", "write", "read").get(count / 7 % 3);
            Stray stray = new Stray(kind, group, vshard, view.routing().epochOf(vshard));
            requests.sendOnce(
                    node.id(),
                    id -> input(id, stray, routed, node),
                    outcome -> {
                        if (outcome instanceof Outcome.Applied) {
                            answered.add(stray);
                        }
                    });
        }
    }

    private NodeInput input(long id, Stray stray, VShardId routed, SimNode node) {
        long register = stray.vshard.value();
        long untilNanos = node.now().nanos() + EVERY_NANOS;
        Bytes command = RegisterState.compareAndSet(register, Long.MIN_VALUE, 0);
        SessionKey key =
                new SessionKey(
                        routed.value(), CLIENT, 0, count, node.now().wallMicros() + 5_000_000);
        return switch (stray.kind) {
            case "read" ->
                    new NodeInput.Read(
                            id,
                            stray.group,
                            RegisterState.number(register),
                            ReadLevel.LINEARIZABLE,
                            untilNanos,
                            Reach.FORWARD);
            case "write" ->
                    new NodeInput.Write(id, stray.group, command, untilNanos, Reach.FORWARD);
            default ->
                    new NodeInput.SessionWrite(
                            id,
                            stray.group,
                            new SessionCommand(key, command).encode(),
                            untilNanos,
                            Reach.FORWARD);
        };
    }

    /// A request may have been answered only if its vShard has moved since, or is moving.
    void check() {
        for (Stray stray : answered) {
            boolean hasStayed =
                    nodes.stream()
                            .map(SimNode::view)
                            .allMatch(view ->
                                    view == null || !view.founded() || hasStayed(stray, view));
            if (hasStayed && !world.isRecovered && world.undetected == 0) {
                throw world.unsafe(
                        "%s has answered a %s for %s, which another group has"
                                .formatted(stray.group, stray.kind, stray.vshard));
            }
        }
    }

    private static boolean hasStayed(Stray stray, MetadataView view) {
        return view.routing().epochOf(stray.vshard) <= stray.epoch
                && !view.vshardMoves().involves(stray.group);
    }
}
