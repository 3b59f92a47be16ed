package dev.quorate.internal.rows.engine;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/// The thread that keeps [RangeSizes] current, with a bounded share of one processor.
final class SizeScanner implements AutoCloseable {
    private static final long ROUND_NANOS = 15_000_000_000L;

    /// It works for one part in so many of the time.
    private static final int TIME_PARTS = 20;

    /// It may use its share of this time in advance, so that a small store is measured at once.
    private static final long ADVANCE_NANOS = 20_000_000_000L;

    private final CountDownLatch closed = new CountDownLatch(1);
    private final ExecutorService thread =
            Executors.newSingleThreadExecutor(
                    Thread.ofPlatform().name("quorate-sizes").daemon().factory());

    /// The time up to which its share is used.
    private long usedNanos = System.nanoTime();

    private long resumedNanos;

    SizeScanner(RangeSizes sizes) {
        thread.execute(() -> {
            while (pause(ROUND_NANOS)) {
                sizes.measureStale(this::throttle);
            }
        });
    }

    private boolean throttle() {
        long now = System.nanoTime();
        // limited, because the process may have been suspended
        long costNanos = Math.min(ADVANCE_NANOS, (now - resumedNanos) * TIME_PARTS);
        long aheadNanos = Math.max(0, usedNanos - now) + costNanos;
        usedNanos = now + aheadNanos;
        return pause(aheadNanos - ADVANCE_NANOS);
    }

    /// @return false if the store is being closed
    private boolean pause(long nanos) {
        try {
            return !closed.await(nanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        } finally {
            resumedNanos = System.nanoTime();
        }
    }

    @Override
    public void close() {
        closed.countDown();
        thread.close();
    }
}
