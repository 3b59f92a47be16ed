package dev.quorate.internal.node.coordination;

import dev.quorate.internal.lock.EventFutures;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

/// Something that happens to a holding once. Each future with callbacks completes on a thread of
/// its own, so a callback that blocks delays nothing else. Thread-safe.
public final class HoldingEvent {
    /// Limit for [#awaitDelivery]; reached only if virtual threads get no CPU.
    public static final long DELIVERY_NANOS_MAX = 1_000_000_000;

    private static final long POLL_NANOS = 100_000;

    private final CompletableFuture<Void> happened = new CompletableFuture<>();
    private final EventFutures<Void> futures = new EventFutures<>(happened);
    private volatile boolean isWatched;

    public boolean isWatched() {
        return isWatched;
    }

    public boolean hasHappened() {
        return happened.isDone();
    }

    public CompletableFuture<Void> future() {
        isWatched = true;
        return futures.next();
    }

    /// Begins to complete the futures; runs no code of the application.
    ///
    /// @return whether there are any
    public boolean fire() {
        happened.complete(null);
        List<CompletableFuture<Void>> waiting = futures.all();
        if (!waiting.isEmpty()) {
            start(() -> waiting.forEach(this::complete));
        }
        return !waiting.isEmpty();
    }

    private void complete(CompletableFuture<Void> future) {
        if (future.getNumberOfDependents() == 0) {
            futures.deliver(future);
        } else {
            start(() -> futures.deliver(future));
        }
    }

    private static void start(Runnable task) {
        Thread.ofVirtual().name("quorate-callback").start(task);
    }

    /// Waits until the futures are complete, but not for their callbacks.
    public void awaitDelivery(long untilNanos) {
        for (CompletableFuture<Void> future : futures.all()) {
            // join() could run callbacks in this thread, or wait behind them
            while (!future.isDone() && System.nanoTime() - untilNanos < 0) {
                LockSupport.parkNanos(POLL_NANOS);
            }
        }
    }
}
