package dev.quorate.internal.kvsim.store;

import dev.quorate.internal.core.NodeEffect;
import dev.quorate.internal.gather.QueryLimits;
import dev.quorate.internal.kv.route.KeyCount;
import dev.quorate.internal.kv.state.DataRequests;
import dev.quorate.internal.kv.state.KvStateMachine;
import dev.quorate.internal.kvsim.cluster.MoveChecks;
import dev.quorate.internal.kvsim.cluster.SimEngine;
import dev.quorate.internal.kvsim.cluster.SimProgram;
import dev.quorate.internal.kvsim.cluster.StoreDraws;
import dev.quorate.internal.kvsim.cluster.StoreMachine;
import dev.quorate.internal.kvsim.cluster.StoreProcess;
import dev.quorate.internal.kvsim.cluster.StoredRows;
import dev.quorate.internal.kvsim.redis.CommandMix;
import dev.quorate.internal.kvsim.redis.RedisCall;
import dev.quorate.internal.kvsim.redis.RedisPorts;
import dev.quorate.internal.listener.topology.ListenerRole;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.sim.StoredMachine;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The store on a simulated cluster: its processes, clients and oracle.
public final class SimStore extends SimProgram {
    private static final int PIPELINE_MAX = 16;

    final StoreOracle oracle;
    public final CommandMix commands;
    final StoreMachine.Sizes sizes;

    /// The client of the operator.
    final PipelineClient admin = new PipelineClient(this, ListenerRole.PLAIN);

    /// Null in a run without them.
    @Nullable ScriptClients scripts;

    /// Whether clients hold back new calls, as they do for a restore.
    boolean isQuiet;

    /// Whether the run has no faults.
    public boolean isCalm;

    /// Null where a recovery may take other steps.
    public @Nullable MoveChecks moveChecks;

    private final List<PipelineClient> clients = new ArrayList<>(List.of(admin));

    public SimStore(SimCluster cluster) {
        super(cluster);
        oracle = new StoreOracle(cluster);
        commands = new CommandMix(random);
        sizes =
                new StoreMachine.Sizes(
                        random.pick(List.of(3_000, 6_000, 12_000, 200_000)),
                        random.pick(List.of(2, 4, 8, 1_000)));
    }

    @Override
    public void stop() {
        super.stop();
        isQuiet = false;
    }

    public void startClients() {
        for (int i = 0; i < cluster.config().load().clients(); i++) {
            ListenerRole role =
                    i > 0 && random.nextBoolean() ? ListenerRole.CLUSTER : ListenerRole.PLAIN;
            PipelineClient client = new PipelineClient(this, role);
            VShardId favourite = random.pick(StoreDraws.VSHARDS);
            clients.add(client);
            repeat(cluster.config().load().thinkMax(), () -> burst(client, role, favourite));
        }
    }

    /// Adds a client that uses only one node.
    public PipelineClient newClientOf(NodeId node) {
        PipelineClient client =
                new PipelineClient(
                        this,
                        ListenerRole.PLAIN,
                        () -> nodes().contains(node) ? process(node) : null);
        clients.add(client);
        return client;
    }

    /// Adds the clients of the cluster's list of scripts.
    public void startScripts(BackupOperator backups) {
        ScriptClients started =
                new ScriptClients(
                        this,
                        process -> RedisPorts.of(process).connect(ListenerRole.PLAIN),
                        isCalm);
        scripts = started;
        repeat(
                Duration.ofMillis(60),
                () -> {
                    if (!backups.isRestoring()) {
                        started.act();
                    }
                });
    }

    private void burst(PipelineClient client, ListenerRole role, VShardId favourite) {
        if (isQuiet || client.inFlight() >= PIPELINE_MAX) {
            return;
        }
        VShardId vshard = random.nextBoolean() ? favourite : random.pick(StoreDraws.VSHARDS);
        List<RedisCall> calls = new ArrayList<>();
        for (int left = 1 + random.nextInt(6); left > 0; left--) {
            calls.add(commands.next(vshard));
        }

        if (role == ListenerRole.PLAIN && random.chance(0.05)) {
            calls.add(random.chance(0.1) ? RedisCall.FLUSHALL : RedisCall.DBSIZE);
        }
        client.send(calls, _ -> {});
    }

    @Override
    public void prepare(StoreProcess process) {
        process.startQueries(
                        QueryLimits.of(256, 1 << 20, 0),
                        process.node.newTransactionClient(this::create))
                .host
                .register(KeyCount.OPERATION);
        RedisPorts.of(process).listen(ListenerRole.PLAIN); // answers the other nodes
    }

    @Override
    public int inFlight() {
        return clients.stream().mapToInt(PipelineClient::inFlight).sum()
                + (scripts == null ? 0 : scripts.inFlight());
    }

    @Override
    public void receive() {
        clients.forEach(PipelineClient::receive);
        if (scripts != null) {
            scripts.receive();
        }
    }

    @Override
    public StoredMachine create(GroupId group) {
        return new StoreMachine(group, sizes, oracle, new SimEngine(), KvStateMachine::new);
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
    public void effect(NodeId node, NodeEffect effect) {
        if (moveChecks != null) {
            moveChecks.observe(effect);
        }
        super.effect(node, effect);
    }

    @Override
    public boolean keepsOwners() {
        return true;
    }
}
