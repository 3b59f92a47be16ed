package dev.quorate.internal.node;

import dev.quorate.internal.node.runtime.Callbacks;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/// Time, timers and waiting, for code that routes and retries requests. A node uses the system's; a
/// simulator runs the same code in virtual time.
public interface Scheduler {

    /// The monotonic clock.
    long nanos();

    /// The wall clock, in microseconds since the epoch.
    long wallMicros();

    /// A random number that is not negative, to identify an operation.
    long randomId();

    /// A random number for the jitter of a backoff; it need not be unique.
    default long jitter() {
        return randomId() << 1;
    }

    /// Runs an action later, on any thread.
    void after(long delayNanos, Runnable action);

    /// Blocks like [CompletableFuture#get(long, TimeUnit)].
    <T> T get(CompletableFuture<T> future, Duration limit)
            throws InterruptedException, ExecutionException, TimeoutException;

    /// Blocks like [CompletableFuture#join()].
    <T> T join(CompletableFuture<T> future);

    /// Blocks for a while.
    default void sleep(long nanos) {
        CompletableFuture<Boolean> passed = new CompletableFuture<>();
        after(nanos, () -> passed.complete(true));
        join(passed);
    }

    /// Starts an operation that may block in the methods of this scheduler.
    default void spawn(Runnable operation) {
        Callbacks.VIRTUAL.execute(operation);
    }

    /// Like [#spawn], for an application's code, which may compute for long without blocking.
    default void spawnPreemptible(Runnable operation) {
        spawn(operation);
    }

    /// The caller whose operation this thread runs; 0 for none.
    default long currentCaller() {
        return 0;
    }

    /// Spawns an application's code; operations of different callers take turns at the CPUs.
    default void spawnPreemptible(long caller, Runnable operation) {
        spawnPreemptible(operation);
    }
}
