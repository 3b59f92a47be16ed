package dev.quorate.node.coordination;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

/// Something that happens to a holding once. Each future with callbacks completes on a thread of
/// its own, so a callback that blocks delays nothing else. Thread-safe.
final class HoldingEvent {
    /// Limit for [#awaitDelivery]; reached only if virtual threads get no CPU.
    static final long DELIVERY_NANOS_MAX = 1_000_000_000;

    private static final long POLL_NANOS = 100_000;

    private final List<CompletableFuture<Void>> futures = new ArrayList<>();
    private boolean hasHappened;

    synchronized CompletableFuture<Void> future() {
        if (hasHappened) {
            return CompletableFuture.completedFuture(null);
        }
        futures.add(new CompletableFuture<>());
        return futures.getLast();
    }

    /// Begins to complete the futures; runs no code of the application.
    ///
    /// @return whether there are any
    synchronized boolean fire() {
        hasHappened = true;
        if (!futures.isEmpty()) {
            start(() -> futures().forEach(HoldingEvent::complete));
        }
        return !futures.isEmpty();
    }

    private synchronized List<CompletableFuture<Void>> futures() {
        return List.copyOf(futures);
    }

    private static void complete(CompletableFuture<Void> future) {
        if (future.getNumberOfDependents() == 0) {
            future.complete(null);
        } else {
            start(() -> future.complete(null));
        }
    }

    private static void start(Runnable task) {
        Thread.ofVirtual().name("quorate-callback").start(task);
    }

    /// Waits until the futures are complete, but not for their callbacks.
    void awaitDelivery(long untilNanos) {
        for (CompletableFuture<Void> future : futures()) {
            // join() could run callbacks in this thread, or wait behind them
            while (!future.isDone() && System.nanoTime() - untilNanos < 0) {
                LockSupport.parkNanos(POLL_NANOS);
            }
        }
    }
}
