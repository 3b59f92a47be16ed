package dev.quorate.bench.load;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/// Threads that each make the next call when the last one has returned.
public final class CallingThreads {
    /// One call of a system.
    @FunctionalInterface
    public interface Caller {
        /// Makes a call; threads count from 0.
        void call(int thread) throws Exception;
    }

    private CallingThreads() {}

    /// Runs a load, which the first failure ends.
    public static LoadResult run(ApplicationLoad load, Duration turn, Caller caller) {
        Histogram micros = new ConcurrentHistogram(3);
        AtomicReference<@Nullable Exception> failure = new AtomicReference<>();
        List<Thread> threads = new ArrayList<>();
        long begunNanos = System.nanoTime();
        for (int i = 0; i < load.threads(); i++) {
            int thread = i;
            threads.add(
                    Thread.ofPlatform()
                            .start(() -> {
                                try {
                                    while (System.nanoTime() - begunNanos < turn.toNanos()
                                            && failure.get() == null) {
                                        long startNanos = System.nanoTime();
                                        caller.call(thread);
                                        micros.recordValue(
                                                (System.nanoTime() - startNanos) / 1_000);
                                    }
                                } catch (Exception thrown) {
                                    failure.compareAndSet(null, thrown);
                                }
                            }));
        }
        try {
            for (Thread thread : threads) {
                thread.join();
            }
        } catch (InterruptedException interrupt) {
            Thread.currentThread().interrupt();
            failure.set(interrupt);
        }
        if (failure.get() != null) {
            throw new IllegalStateException("a call has failed: " + load.label(), failure.get());
        }

        return new LoadResult(
                micros.getTotalCount() * 1e9 / (double) (System.nanoTime() - begunNanos),
                micros.getValueAtPercentile(99) / 1e3,
                micros.getTotalCount());
    }
}
