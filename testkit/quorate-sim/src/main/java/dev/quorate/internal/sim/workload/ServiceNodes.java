package dev.quorate.internal.sim.workload;

import dev.quorate.api.Outcome;
import dev.quorate.internal.core.NodeEffect;
import dev.quorate.internal.node.SteppedNode;
import dev.quorate.internal.node.call.RolloutGate;
import dev.quorate.internal.sim.SimApplication;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.sim.SimScheduler;
import dev.quorate.internal.sim.StoredMachine;
import dev.quorate.internal.sim.world.Rollout;
import dev.quorate.internal.sim.world.SimClock;
import dev.quorate.internal.sim.world.World;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.TopologyChange;
import dev.quorate.node.ClusterSnapshot;
import dev.quorate.node.RejectedException;
import dev.quorate.node.Transaction;
import dev.quorate.node.TransactionClient;
import dev.quorate.node.UnknownException;
import dev.quorate.service.Codec;
import dev.quorate.service.Services;
import dev.quorate.sim.ServiceSimulation.Reply;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.RequestId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The client side of the nodes that host services. Runs transactions and snapshots there, and
/// again on any node until they have a result.
public final class ServiceNodes implements SimApplication {
    /// Above the ids of the [RequestClient], and those of earlier processes.
    private static final int REQUEST_ID_BITS = 32;

    private static final long RETRY_NANOS = 30_000_000;

    /// How long a request waits for old nodes; short, because its client sends nothing meanwhile.
    private static final Duration GATE_WAIT = Duration.ofMillis(100);

    private final SimCluster cluster;
    private final @Nullable Rollout rollout;
    private final World world;
    private final Services services;
    private final TreeMap<NodeId, Running> processes = new TreeMap<>();
    private final TreeSet<NodeId> ready = new TreeSet<>();
    private long starts;
    private int open;
    private String lastFailure = "none";

    /// @param gate null without a rollout
    private record Running(
            SimScheduler scheduler,
            SteppedNode node,
            TransactionClient client,
            long bootEpoch,
            @Nullable RolloutGate gate) {}

    /// Encodes a result as its number, so that a model needs no codec.
    private static final class Numbered<R extends @Nullable Object> implements Codec<R> {
        private final List<R> results = new ArrayList<>();

        @Override
        public Bytes encode(R value) {
            results.add(value);
            return new BytesWriter().i32(results.size() - 1).finish();
        }

        @Override
        public R decode(Bytes encoded) {
            return results.get(new BytesReader(encoded).i32());
        }
    }

    public ServiceNodes(
            SimCluster cluster, World world, Services services, @Nullable Rollout rollout) {
        this.rollout = rollout;
        this.cluster = cluster;
        this.world = world;
        this.services = services;
    }

    <R extends @Nullable Object> void transact(
            List<String> keys, Function<Transaction, R> body, Consumer<Reply<R>> then) {
        RequestId id =
                RequestId.create(SimClock.trueMicros(world.nowNanos()) / 1_000, cluster.random());
        Codec<R> codec = new Numbered<>();
        open++;
        call(
                client -> {
                    try {
                        return new Reply.Value<R>(client.transactOnce(id, keys, codec, body));
                    } catch (RejectedException refused) {
                        return new Reply.Refusal<R>(refused.outcome().sentence());
                    }
                },
                then);
    }

    <R extends @Nullable Object> void snapshot(
            Function<ClusterSnapshot, R> body, Consumer<R> then) {
        open++;
        call(client -> client.snapshot(body), then);
    }

    private <R extends @Nullable Object> void call(
            Function<TransactionClient, R> operation, Consumer<R> then) {
        Runnable retry = () -> cluster.after(RETRY_NANOS, () -> call(operation, then));
        if (processes.isEmpty()) {
            retry.run();
            return;
        }
        Running process = cluster.random().pick(List.copyOf(processes.values()));
        process.scheduler()
                .spawn(() -> {
                    try {
                        R result =
                                process.scheduler()
                                        .interruptibly(() -> operation.apply(process.client()));
                        cluster.after(
                                0,
                                () -> {
                                    open--;
                                    then.accept(result);
                                });
                    } catch (RuntimeException | Error failure) {
                        lastFailure = failure.toString();
                        if (!process.scheduler().isUp() || isTransient(failure)) {
                            retry.run();
                        } else {
                            cluster.after(
                                    0,
                                    () -> {
                                        throw new AssertionError(
                                                "a body has failed: " + failure, failure);
                                    });
                        }
                    }
                });
    }

    private static boolean isTransient(Throwable failure) {
        return failure instanceof UnknownException
                || (failure instanceof RejectedException rejected
                        && rejected.outcome().code() != Outcome.Code.REFUSED
                        && rejected.outcome().code() != Outcome.Code.QUERY_FAILED);
    }

