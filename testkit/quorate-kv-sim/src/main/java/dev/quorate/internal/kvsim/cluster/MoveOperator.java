package dev.quorate.internal.kvsim.cluster;

import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.GroupMerge;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.VShardMove;
import dev.quorate.metadata.VShardMoves;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import dev.quorate.types.ReplicaId;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/// Moves vShards and leaders at random, creates and merges groups, and cancels moves.
public final class MoveOperator {
    /// Enough for one step of an operator in a cluster without faults.
    private static final Duration STEP = Duration.ofMillis(800);

    private final SimProgram program;
    private final SimCluster cluster;
    private final Prng random;
    private final double cancelChance;

    public MoveOperator(SimProgram program) {
        this.program = program;

        cluster = program.cluster;
        random = program.random;
        cancelChance = random.pick(List.of(0.1, 0.6));
    }

    public void act() {
        MetadataView view = cluster.view();
        VShardId vshard = random.pick(program.vshards());
        GroupId source = view == null ? null : view.routing().groupOf(vshard);
        if (view == null || source == null) {
            return;
        }
        NodeId node = random.pick(program.nodes());
        List<GroupInfo> groups = view.routing().groups();
        GroupId target = random.pick(groups.subList(1, groups.size())).id();
        int founded = cluster.config().groups();
        if (random.chance(0.1)) {
            cluster.simulation().transfer(source, node);
        } else if (groups.size() <= founded + 1 && random.chance(0.06)) {
            cluster.propose(node, creation(view));
        } else if (source.value() > founded && random.chance(0.3)) {
            cluster.propose(node, new GroupMerge.Begin(source, target));
        } else {
            long budgetMicros = random.pick(List.of(1_000L, 50_000L, VShardMove.PAUSE_MICROS));
            cluster.propose(node, new VShardMove.Prepare(vshard, source, target, budgetMicros));
            if (random.chance(cancelChance)) {
                cluster.after(
                        random.nextLong(random.pick(List.of(10_000_000L, 200_000_000L))),
                        () -> cancel(vshard));
            }
        }
    }

    /// Creates a group, cancels the first move to it before it has received anything, and moves the
    /// vShard again. A step that the cluster rejects is not repeated.
    public void moveAfterCancellation() {
        MetadataView view = Objects.requireNonNull(cluster.view());
        NodeId node = program.nodes().getFirst();
        GroupId target = view.routing().nextGroup();
        cluster.propose(node, creation(view));
        cluster.simulation().run(STEP);
        VShardId vshard = random.pick(program.vshards());
        GroupId source = Objects.requireNonNull(view.routing().groupOf(vshard));
        MetadataEntry prepare =
                new VShardMove.Prepare(vshard, source, target, VShardMove.PAUSE_MICROS);
        program.nodes().forEach(one -> cluster.prolong(one, source, STEP.toNanos() / 2));
        cluster.propose(node, prepare);
        cluster.simulation().run(STEP.dividedBy(10));
        cancel(vshard);
        cluster.simulation().run(STEP);
        cluster.propose(node, prepare);
        cluster.simulation().run(STEP);
    }

    /// Creates a group. The allocation rejects a second entry from the same view, which would
    /// change that group.
    MetadataEntry creation(MetadataView view) {
        long taken = view.surrogateHighWater();
        return new MetadataEntry.Batch(
                List.of(
                        new MetadataEntry.SurrogateAlloc(taken, taken + 1),
                        new MetadataEntry.SetPlacement(
                                view.routing().nextGroup(), replicas(view))));
    }

    private List<Member> replicas(MetadataView view) {
        List<NodeId> nodes = new ArrayList<>(program.nodes());
        Collections.shuffle(nodes, random);
        return IntStream.range(0, Math.min(nodes.size(), cluster.config().replicas()))
                .mapToObj(i -> new Member(nodes.get(i), new ReplicaId(view.nextReplicaId() + i)))
                .toList();
    }

    private void cancel(VShardId vshard) {
        MetadataView view = cluster.view();
        VShardMoves.Row move = view == null ? null : view.vshardMoves().row(vshard);
        if (move == null) {
            return;
        }
        program.count("cancellations");
        cluster.propose(random.pick(program.nodes()), new VShardMove.Cancel(vshard, move.epoch()));
        program.lateSteps.lag(random.pick(program.nodes()));
    }
}
