package dev.quorate.kvsim;

import dev.quorate.core.NodeEffect;
import dev.quorate.kv.server.ListenerRole;
import dev.quorate.kv.state.DataRequests;
import dev.quorate.metadata.MetadataView;
import dev.quorate.sim.Prng;
import dev.quorate.sim.SimApplication;
import dev.quorate.sim.SimCluster;
import dev.quorate.sim.StoredMachine;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import dev.quorate.wire.PeerMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The store on a simulated cluster: its processes, clients and oracle.
final class SimStore implements SimApplication {
    private static final int PIPELINE_MAX = 16;

    final SimCluster cluster;
    final Prng random;
    final StoreOracle oracle;
    final CommandMix commands;
    final StoreMachine.Sizes sizes;
    final LateSteps lateSteps;

    /// The client of the operator.
    final PipelineClient admin = new PipelineClient(this, ListenerRole.PLAIN);

    /// How often each kind of operation has succeeded.
    final Map<String, Integer> counts = new TreeMap<>();

    /// Whether clients hold back new calls, as they do for a restore.
    boolean isQuiet;

    /// Whether the run has no faults.
    boolean isCalm;

    private final TreeMap<NodeId, StoreProcess> processes = new TreeMap<>();
    private final List<PipelineClient> clients = new ArrayList<>(List.of(admin));

    /// Repeated actions end when this changes.
    private int phase;

    SimStore(SimCluster cluster, int firstVersion) {
        this.cluster = cluster;
        random = cluster.random();
        oracle = new StoreOracle(cluster, firstVersion);
        commands = new CommandMix(random);
        sizes =
                new StoreMachine.Sizes(
                        random.pick(List.of(3_000, 6_000, 12_000, 200_000)),
                        random.pick(List.of(2, 4, 8, 1_000)));
        lateSteps = new LateSteps(cluster);
    }

    void count(String what) {
        counts.merge(what, 1, Integer::sum);
    }

    /// Runs an action at random intervals, until [#stop].
    void repeat(Duration pauseMax, Runnable action) {
        int begun = phase;
        cluster.after(
                1 + random.nextLong(pauseMax.toNanos()),
                () -> {
                    if (phase == begun) {
                        action.run();
                        repeat(pauseMax, action);
                    }
                });
    }

    /// Ends all repeated actions.
    void stop() {
        phase++;
        isQuiet = false;
    }

    void startClients() {
        for (int i = 0; i < cluster.config().load().clients(); i++) {
            ListenerRole role =
                    i > 0 && random.nextBoolean() ? ListenerRole.CLUSTER : ListenerRole.PLAIN;
            PipelineClient client = new PipelineClient(this, role);
            VShardId favourite = random.pick(CommandMix.VSHARDS);
            clients.add(client);
            repeat(cluster.config().load().thinkMax(), () -> burst(client, role, favourite));
        }
    }

    private void burst(PipelineClient client, ListenerRole role, VShardId favourite) {
        if (isQuiet || client.inFlight() >= PIPELINE_MAX) {
            return;
        }
        VShardId vshard = random.nextBoolean() ? favourite : random.pick(CommandMix.VSHARDS);
        List<RedisCall> calls = new ArrayList<>();
        for (int left = 1 + random.nextInt(6); left > 0; left--) {
            calls.add(commands.next(vshard));
        }

        if (role == ListenerRole.PLAIN && random.chance(0.05)) {
            calls.add(random.chance(0.1) ? RedisCall.FLUSHALL : RedisCall.DBSIZE);
        }
        client.send(calls, _ -> {});
    }

    /// Number of calls of all clients that have no reply yet.
    int inFlight() {
        return clients.stream().mapToInt(PipelineClient::inFlight).sum();
    }

    /// The running nodes.
    List<NodeId> nodes() {
        return List.copyOf(processes.keySet());
    }

    /// A process that has loaded the routing table; null if there is none.
    @Nullable StoreProcess anyProcess() {
        List<StoreProcess> ready =
                processes.values().stream()
                        .filter(one -> !one.node.view().groupOfVShard().isEmpty())
                        .toList();
        return ready.isEmpty() ? null : random.pick(ready);
    }

    /// Ends the threads of blocking operations.
    void close() {
        processes.values().forEach(StoreProcess::crash);
    }

    private void receive() {
        clients.forEach(PipelineClient::receive);
    }

    @Override
    public StoredMachine create(GroupId group) {
        return new StoreMachine(group, sizes, oracle, new SimEngine());
    }

    @Override
    public long snapshotHash(Bytes snapshot) {
        return StoredRows.of(snapshot).hash();
    }

    @Override
    public int versionOf(Bytes command) {
        return DataRequests.versionOf(command);
    }

    @Override
    public void started(NodeId node, MetadataView view) {
        processes.put(node, new StoreProcess(cluster, node, this::receive));
        effect(node, new NodeEffect.MetadataChanged(MetadataView.EMPTY, view));
    }

    @Override
    public void effect(NodeId node, NodeEffect effect) {
        StoreProcess process = processes.get(node);
        if (process != null) {
            process.node.accept(effect);
            if (effect instanceof NodeEffect.Reply) {
                process.after(0, () -> {});
            } else if (effect instanceof NodeEffect.Apply apply) {
                lateSteps.applying(apply.entries());
            }
        }
    }

    @Override
    public boolean delays(NodeId from, NodeId to, PeerMessage message) {
        return lateSteps.delays(from, to, message);
    }

    @Override
    public void crashed(NodeId node) {
        Objects.requireNonNull(processes.remove(node)).crash();
        receive();
    }
}
