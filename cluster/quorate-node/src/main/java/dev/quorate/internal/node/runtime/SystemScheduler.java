package dev.quorate.internal.node.runtime;

import dev.quorate.internal.node.Scheduler;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// The clocks and threads of this process.
public enum SystemScheduler implements Scheduler {
    INSTANCE;

    private static final SecureRandom IDS = new SecureRandom();

    /// Loaded at the first use, which most starts do not have.
    private static final class Threads {
        static final ThreadMXBean BEAN = ManagementFactory.getThreadMXBean();
    }

    @Override
    public long nanos() {
        return System.nanoTime();
    }

    @Override
    public long wallMicros() {
        return Reactor.now().wallMicros();
    }

    @Override
    public long randomId() {
        return IDS.nextLong() >>> 1;
    }

    @Override
    public long jitter() {
        return ThreadLocalRandom.current().nextLong();
    }

    @Override
    public void spawnPreemptible(Runnable operation) {
        spawnPreemptible(/* caller= */ 0, operation);
    }

    @Override
    public void spawnPreemptible(long caller, Runnable operation) {
        Callbacks.PREEMPTIBLE.execute(caller, operation);
    }

    @Override
    public long currentCaller() {
        return ComputingThreads.currentCaller();
    }

    private static void pauseFor(CompletableFuture<?> future) {
        if (!future.isDone()) {
            Callbacks.PREEMPTIBLE.pause();
        }
    }

    static long cpuNanosOf(Thread thread) {
        return thread.isVirtual() || !Threads.BEAN.isThreadCpuTimeSupported()
                ? 0
                : Threads.BEAN.getThreadCpuTime(thread.threadId());
    }

    @Override
    public void after(long delayNanos, Runnable action) {
        CompletableFuture.delayedExecutor(delayNanos, TimeUnit.NANOSECONDS, Callbacks.VIRTUAL)
                .execute(action);
    }

    @Override
    public <T> T get(CompletableFuture<T> future, Duration limit)
            throws InterruptedException, ExecutionException, TimeoutException {
        pauseFor(future);
        try {
            return future.get(limit.toNanos(), TimeUnit.NANOSECONDS);
        } finally {
            Callbacks.PREEMPTIBLE.resume();
        }
    }

    @Override
    public <T> T join(CompletableFuture<T> future) {
        pauseFor(future);
        try {
            return future.join();
        } finally {
            Callbacks.PREEMPTIBLE.resume();
        }
    }
}
