package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.app.cluster.DevProcess;
import dev.quorate.app.cluster.ReadyFile;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.redisson.Redisson;
import org.redisson.api.RBlockingQueue;
import org.redisson.api.RLock;
import org.redisson.api.RMap;
import org.redisson.api.RRateLimiter;
import org.redisson.api.RateType;
import org.redisson.api.RedissonClient;
import org.redisson.client.RedisException;
import org.redisson.config.Config;
import org.redisson.config.ReadMode;

/// Locks and queues of Redisson, which are Lua scripts and messages.
abstract class RedissonCases {
    private static final int SECONDS_MAX = 120;

    private static DevProcess dev;
    private static RedissonClient redisson;

    @BeforeAll
    static void start() {
        dev = ClientLibrariesIT.emptyCluster();
        Config config = new Config();
        config.useClusterServers()
                .addNodeAddress(
                        dev.ready().nodes().stream()
                                .map(node -> "redis://" + node.redis())
                                .toArray(String[]::new))
                // replicas may lag
                .setReadMode(ReadMode.MASTER)
                // the default retries may end before the next scan finds a restarted node
                .setRetryAttempts(20)
                .setTimeout(10_000);
        redisson = Redisson.create(config);
    }

    @AfterAll
    static void stop() {
        if (redisson != null) {
            redisson.shutdown();
        }
    }

    @Test
    void locksPassFromOneThreadToAnother() throws Exception {
        RLock lock = redisson.getLock("lock");
        CompletableFuture<Boolean> other;
        lock.lock();
        try {
            other = CompletableFuture.supplyAsync(() -> isHeldAfterLocking(lock));
            assertThat(lock.isHeldByCurrentThread()).isTrue();
        } finally {
            lock.unlock();
        }
        assertThat(other.get(SECONDS_MAX, TimeUnit.SECONDS)).isTrue();
    }

    private static boolean isHeldAfterLocking(RLock lock) {
        lock.lock();
        try {
            return lock.isHeldByCurrentThread();
        } finally {
            lock.unlock();
        }
    }

    @Test
    void rateLimitersRefuseWhatIsTooMuch() {
        RRateLimiter limiter = redisson.getRateLimiter("limiter");
        // on a busy machine the first scripts may not be answered in time
        ConditionFactory soon =
                await().atMost(SECONDS_MAX, TimeUnit.SECONDS)
                        .ignoreExceptionsInstanceOf(RedisException.class);
        soon.until(() ->
                limiter.trySetRate(RateType.OVERALL, 2, Duration.ofHours(1)) || limiter.isExists());
        soon.until(limiter::tryAcquire);
        soon.until(() -> !limiter.tryAcquire());
    }

    @Test
    void mapsAndQueuesSurviveAKilledNode() throws Exception {
        RMap<String, String> map = redisson.getMap("map");
        RBlockingQueue<String> queue = redisson.getBlockingQueue("queue");
        map.putAll(Map.of("a", "1", "b", "2"));
        queue.add("first");
        CompletableFuture<String> late =
                CompletableFuture.supplyAsync(() -> {
                    try {
                        return redisson.<String>getBlockingQueue("late")
                                .poll(SECONDS_MAX, TimeUnit.SECONDS);
                    } catch (InterruptedException e) {
                        throw new IllegalStateException(e);
                    }
                });

        ReadyFile.Node killed = dev.ready().nodes().getLast();
        Clusters.kill(killed);

        await("the map is there")
                .atMost(SECONDS_MAX, TimeUnit.SECONDS)
                .ignoreExceptionsInstanceOf(RedisException.class)
                .until(() -> map.readAllMap().size() == 2);
        await("the element is there")
                .atMost(SECONDS_MAX, TimeUnit.SECONDS)
                .ignoreExceptionsInstanceOf(RedisException.class)
                .until(() -> "first".equals(queue.peek()));

        Clusters.restart(killed);
        Clusters.awaitReady(killed);
        await("elements can be added")
                .atMost(SECONDS_MAX, TimeUnit.SECONDS)
                .ignoreExceptionsInstanceOf(RedisException.class)
                .until(() -> redisson.getQueue("late").add("last"));
        assertThat(late.get(SECONDS_MAX, TimeUnit.SECONDS)).isEqualTo("last");
    }
}
