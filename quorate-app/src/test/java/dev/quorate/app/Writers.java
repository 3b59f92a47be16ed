package dev.quorate.app;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.exceptions.JedisException;

/// Clients that write new keys until they are stopped, and record which writes were acknowledged.
/// Each value begins with its key.
final class Writers implements AutoCloseable {
    private static final Duration PAUSE = Duration.ofMillis(20);
    private static final Duration READABLE = Duration.ofSeconds(60);

    private final RedisClusterClient jedis;
    private final String filling;
    private final Duration between;
    private final Queue<String> acknowledged = new ConcurrentLinkedQueue<>();
    private final Queue<Long> nanos = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean writing = new AtomicBoolean(true);
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    /// Clients that write without pauses.
    ///
    /// @param prefix of all keys
    /// @param valueBytes approximate size of each value
    Writers(RedisClusterClient jedis, String prefix, int count, int valueBytes) {
        this(jedis, prefix, count, valueBytes, Duration.ZERO);
    }

    /// @param between pause of each client between two writes
    Writers(RedisClusterClient jedis, String prefix, int count, int valueBytes, Duration between) {
        this.jedis = jedis;
        this.between = between;
        filling = "x".repeat(valueBytes);
        for (int i = 0; i < count; i++) {
            String own = prefix + ":" + i + ":";
            threads.execute(() -> write(own));
        }
    }

    private void write(String prefix) {
        for (int i = 0; writing.get(); i++) {
            String key = prefix + i;
            long start = System.nanoTime();
            try {
                jedis.set(key, valueOf(key));
                nanos.add(System.nanoTime() - start);
                acknowledged.add(key);
                LockSupport.parkNanos(between.toNanos());
            } catch (JedisException e) {
                // the outcome of this write is unknown
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
    }

    private String valueOf(String key) {
        return key + filling;
    }

    int acknowledged() {
        return acknowledged.size();
    }

    void awaitMore(int count) {
        int target = acknowledged.size() + count;
        await(target + " acknowledged writes")
                .atMost(Duration.ofMinutes(3))
                .until(() -> acknowledged.size() >= target);
    }

    /// The 99th percentile of the latencies since the last call, in microseconds.
    long p99Micros() {
        List<Long> all = new ArrayList<>();
        for (Long next = nanos.poll(); next != null; next = nanos.poll()) {
            all.add(next);
        }
        all.sort(null);
        return all.isEmpty() ? 0 : all.get(all.size() * 99 / 100) / 1_000;
    }

    /// Acknowledged writes that cannot be read.
    List<String> lost() throws Exception {
        Queue<String> lost = new ConcurrentLinkedQueue<>();
        Queue<String> toRead = new ConcurrentLinkedQueue<>(acknowledged);
        List<Future<?>> readers = new ArrayList<>();
        try (ExecutorService reading = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int reader = 0; reader < 6; reader++) {
                readers.add(
                        reading.submit(() -> {
                            for (String key = toRead.poll(); key != null; key = toRead.poll()) {
                                if (!valueOf(key).equals(read(key))) {
                                    lost.add(key);
                                }
                            }
                        }));
            }
        }
        for (Future<?> reader : readers) {
            reader.get();
        }
        return List.copyOf(lost);
    }

    /// Reads a key, with retries during elections.
    private @Nullable String read(String key) {
        long deadline = System.nanoTime() + READABLE.toNanos();
        while (true) {
            try {
                return jedis.get(key);
            } catch (JedisException e) {
                if (System.nanoTime() - deadline > 0) {
                    throw e;
                }
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
    }

    /// Stops the clients.
    void stop() {
        writing.set(false);
        threads.close();
    }

    @Override
    public void close() {
        stop();
    }
}
