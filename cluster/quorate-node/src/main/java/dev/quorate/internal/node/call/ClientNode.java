package dev.quorate.internal.node.call;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.api.StateMachineFactory;
import dev.quorate.internal.boundary.UserCode;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.internal.node.memory.ServiceBudget;
import dev.quorate.internal.node.transaction.TransactionRunner;
import dev.quorate.message.Refusal;
import dev.quorate.node.RejectedException;
import dev.quorate.node.ReplicatedGroup;
import dev.quorate.node.UnknownException;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The node on which an application calls transactions and snapshots.
///
/// @param machines what it hosts
/// @param excess see [ServiceBudget#excess]
/// @param owners the group of each vShard, as far as it has seen
public record ClientNode(
        NodeId id,
        TransactionRunner runner,
        Scheduler scheduler,
        Function<GroupId, ReplicatedGroup> groups,
        StateMachineFactory machines,
        Versions versions,
        Function<String, ServiceBudget.@Nullable Excess> excess,
        IntSupplier clusterVersion,
        Supplier<List<GroupId>> owners,
        UserCode code,
        MinDeadline minDeadline,
        CallObserver observer) {
    /// The versions of services that requests may use ([dev.quorate.service.Since]).
    public interface Versions {
        /// For clusters whose nodes all run the same program.
        Versions ALL =
                new Versions() {
                    @Override
                    public boolean isActive(String service, int version, boolean isWrite) {
                        return true;
                    }

                    @Override
                    public void awaitActive(
                            String service, int version, boolean isWrite, Duration limit) {}
                };

        /// Whether every node has the version.
        boolean isActive(String service, int version, boolean isWrite);

        /// Like [#isActive] for a write, also in a cluster that serves no clients.
        default boolean activate(String service, int version) {
            return isActive(service, version, /* isWrite= */ true);
        }

        /// Which replica answers a read: this node's only if its program is known to fit the data.
        default Reach reachOfReads() {
            return Reach.FORWARD;
        }

        /// See [RolloutGate#whenActive].
        default <T> CompletableFuture<T> whenActive(
                RolloutGate.Need need,
                Duration limit,
                Function<Duration, CompletableFuture<T>> send,
                Function<Outcome.Rejected, T> unsent) {
            return send.apply(limit);
        }

        /// Blocks until that is so.
        ///
        /// @throws RejectedException after the limit
        void awaitActive(String service, int version, boolean isWrite, Duration limit);
    }

    /// What it hosts, if these are entities; otherwise null.
    public @Nullable EntityHost entities() {
        return machines instanceof EntityHost host ? host : null;
    }

    /// Reports the exception of a body's valid run, unless it is an ordinary outcome.
    public void bodyFailed(String place, Throwable failure) {
        if (!(failure instanceof RejectedException
                || failure instanceof Refusal
                || failure instanceof UnknownException
                || failure instanceof CancellationException)) {
            code.failed(place, failure);
        }
    }

    /// Throws a failure of another thread; only a checked one needs a wrapper.
    public static RuntimeException rethrow(Throwable failure) {
        switch (failure) {
            case RuntimeException cause -> throw cause;
            case Error cause -> throw cause;
            default -> throw new CompletionException(failure);
        }
    }

    public Duration until(long endNanos) {
        return Duration.ofNanos(Math.max(1, endNanos - scheduler.nanos()));
    }

    /// Blocks for a result, and throws a failure without a wrapper.
    ///
    /// @param late the exception after the limit
    public <R extends @Nullable Object> R await(
            CompletableFuture<R> result, Duration limit, Supplier<RuntimeException> late) {
        try {
            return scheduler.get(result, limit);
        } catch (InterruptedException _) {
            result.cancel(false);
            Thread.currentThread().interrupt();
            throw new UnknownException(
                    "the thread was interrupted before the reply; a write may still be applied");
        } catch (TimeoutException _) {
            result.cancel(false);
            throw late.get();
        } catch (ExecutionException | CompletionException failure) {
            throw rethrow(Objects.requireNonNull(failure.getCause()));
        }
    }
}
