package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.exceptions.JedisException;

/// Pauses a node with SIGSTOP while clients write. The other nodes must continue. The paused node
/// must catch up afterwards and never return stale values. The histories of clients with common
/// keys must be linearizable.
@Tag("full")
class PauseIT {
    private static final int GROUPS = 3;
    private static final int WRITERS = 4;
    private static final int WRITES = 200;
    private static final Duration BETWEEN_WRITES = Duration.ofMillis(5);
    private static final int PAUSED = 1;
    private static final Duration LIMIT = Duration.ofMinutes(3);
    // clients wait for the paused node twice before they try another one
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    @TempDir private Path directory;

    @Test
    void pausedNodeCatchesUpAndNeverReturnsStaleValues() throws Exception {
        String key = Clusters.keyOf(1, GROUPS, "probe:");
        try (Fleet fleet = new Fleet(directory, GROUPS, Map.of())) {
            fleet.startAll();
            try (RedisClusterClient jedis = fleet.jedis(TIMEOUT);
                    RedisClusterClient singleAttempt = fleet.singleAttemptJedis(TIMEOUT);
                    HotKeys hot = new HotKeys(singleAttempt);
                    Writers writers = new Writers(jedis, "pause", WRITERS, 128, BETWEEN_WRITES)) {
                // given a leader
                fleet.lead(PAUSED, 1);
                set(jedis, key, "old");
                writers.awaitMore(WRITES);

                // when it is paused, another node becomes leader
                long start = System.nanoTime();
                signal(fleet, "-STOP");
                try {
                    set(jedis, key, "new");
                    print(
                            "group 1 accepted writes %d ms after its leader was paused"
                                    .formatted((System.nanoTime() - start) / 1_000_000));
                    writers.awaitMore(WRITES);
                } finally {
                    signal(fleet, "-CONT");
                }

                // then it never returns the old value
                String value;
                do {
                    value = readFrom(fleet.redis(PAUSED), key);
                    assertThat(value).isIn(null, "new");
                } while (fleet.leads(PAUSED, 1));
                fleet.awaitReady(PAUSED);
                writers.awaitMore(WRITES);
                writers.stop();
                hot.assertLinearizable();
                fleet.lead(PAUSED, 1);
                await("it has the newest value")
                        .atMost(LIMIT)
                        .until(() -> "new".equals(readFrom(fleet.redis(PAUSED), key)));

                // and it has all writes of the meantime
                fleet.kill(2);
                assertThat(writers.lost()).isEmpty();
            }
        }
    }

    private static void set(RedisClusterClient jedis, String key, String value) {
        await(key + " = " + value)
                .atMost(LIMIT)
                .ignoreExceptions()
                .until(() -> "OK".equals(jedis.set(key, value)));
    }

    /// The value that the node itself returns; null if it redirects or refuses the request.
    private static @Nullable String readFrom(String redis, String key) {
        try (Jedis jedis = new Jedis(HostAndPort.from(redis))) {
            return jedis.get(key);
        } catch (JedisException refused) {
            return null;
        }
    }

    private static void signal(Fleet fleet, String signal) throws IOException {
        Process kill = new ProcessBuilder("kill", signal, Long.toString(fleet.pid(PAUSED))).start();
        assertThat(kill.onExit().join().exitValue()).isZero();
    }

    private static void print(String line) {
        System.err.println("PauseIT: " + line);
    }
}
