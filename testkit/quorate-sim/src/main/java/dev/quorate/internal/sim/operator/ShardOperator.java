package dev.quorate.internal.sim.operator;

import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.cluster.SimNode;
import dev.quorate.internal.sim.world.World;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.GroupMerge;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.VShardMove;
import dev.quorate.metadata.VShardMoves;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.ReplicaId;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Simulated operator who moves vShards between groups at random, creates and merges groups, and
/// changes their mind.
public final class ShardOperator {
    private static final int NEW_GROUPS_MAX = 2;

    private final World world;
    private final List<SimNode> nodes;
    private final Operator operator;
    private final Prng random;
    private boolean running;

    /// The vShards that clients use; empty if those are the first ones.
    private List<VShardId> used = List.of();

    /// Load by which the cluster itself moves vShards.
    public final SyntheticLoad load;

    public ShardOperator(World world, List<SimNode> nodes, Operator operator) {
        this.world = world;
        this.nodes = nodes;
        this.operator = operator;
        random = new Prng(world.seed ^ 0x54A2DL);
        load = new SyntheticLoad(world, nodes, operator);
    }

    /// Starts to move vShards.
    public void start(long everyNanosMax) {
        world.shardsMove = true;
        running = true;
        plan(everyNanosMax);
    }

    /// Moves only the vShards in this list, which may grow.
    public void choose(List<VShardId> vshards) {
        used = vshards;
    }

    /// Starts a single move of a vShard.
    public void move(VShardId vshard, GroupId target) {
        world.shardsMove = true;
        MetadataView view = Objects.requireNonNull(operator.newestView(), "all nodes are down");
        GroupId source = Objects.requireNonNull(view.routing().groupOf(vshard));
        operator.propose(
                nodes.getFirst(),
                new VShardMove.Prepare(vshard, source, target, VShardMove.PAUSE_MICROS));
    }

    public void stop() {
        running = false;
        load.stop();
    }

    private void plan(long everyNanosMax) {
        world.events.after(
                1 + random.nextLong(everyNanosMax),
                () -> {
                    if (running) {
                        act();
                        plan(everyNanosMax);
                    }
                });
    }

    private void act() {
        MetadataView view = operator.newestView();
        SimNode through = random.pick(nodes);
        VShardId vshard =
                used.isEmpty()
                        ? new VShardId(random.nextInt(world.config.load().keys()))
                        : random.pick(used);
        GroupId source = view == null ? null : view.routing().groupOf(vshard);
        if (view == null || source == null || !through.isUp()) {
            return;
        }
        VShardMoves.Row row = view.vshardMoves().row(vshard);
        List<GroupInfo> groups = view.routing().groups();
        GroupId target = groups.get(1 + random.nextInt(groups.size() - 1)).id();
        if (groups.size() <= world.config.groups() + NEW_GROUPS_MAX && random.chance(0.1)) {
            operator.propose(
                    through,
                    new MetadataEntry.SetPlacement(view.routing().nextGroup(), replicas(view)));
        } else if (random.chance(mergeChance(source))) {
            operator.propose(through, new GroupMerge.Begin(source, target));
        } else if (row == null) {
            long budgetMicros = random.pick(List.of(1_000L, 50_000L, 500_000L));
            operator.propose(through, new VShardMove.Prepare(vshard, source, target, budgetMicros));
        } else if (random.chance(0.1)) {
            operator.propose(through, new VShardMove.Cancel(vshard, row.epoch()));
        }
    }

    /// A group of the founding has hundreds of vShards, whose moves would fill an application's
    /// test.
    private double mergeChance(GroupId group) {
        if (used.isEmpty()) {
            return 0.02;
        }
        return group.value() > world.config.groups() ? 0.3 : 0;
    }

    private List<Member> replicas(MetadataView view) {
        List<Member> replicas = new ArrayList<>();
        for (SimNode node : nodes.subList(0, world.config.replicas())) {
            ReplicaId id = new ReplicaId(view.nextReplicaId() + replicas.size());
            replicas.add(new Member(node.id(), id));
        }
        return replicas;
    }

    /// Whether no move is in progress, and no replica of a removed group is left.
    public boolean isCompleted() {
        MetadataView view = operator.newestView();
        return view == null
                || (view.vshardMoves().equals(VShardMoves.EMPTY)
                        && nodes.stream().allMatch(node -> hasEnded(node, view)));
    }

    private static boolean hasEnded(SimNode node, MetadataView view) {
        return node.machines().keySet().stream().noneMatch(view.routing()::isRemoved);
    }

    /// Number of groups that were merged into others.
    public int merged() {
        MetadataView view = operator.newestView();
        return view == null
                ? 0
                : (int) view.routing().nextGroup().value() - view.routing().groups().size();
    }

    /// Number of completed moves, except those of vShards that have moved again.
    public int moved() {
        MetadataView view = operator.newestView();
        int moved = 0;
        if (view != null) {
            long founded = view.routing().epochOf(new VShardId(VShardId.COUNT - 1));
            for (int v = 0; v < world.config.load().keys(); v++) {
                moved += view.routing().epochOf(new VShardId(v)) > founded ? 1 : 0;
            }
        }
        return moved;
    }

    /// Time for the moves in progress; a merge of groups begins hundreds.
    public Duration allowance() {
        return Duration.ofMillis((world.config.hasTinyLimits() ? 200L : 10L) * moving());
    }

    private int moving() {
        MetadataView view = operator.newestView();
        return view == null ? 0 : view.vshardMoves().rows().size();
    }

    public String unfinished() {
        MetadataView view = operator.newestView();
        return view == null
                ? "all nodes are down"
                : moving() + " moves, the first " + view.vshardMoves().rows().stream().findFirst();
    }
}
