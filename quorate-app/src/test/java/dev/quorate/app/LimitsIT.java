package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.app.cluster.DevProcess;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.Transaction;
import redis.clients.jedis.exceptions.JedisException;

/// The limits in `docs/redis-compatibility.md`, with a cluster of three node processes.
@Tag("full")
class LimitsIT {
    private static final int GROUPS = 4;
    private static final int KIB = 1024;
    private static final int MIB = 1024 * KIB;

    @TempDir private static Path directory;
    private static DevProcess dev;
    private static RedisClusterClient jedis;
    private static String plainAddress;

    @BeforeAll
    static void startCluster() throws IOException {
        dev = Clusters.start(directory, "--groups", Integer.toString(GROUPS));
        plainAddress = dev.ready().nodes().getFirst().plain();
        jedis = Clusters.jedis(dev.ready(), Clusters.READY);
    }

    @AfterAll
    static void stopCluster() {
        jedis.close();
        dev.close();
    }

    @Test
    void keysHaveUpTo64KiB() {
        byte[] longest = bytes(64 * KIB);
        assertThat(jedis.set(longest, text("v"))).isEqualTo("OK");
        assertThat(jedis.get(longest)).isEqualTo(text("v"));
        assertThatThrownBy(() -> jedis.set(bytes(64 * KIB + 1), text("v")))
                .isInstanceOf(JedisException.class)
                .hasMessageContaining("key exceeds 65536 bytes");
    }

    @Test
    void valuesHaveUpTo16MiBAlsoInAMove() throws Exception {
        byte[] longest = bytes(16 * MIB);
        byte[] key = text("value");
        assertThat(jedis.set(key, longest)).isEqualTo("OK");
        assertThatThrownBy(() -> jedis.set(key, bytes(16 * MIB + 1)))
                .hasMessageContaining("value exceeds 16777216 bytes");

        int vshard = KeySlot.vshardOf(key).value();
        String target = Long.toString(1 + (vshard / (VShardId.COUNT / GROUPS) + 1) % GROUPS);
        String home = dev.ready().nodes().getFirst().dir();
        String[] move = {
            "groups", "move", Integer.toString(vshard), "--to", target, "--wait", "--dir", home
        };
        assertThat(Main.commandLine(move).execute(move)).isZero();

        // together the replies are larger than the heap of the node
        try (ExecutorService readers = Executors.newVirtualThreadPerTaskExecutor()) {
            Callable<Boolean> read =
                    () -> {
                        try (Jedis reader = plain()) {
                            return Arrays.equals(reader.get(key), longest);
                        }
                    };
            for (Future<Boolean> isEqual : readers.invokeAll(Collections.nCopies(36, read))) {
                assertThat(isEqual.get()).isTrue();
            }
        }
    }

    @Test
    void largeElementsAreStoredMovedAndReturned() {
        byte[] longest = bytes(16 * MIB);
        try (Jedis plain = plain()) {
            assertThat(plain.rpush(text("queue"), longest)).isEqualTo(1);
            plain.rename("queue", "other");
            assertThat(
                            plain.eval(
                                    text("return redis.call('lindex', KEYS[1], 0)"),
                                    1,
                                    text("other")))
                    .isEqualTo(longest);
            assertThat(plain.lrange(text("other"), 0, -1).getFirst()).isEqualTo(longest);
            assertThat(plain.blpop(1, text("other")).getLast()).isEqualTo(longest);
            assertThatThrownBy(() -> plain.sadd(text("set"), bytes(MIB + 1)))
                    .hasMessageContaining("member or name exceeds 1048576 bytes");
        }
    }

    @Test
    void transactionsHave16MiB() {
        try (Jedis plain = plain();
                Transaction all = plain.multi()) {
            for (int i = 0; i < 1_024; i++) {
                all.set(text("part:" + i), bytes(16 * KIB));
            }
            assertThat(all.exec()).hasSize(1_024).containsOnly("OK");
        }
        assertThat(jedis.strlen("part:1023")).isEqualTo(16 * KIB);
    }

    /// A million with `-Dlimits.arguments=1000000`.
    @Test
    void requestsHaveMoreArgumentsThanALogEntry() {
        int count = Integer.getInteger("limits.arguments", 100_000);
        String[] members =
                IntStream.range(0, count).mapToObj(Integer::toString).toArray(String[]::new);
        assertThat(jedis.sadd("members", members)).isEqualTo(count);
        assertThat(jedis.scard("members")).isEqualTo(count);
    }

    @Test
    void requestsBeyondTheLimitsAreRefusedAndTheConnectionStays() {
        byte[] third = bytes(11 * MIB);
        try (Jedis plain = plain()) {
            assertThatThrownBy(() -> plain.rpush(text("none"), third, third, third))
                    .hasMessageContaining("request exceeds 33554432 bytes");
            assertThatThrownBy(() ->
                            plain.rpush(
                                    "none", Collections.nCopies(MIB, "").toArray(String[]::new)))
                    .hasMessageContaining("request exceeds 1048576 arguments");
            assertThat(plain.exists("none")).isFalse();
        }
    }

    @Test
    void repliesHaveUpTo32MiB() {
        jedis.set(text("{m}"), bytes(MIB));
        assertThat(jedis.mget(keys(32)))
                .hasSize(32)
                .allSatisfy(value -> assertThat(value).hasSize(MIB));
        assertThatThrownBy(() -> jedis.mget(keys(33)))
                .hasMessageContaining("reply exceeds 33554432 bytes");
    }

    private static Jedis plain() {
        return new Jedis(
                HostAndPort.from(plainAddress),
                DefaultJedisClientConfig.builder()
                        .timeoutMillis((int) Clusters.READY.toMillis())
                        .build());
    }

    private static byte[][] keys(int count) {
        byte[][] keys = new byte[count][];
        Arrays.fill(keys, text("{m}"));
        return keys;
    }

    private static byte[] text(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static byte[] bytes(int length) {
        return text("x".repeat(length));
    }
}
