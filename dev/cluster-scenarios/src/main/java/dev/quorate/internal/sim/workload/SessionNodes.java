package dev.quorate.internal.sim.workload;

import dev.quorate.internal.core.NodeEffect;
import dev.quorate.internal.node.SteppedNode;
import dev.quorate.internal.node.call.ResultLimits;
import dev.quorate.internal.remote.RemoteCaller;
import dev.quorate.internal.remote.RemoteCalls;
import dev.quorate.internal.remote.RemoteCoordination;
import dev.quorate.internal.remote.RemoteError;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.sim.SimScheduler;
import dev.quorate.internal.sim.cluster.SimNode;
import dev.quorate.metadata.MetadataView;
import dev.quorate.node.Procedures;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// The [RemoteCoordination] of each running node, and the way of commands to them: a command may be
/// late or repeated, and its reply may be lost.
public final class SessionNodes {
    private static final int REQUEST_ID_BITS = 32;
    private static final long HOP_NANOS = 500_000;
    private static final long RETRY_NANOS = 200_000_000;
    private static final long SILENCE_NANOS = 4_000_000_000L;
    private static final Duration LATE_MAX = Duration.ofSeconds(12);

    private record Running(SimScheduler scheduler, SteppedNode node, RemoteCalls calls) {}

    /// A user who may write every key.
    public record User(String user) implements RemoteCaller {
        @Override
        public boolean mayWrite(String key) {
            return true;
        }
    }

    /// One command, for any node.
    public interface Command<T> {
        CompletableFuture<T> on(RemoteCoordination node);
    }

    private final SimCluster cluster;
    private final Map<NodeId, Running> processes = new TreeMap<>();
    private double lateChance;
    private long starts;

    public SessionNodes(SimCluster cluster) {
        this.cluster = cluster;
    }

    /// Sets the chance that a command is late, repeated or not answered.
    public void delayCommands(double chance) {
        lateChance = chance;
    }

    public void started(SimNode process, MetadataView view) {
        SimScheduler scheduler = new SimScheduler(cluster, process.id(), () -> {});
        SteppedNode node =
                new SteppedNode(
                        cluster.id(),
                        process.id(),
                        scheduler,
                        scheduler::post,
                        ++starts << REQUEST_ID_BITS,
                        List.of());
        node.useClusterTime(process::clusterMicros, process::latestMicros);
        node.startRemote(BankModel.SERVICES, Procedures.of(), ResultLimits.NONE);
        RemoteCalls calls = Objects.requireNonNull(RemoteCalls.of(node));
        node.accept(new NodeEffect.MetadataChanged(MetadataView.EMPTY, view));
        processes.put(process.id(), new Running(scheduler, node, calls));
    }

    public void effect(NodeId id, NodeEffect effect) {
        Running process = processes.get(id);
        if (process != null) {
            process.node.accept(effect);
        }
    }

    public void crashed(NodeId id) {
        Objects.requireNonNull(processes.remove(id)).scheduler.crash();
    }

    /// The calls of a running node.
    public RemoteCoordination of(NodeId id) {
        return Objects.requireNonNull(processes.get(id)).calls.coordination();
    }

    /// Sends a command to any node. The receivers get the reply of each copy that is answered.
    <T> void send(Command<T> command, Consumer<T> result, Consumer<RemoteError.Code> error) {
        deliver(command, result, error, delayNanos());
        if (cluster.random().chance(lateChance)) {
            deliver(command, result, error, lateNanos());
        }
    }

    private long delayNanos() {
        return cluster.random().chance(lateChance) ? lateNanos() : HOP_NANOS;
    }

    private long lateNanos() {
        return cluster.random().nextInt((int) LATE_MAX.toMillis()) * 1_000_000L;
    }

    private <T> void deliver(
            Command<T> command, Consumer<T> result, Consumer<RemoteError.Code> error, long nanos) {
        BiConsumer<T, Throwable> reply =
                (value, failure) -> {
                    if (failure == null) {
                        result.accept(value);
                    } else {
                        error.accept(RemoteError.of(failure).code());
                    }
                };
        cluster.after(
                nanos,
                () -> {
                    if (!processes.isEmpty()) {
                        NodeId id = cluster.random().pick(List.copyOf(processes.keySet()));
                        cluster.plan(id, 0, () -> serve(id, command, reply));
                    }
                });
    }

    private <T> void serve(NodeId id, Command<T> command, BiConsumer<T, Throwable> reply) {
        var _ =
                command.on(of(id))
                        .whenComplete((value, failure) ->
                                cluster.after(delayNanos(), () -> reply.accept(value, failure)));
    }

    /// Repeats a command until it has a result or an error that a retry does not change, and
    /// reports only that.
    <T> void call(
            BooleanSupplier isWanted,
            Command<T> command,
            Consumer<T> result,
            Consumer<RemoteError.Code> error) {
        if (!isWanted.getAsBoolean()) {
            return;
        }
        boolean[] isOver = {false};
        Consumer<Runnable> once =
                action -> {
                    if (!isOver[0] && isWanted.getAsBoolean()) {
                        isOver[0] = true;
                        action.run();
                    }
                };
        Runnable retry = () -> once.accept(() -> call(isWanted, command, result, error));
        cluster.after(SILENCE_NANOS, retry);
        send(
                command,
                value -> once.accept(() -> result.accept(value)),
                code -> {
                    if (code == RemoteError.Code.TRYAGAIN || code == RemoteError.Code.UNKNOWN) {
                        cluster.after(RETRY_NANOS, retry);
                    } else {
                        once.accept(() -> error.accept(code));
                    }
                });
    }
}
