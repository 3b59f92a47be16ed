package dev.quorate.node;

import dev.quorate.api.StateMachineFactory;
import dev.quorate.internal.lock.EventFutures;
import dev.quorate.internal.node.NodeStart;
import dev.quorate.internal.node.formation.FirstStart;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.node.directory.StartRefused;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A node that is starting: it waits for its cluster, and then until it is ready. Thread-safe.
///
/// A ready node belongs to the caller, who closes it. [#close] stops only one that is not ready
/// yet.
public final class PendingNode implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(50);

    /// An applier that fails on the stored catalog ends the start. One that takes longer than this
    /// may be waiting for the start.
    private static final Duration APPLIERS_LIMIT = Duration.ofSeconds(2);

    private final FirstStart firstStart;
    private final CompletableFuture<Quorate> ready = new CompletableFuture<>();
    private final EventFutures<Quorate> readyFutures = EventFutures.following(ready);

    /// Completes when the starting thread no longer holds ports or files.
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    private volatile @Nullable Quorate started;

    private PendingNode(QuorateConfig config, StateMachineFactory machines) {
        firstStart = new FirstStart(config, Founders.prefersCompact(config, machines));
    }

    /// @param setUp runs when the node has started, before it is ready
    static PendingNode begin(
            QuorateConfig config, StateMachineFactory machines, Consumer<Quorate> setUp) {
        PendingNode pending = new PendingNode(config, machines);
        Thread.ofPlatform()
                .name("quorate-start")
                .daemon(false)
                .start(() -> pending.run(config, machines, setUp));
        return pending;
    }

    /// Completes with the node when it is ready; fails if it cannot start, or after [#close].
    public CompletableFuture<Quorate> ready() {
        return readyFutures.next();
    }

    /// For whom the node waits and why, as a sentence for a readiness probe; empty once it is
    /// ready.
    public String waitingFor() {
        if (ready.isDone()) {
            return switch (ready.state()) {
                case FAILED -> "failed: " + ready.exceptionNow().getMessage();
                case CANCELLED -> "cancelled";
                case SUCCESS, RUNNING -> "";
            };
        }
        Quorate node = started;
        if (node == null) {
            return firstStart.waitingFor();
        }
        var missing =
                node.view().nodes().stream()
                        .filter(one -> !one.linkUp() && !one.id().equals(node.view().self()))
                        .map(ClusterView.Node::id)
                        .toList();
        return node.lifecycle().describe() + (missing.isEmpty() ? "" : "; no link to " + missing);
    }

    /// Waits without limit until the node is ready.
    ///
    /// @throws StartRefused if it cannot start, the start was cancelled, or the thread is
    ///   interrupted
    public Quorate await() {
        return await(Duration.ofNanos(Long.MAX_VALUE));
    }

    /// Waits until the node is ready, with a limit. The start continues after it, until [#close].
    ///
    /// @throws StartRefused also if the limit has passed; the message states for whom the node
    ///   waits
    public Quorate await(Duration limit) {
        try {
            return ready.get(TimeUnit.NANOSECONDS.convert(limit), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            throw new StartRefused("the node is not ready in time: " + waitingFor(), e);
        } catch (CancellationException e) {
            throw new StartRefused("the start of the node was cancelled", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StartRefused("the start was interrupted: " + waitingFor(), e);
        } catch (ExecutionException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw cause instanceof RuntimeException unchecked
                    ? unchecked
                    : new StartRefused("the node cannot start: " + cause, cause);
        }
    }

    /// Cancels the start unless the node is ready, and waits until its ports and files are
    /// released. A later start with the same directory continues.
    @Override
    public void close() {
        if (ready.cancel(/* mayInterruptIfRunning= */ false)) {
            firstStart.cancel();
            released.join();
        }
    }

    private void run(QuorateConfig config, StateMachineFactory machines, Consumer<Quorate> setUp) {
        try {
            if (firstStart.isNeeded()) {
                NodeStart.requireNoState(config, machines);
            }
            if (firstStart.run()) {
                startNode(config, machines, setUp);
            }
        } catch (InterruptedException | RuntimeException | Error failure) {
            ready.completeExceptionally(failure);
        } finally {
            released.complete(null);
        }
    }

    private void startNode(
            QuorateConfig config, StateMachineFactory machines, Consumer<Quorate> setUp)
            throws InterruptedException {
        Quorate node = Quorate.start(config, machines);
        started = node;
        boolean isHandedOver = false;
        try {
            setUp.accept(node);
            while (!ready.isDone()) {
                requireNoObstacle(node.internal().whyNeverReady());
                if (node.awaitReady(POLL)) {
                    requireNoObstacle(node.internal().awaitAppliers(APPLIERS_LIMIT));
                    isHandedOver = ready.complete(node);
                }
            }
        } finally {
            if (!isHandedOver) {
                node.close();
            }
        }
    }

    private static void requireNoObstacle(String obstacle) {
        if (!obstacle.isEmpty()) {
            throw new StartRefused("the node did not become ready: " + obstacle);
        }
    }
}
