package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.exceptions.JedisException;

/// Clients that write new keys until they are stopped, and record which writes were acknowledged.
/// They retry each failed request once, after a pause.
final class Load implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(4);
    private static final long PAUSE_MILLIS = 250;
    // leaves processor time for the nodes, and for other tests
    private static final Duration BETWEEN = Duration.ofMillis(50);

    private final RedisClusterClient jedis;
    private final Duration between;
    private final Queue<String> acknowledged = new ConcurrentLinkedQueue<>();
    private final Queue<String> failed = new ConcurrentLinkedQueue<>();
    private final AtomicInteger count = new AtomicInteger();
    private final AtomicInteger retried = new AtomicInteger();
    private final CountDownLatch stopping = new CountDownLatch(1);
    private final ExecutorService writers = Executors.newVirtualThreadPerTaskExecutor();

    /// Clients that pause between two writes.
    Load(RedisClusterClient jedis, String prefix, int writers) {
        this(jedis, prefix, writers, BETWEEN);
    }

    /// @param between pause of each client between two writes
    Load(RedisClusterClient jedis, String prefix, int writers, Duration between) {
        this.jedis = jedis;
        this.between = between;
        for (int writer = 0; writer < writers; writer++) {
            String own = prefix + writer + ":";
            this.writers.execute(() -> write(own));
        }
    }

    private void write(String prefix) {
        for (int i = 0; stopping.getCount() > 0; i++) {
            String key = prefix + i;
            if (attempt(key) == null) {
                LockSupport.parkNanos(between.toNanos());
                continue;
            }
            retried.incrementAndGet();
            if (pause()) {
                return;
            }
            JedisException again = attempt(key);
            if (again != null) {
                failed.add(key + ": " + again);
                pause();
            }
        }
    }

    private @Nullable JedisException attempt(String key) {
        try {
            jedis.set(key, key);
            acknowledged.add(key);
            count.incrementAndGet();
            return null;
        } catch (JedisException e) {
            return e;
        }
    }

    /// Waits before a retry.
    ///
    /// @return whether the clients were stopped
    private boolean pause() {
        try {
            return stopping.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    /// Waits until a number of further writes were acknowledged.
    void awaitMore(int more) {
        int target = count.get() + more;
        await(target + " acknowledged writes").atMost(TIMEOUT).until(() -> count.get() >= target);
    }

    /// Requests that failed twice.
    List<String> failed() {
        return List.copyOf(failed);
    }

    /// The numbers of writes, retries and failures.
    String describe() {
        return "%d writes acknowledged, %d retried, %d failed twice"
                .formatted(count.get(), retried.get(), failed.size());
    }

    /// Stops the clients, and verifies that all acknowledged writes can be read.
    void assertNothingIsLost() throws Exception {
        close();
        Queue<String> remaining = new ConcurrentLinkedQueue<>(acknowledged);
        Queue<String> lost = new ConcurrentLinkedQueue<>();
        List<Future<?>> readers = new ArrayList<>();
        try (ExecutorService reading = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int reader = 0; reader < 8; reader++) {
                readers.add(
                        reading.submit(() -> {
                            for (String key = remaining.poll();
                                    key != null;
                                    key = remaining.poll()) {
                                if (!key.equals(read(key))) {
                                    lost.add(key);
                                }
                            }
                        }));
            }
        }
        for (Future<?> reader : readers) {
            reader.get();
        }
        assertThat(lost).isEmpty();
        assertThat(acknowledged).isNotEmpty();
    }

    /// Reads a key, with retries during elections.
    private @Nullable String read(String key) {
        long untilNanos = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            try {
                return jedis.get(key);
            } catch (JedisException e) {
                if (System.nanoTime() - untilNanos >= 0) {
                    throw e;
                }
                LockSupport.parkNanos(PAUSE_MILLIS * 1_000_000);
            }
        }
    }

    @Override
    public void close() {
        stopping.countDown();
        writers.close();
    }
}
