package dev.quorate.peers;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.jspecify.annotations.Nullable;

/// Keeps a constant number of requests in progress, spread evenly over all groups.
final class ClosedLoop {
    /// With one thread, a system that works in the caller's thread would be limited by it.
    private static final int THREADS = 8;

    private static final int DRAIN_SECONDS = 10;

    private final Requests requests;
    private final int groups;
    private final int outstanding;
    private final byte[] payload;
    private final Semaphore free;
    private final Recorder latency = new Recorder(3);
    private final LongAdder errors = new LongAdder();
    private final AtomicInteger next = new AtomicInteger();
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean running = true;

    /// @param latency in nanoseconds, of the successful writes
    record Result(Histogram latency, long errors, double seconds) {}

    /// What the clients do.
    interface Requests {
        /// Starts one request; see [PeerSystem#write].
        void start(int group, byte[] payload, Consumer<@Nullable Throwable> done);
    }

    ClosedLoop(Requests requests, int groups, int outstanding, int payloadBytes) {
        this.requests = requests;
        this.groups = groups;
        this.outstanding = outstanding;
        payload = new byte[payloadBytes];
        ThreadLocalRandom.current().nextBytes(payload);
        free = new Semaphore(outstanding);
    }

    /// @param begun runs when the measurement begins
    Result run(Duration warmUp, Duration measured, Runnable begun) throws InterruptedException {
        for (int i = 0; i < THREADS; i++) {
            threads.add(Thread.ofPlatform().daemon().name("load-" + i).start(this::load));
        }
        Setup.pause(warmUp);
        latency.reset();
        errors.reset();
        begun.run();
        long start = System.nanoTime();
        Setup.pause(measured);
        Histogram histogram = latency.getIntervalHistogram();
        double seconds = (System.nanoTime() - start) / 1e9;
        long failed = errors.sum();
        running = false;
        for (Thread thread : threads) {
            thread.join();
        }
        boolean isDrained = free.tryAcquire(outstanding, DRAIN_SECONDS, TimeUnit.SECONDS);
        return new Result(histogram, isDrained ? failed : failed + outstanding, seconds);
    }

    private void load() {
        try {
            while (running) {
                if (free.tryAcquire(20, TimeUnit.MILLISECONDS)) {
                    write();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void write() {
        int group = Math.floorMod(next.getAndIncrement(), groups);
        long start = System.nanoTime();
        requests.start(
                group,
                payload,
                error -> {
                    if (error == null) {
                        latency.recordValue(System.nanoTime() - start);
                    } else {
                        errors.increment();
                    }
                    free.release();
                });
    }
}