    /// Passes a request through the gate of a node, during a rollout.
    ///
    /// @param then gets the reason of a rejection; empty if the request may be sent
    void admit(NodeId id, RolloutGate.Need need, Consumer<String> then) {
        Running process = Objects.requireNonNull(processes.get(id));
        CompletableFuture<String> verdict =
                Objects.requireNonNull(process.gate())
                        .whenActive(
                                need,
                                GATE_WAIT,
                                _ -> CompletableFuture.completedFuture(""),
                                Outcome.Rejected::sentence);
        awaitVerdict(process, verdict, then);
    }

    private void awaitVerdict(
            Running process, CompletableFuture<String> verdict, Consumer<String> then) {
        if (verdict.isDone() || !process.scheduler().isUp()) {
            then.accept(
                    verdict.getNow(
                            "the node has stopped while the request waited for all nodes to support"
                                    + " it"));
        } else {
            cluster.after(RETRY_NANOS, () -> awaitVerdict(process, verdict, then));
        }
    }

    /// The nodes on which the clients of a rollout run: those that are up and registered.
    List<NodeId> readyNodes() {
        Rollout programs = rollout;
        return programs != null && programs.isComplete()
                ? ready.stream().filter(programs::isUpgraded).toList()
                : List.copyOf(ready);
    }

    /// What a rollout waits for before its next step; empty for nothing.
    public String unregistered() {
        return ready.size() == world.config.nodes() ? "" : "only " + ready + " are registered";
    }

    /// Registers a start after its announcement, as a real node does.
    private void register(NodeId id, Running process, RolloutGate gate) {
        NodeInfo known = process.node().metadata().topology().node(id);
        if (known != null && known.incarnation() == process.bootEpoch()) {
            ready.add(id);
            return;
        }
        if (known != null
                && process.node().version() == ClusterVersion.LATEST
                && gate.isAnnounced()) {
            cluster.propose(
                    id, new TopologyChange.Rejoin(known.withIncarnation(process.bootEpoch())));
        }
        process.scheduler().after(4 * RETRY_NANOS, () -> register(id, process, gate));
    }

    /// The calls without a result; empty if there are none.
    public String unfinished() {
        return open == 0 ? "" : open + " calls; the last failure: " + lastFailure;
    }

    /// Ends the threads of blocking operations.
    public void close() {
        processes.values().forEach(process -> process.scheduler().crash());
    }

    @Override
    public void started(NodeId id, MetadataView view) {
        SimScheduler scheduler = new SimScheduler(cluster, id, () -> {});
        SteppedNode node =
                new SteppedNode(
                        cluster.id(),
                        id,
                        scheduler,
                        scheduler::post,
                        ++starts << REQUEST_ID_BITS,
                        List.of());
        Services program = rollout == null ? services : rollout.programOf(id);
        RolloutGate gate = rollout == null ? null : node.startServices(starts, program);
        Running process =
                new Running(scheduler, node, node.newTransactionClient(program), starts, gate);
        processes.put(id, process);
        if (gate != null) {
            scheduler.after(RETRY_NANOS, () -> register(id, process, gate));
        }
        node.accept(new NodeEffect.MetadataChanged(MetadataView.EMPTY, view));
    }

    @Override
    public void effect(NodeId id, NodeEffect effect) {
        Running process = processes.get(id);
        if (process != null) {
            process.node().accept(effect);
        }
    }

    @Override
    public void crashed(NodeId id) {
        ready.remove(id);
        Objects.requireNonNull(processes.remove(id)).scheduler().crash();
    }

    @Override
    public boolean delays(NodeId from, NodeId to, PeerMessage message) {
        return false;
    }

    @Override
    public StoredMachine create(GroupId group) {
        return world.machines.create(group);
    }

    @Override
    public long snapshotHash(Bytes snapshot) {
        return world.machines.snapshotHash(snapshot);
    }

    @Override
    public int versionOf(Bytes command) {
        return services.versionOf(command);
    }

    /// From now on, replicas may differ.
    void letProgramsDiffer() {
        world.programsDiffer = true;
    }

    /// Starts a blocking operation on a node that is up.
    void spawn(NodeId id, BiConsumer<SteppedNode, TransactionClient> operation) {
        Running process = Objects.requireNonNull(processes.get(id));
        process.scheduler()
                .after(
                        0,
                        () ->
                                process.scheduler()
                                        .spawn(() ->
                                                operation.accept(
                                                        process.node(), process.client())));
    }

    /// The services that transactions may change.
    List<String> transactional() {
        return services.transactional();
    }
}
