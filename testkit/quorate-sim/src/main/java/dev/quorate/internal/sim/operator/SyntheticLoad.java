package dev.quorate.internal.sim.operator;

import dev.quorate.internal.core.NodeInput;
import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.internal.placement.ClusterLoad;
import dev.quorate.internal.placement.NodeLoad;
import dev.quorate.internal.placement.Rebalancer;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.cluster.SimNode;
import dev.quorate.internal.sim.world.World;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Load that every node reports to the leader of group 0, with a few hot vShards. The requests of
/// the simulated clients are too few for a load.
public final class SyntheticLoad {
    private static final long EVERY_NANOS = Duration.ofSeconds(1).toNanos();

    /// Number of vShards with load, including those with the clients' data.
    private static final int VSHARDS = 48;

    /// Working time of a state machine for one write.
    private static final long WRITE_MICROS = 200;

    private static final long SECOND_MICROS = 1_000_000;

    private final World world;
    private final List<SimNode> nodes;
    private final Operator operator;
    private final Prng random;
    private final long[] writes;
    private final long[] stored = new long[VShardId.COUNT];
    private @Nullable NodeId slow;
    private boolean running;

    SyntheticLoad(World world, List<SimNode> nodes, Operator operator) {
        this.world = world;
        this.nodes = nodes;
        this.operator = operator;
        random = new Prng(world.seed ^ 0x10ADL);
        writes = new long[VSHARDS];
        for (int v = 0; v < writes.length; v++) {
            writes[v] = 2_000 / (1 + random.nextInt(50));
        }
    }

    /// Starts to report, and lets the cluster move vShards by load.
    public void start() {
        world.shardsMove = true;
        running = true;
        report();
    }

    /// Makes a node report slow writes to its disk.
    public void slowDisk(NodeId node) {
        slow = node;
    }

    /// Gives some neighbouring vShards much data.
    public void storeMuch() {
        int from = random.nextInt(VShardId.COUNT);
        Arrays.fill(stored, from, Math.min(VShardId.COUNT, from + 2 * VSHARDS), 256L << 20);
    }

    /// Ends the requests, but not the reports.
    public void idle() {
        Arrays.fill(writes, 0);
    }

    void stop() {
        running = false;
    }

    private void report() {
        if (!running) {
            return;
        }
        MetadataView view = operator.newestView();
        SimNode through = random.pick(nodes);
        if (view != null && view.founded()) {
            if (!view.settings().containsKey(ClusterSettings.REBALANCE) && through.isUp()) {
                operator.propose(
                        through,
                        new MetadataEntry.SetClusterSetting(
                                ClusterSettings.REBALANCE, Rebalancer.AUTO));
            }
            nodes.forEach(node -> node.post(new NodeInput.LoadMeasured(of(node.id(), view))));
        }
        world.events.after(EVERY_NANOS, this::report);
    }

    /// Each node has the clients of some vShards, and works for the groups of all.
    private NodeLoad of(NodeId id, MetadataView view) {
        List<NodeLoad.VShard> vshards = new ArrayList<>();
        TreeMap<GroupId, Long> work = new TreeMap<>();
        for (int v = 0; v < writes.length; v++) {
            VShardId vshard = new VShardId(v);
            if (v % nodes.size() == id.value() - 1) {
                vshards.add(new NodeLoad.VShard(vshard, writes[v], 0, 0));
            }
            GroupId group = view.routing().groupOf(vshard);
            if (group != null) {
                work.merge(group, writes[v] * WRITE_MICROS, Long::sum);
            }
        }
        List<NodeLoad.Group> groups = new ArrayList<>();
        work.forEach((group, micros) ->
                groups.add(new NodeLoad.Group(group, Math.min(SECOND_MICROS, micros), 0)));
        return new NodeLoad(vshards, groups, id.equals(slow) ? 100_000 : 1_000, sizes());
    }

    private List<NodeLoad.Stored> sizes() {
        List<NodeLoad.Stored> sizes = new ArrayList<>();
        for (int v = 0; v < stored.length; v++) {
            sizes.add(new NodeLoad.Stored(new VShardId(v), stored[v]));
        }
        return sizes;
    }

    /// Whether the cluster has nothing to move any more, with the load as it is now.
    @SuppressWarnings("ReferenceEquality") // an equal view that is not the same only costs time
    public BooleanSupplier balanced() {
        AtomicReference<@Nullable MetadataView> planned = new AtomicReference<>();
        return () -> {
            // to plan is slow, and only another view has another plan
            MetadataView view = operator.newestView();
            return view != null && planned.getAndSet(view) != view && isEven(view);
        };
    }

    private boolean isEven(MetadataView view) {
        if (!view.vshardMoves().rows().isEmpty()) {
            return false;
        }
        TreeMap<NodeId, NodeLoad> loads = new TreeMap<>();
        nodes.forEach(node -> loads.put(node.id(), of(node.id(), view)));
        TreeMap<VShardId, Long> sizes = new TreeMap<>();
        sizes().forEach(one -> sizes.put(one.vshard(), one.bytes()));
        ClusterLoad load = new ClusterLoad(loads, Set.of(), Set.of(), /* isSteady= */ true, sizes);
        return Rebalancer.plan(view, load, view.stampMicros()).isEmpty();
    }

    /// The load of the busiest group, in percent of the whole load.
    public long busiestPercent() {
        MetadataView view = Objects.requireNonNull(operator.newestView(), "all nodes are down");
        TreeMap<GroupId, Long> loads = new TreeMap<>();
        long sum = 0;
        for (int v = 0; v < VSHARDS; v++) {
            GroupId group = view.routing().groupOf(new VShardId(v));
            loads.merge(group, writes[v], Long::sum);
            sum += writes[v];
        }
        return 100 * Collections.max(loads.values()) / sum;
    }

    /// Number of decisions to move vShards by load.
    public int decisions() {
        MetadataView view = operator.newestView();
        return view == null ? 0 : view.decisions().rows().size();
    }

    /// Number of groups that were split off.
    public int splits() {
        MetadataView view = operator.newestView();
        return view == null ? 0 : view.routing().groups().size() - 1 - world.config.groups();
    }
}
