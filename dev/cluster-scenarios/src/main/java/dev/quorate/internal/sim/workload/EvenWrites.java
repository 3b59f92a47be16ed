package dev.quorate.internal.sim.workload;

import dev.quorate.api.Outcome;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.core.NodeInput;
import dev.quorate.internal.placement.NodeLoad;
import dev.quorate.internal.session.SessionKey;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.cluster.ClusterInspector;
import dev.quorate.internal.sim.cluster.SimNode;
import dev.quorate.internal.sim.world.RegisterState;
import dev.quorate.internal.sim.world.World;
import dev.quorate.metadata.Founding;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Writes to random vShards through every node at a fixed rate, without waiting for answers. Each
/// node reports this load to the leader of group 0, as a real one does. For runs without faults.
public final class EvenWrites implements SimWorkload {
    /// Interval of a real node's load reports.
    public static final Duration REPORT_INTERVAL = Duration.ofSeconds(5);

    private static final long SECOND_NANOS = 1_000_000_000L;

    private final World world;
    private final List<SimNode> nodes;
    private final ClusterInspector inspector;
    private final RequestClient requests;
    private final Prng random;
    private final long pauseNanos;

    /// Answered writes since each node's last report, by vShard.
    private final Map<NodeId, Map<Integer, Long>> unreported = new TreeMap<>();

    private boolean running;
    private boolean reporting;

    private EvenWrites(
            World world,
            List<SimNode> nodes,
            ClusterInspector inspector,
            RequestClient requests,
            int perSecond) {
        this.world = world;
        this.nodes = nodes;
        this.inspector = inspector;
        this.requests = requests;
        random = world.random.fork();
        pauseNanos = SECOND_NANOS / perSecond;
    }

    /// Clients that send this number of writes per second through each node.
    public static Factory perSecond(int writes) {
        return (world, nodes, inspector, requests) ->
                new EvenWrites(world, nodes, inspector, requests, writes);
    }

    @Override
    public void start() {
        requests.stopRetries(false);
        if (!running) {
            running = true;
            nodes.forEach(
                    node -> world.events.after(random.nextLong(pauseNanos), () -> write(node)));
        }
    }

    @Override
    public void stop() {
        running = false;
    }

    private void write(SimNode node) {
        if (running) {
            requests.send(new EvenWrite(node.id(), random.nextInt(VShardId.COUNT)));
            world.events.after(pauseNanos, () -> write(node));
        }
    }

    /// Sends no operation, so that groups without load stay idle, but starts the load reports.
    @Override
    public void probe() {
        if (!reporting) {
            reporting = true;
            nodes.forEach(node ->
                    node.plan(random.nextLong(REPORT_INTERVAL.toNanos()), () -> report(node)));
        }
    }

    private void report(SimNode node) {
        List<NodeLoad.VShard> vshards = new ArrayList<>();
        Set<GroupId> groups = new TreeSet<>(node.machines().keySet());
        Map<Integer, Long> answered = unreported.remove(node.id());
        if (answered != null) {
            answered.forEach((vshard, writes) -> {
                long perSecond = Math.ceilDiv(writes, REPORT_INTERVAL.toSeconds());
                vshards.add(new NodeLoad.VShard(new VShardId(vshard), perSecond, 0, 0));
                groups.add(groupOf(vshard));
            });
        }
        List<NodeLoad.Group> work =
                groups.stream().map(group -> new NodeLoad.Group(group, 0, 0)).toList();
        node.post(new NodeInput.LoadMeasured(new NodeLoad(vshards, work, 0)));
        node.plan(REPORT_INTERVAL.toNanos(), () -> report(node));
    }

    private GroupId groupOf(int vshard) {
        return Founding.groupOf(new VShardId(vshard), world.config.groups());
    }

    @Override
    public boolean allServed() {
        return withoutLeader().findAny().isEmpty();
    }

    @Override
    public String unserved() {
        return "groups without a leader: " + withoutLeader().boxed().toList();
    }

    private LongStream withoutLeader() {
        return LongStream.rangeClosed(1, world.config.groups())
                .filter(group -> !inspector.isLed(new GroupId(group)));
    }

    /// There is no history: [RequestClient] checks each answer.
    @Override
    public void check() {}

    /// A write to the register with the number of a vShard.
    private final class EvenWrite implements RequestClient.Request {
        private final NodeId through;
        private final int vshard;

        EvenWrite(NodeId through, int vshard) {
            this.through = through;
            this.vshard = vshard;
        }

        @Override
        public GroupId group() {
            return groupOf(vshard);
        }

        @Override
        public Bytes body() {
            return RegisterState.write(vshard, 0);
        }

        @Override
        public @Nullable ReadLevel level() {
            return null;
        }

        @Override
        public @Nullable SessionKey session() {
            return null;
        }

        @Override
        public NodeId through() {
            return through;
        }

        @Override
        public void answered(NodeId by, Outcome.Applied how) {
            unreported.computeIfAbsent(by, _ -> new TreeMap<>()).merge(vshard, 1L, Long::sum);
        }

        @Override
        public void refused() {
            throw world.stuck("a write to " + group() + " was refused without any fault");
        }

        @Override
        public void inDoubt() {
            throw world.stuck("a write to " + group() + " timed out without any fault");
        }
    }
}
