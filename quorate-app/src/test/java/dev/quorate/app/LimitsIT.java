package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.app.cluster.DevProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.JedisCluster;
import redis.clients.jedis.exceptions.JedisException;

/// The limits in `docs/redis-compatibility.md`, with a cluster of three node processes.
@Tag("full")
class LimitsIT {
    private static final int KIB = 1024;
    private static final int MIB = 1024 * KIB;

    @TempDir private static Path directory;
    private static DevProcess dev;
    private static JedisCluster jedis;

    @BeforeAll
    static void startCluster() throws IOException {
        dev = Clusters.start(directory, "--groups", "4");
        jedis = Clusters.jedis(dev.ready());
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
    void valuesHaveUpTo1MiB() {
        byte[] longest = bytes(MIB);
        assertThat(jedis.set(text("value"), longest)).isEqualTo("OK");
        assertThat(jedis.get(text("value"))).isEqualTo(longest);
        assertThatThrownBy(() -> jedis.set(text("value"), bytes(MIB + 1)))
                .isInstanceOf(JedisException.class)
                .hasMessageContaining("value exceeds 1048576 bytes");
        assertThat(jedis.strlen(text("value"))).isEqualTo(MIB);
    }

    @Test
    void requestsHaveUpTo3584KiBOfArguments() {
        int nameBytes = "MSET".length() + 4 * "{r}1".length();
        byte[] remaining = bytes(512 * KIB - nameBytes);
        String reply =
                jedis.mset(
                        text("{r}1"),
                        bytes(MIB),
                        text("{r}2"),
                        bytes(MIB),
                        text("{r}3"),
                        bytes(MIB),
                        text("{r}4"),
                        remaining);
        assertThat(reply).isEqualTo("OK");
        assertThat(jedis.get(text("{r}4"))).isEqualTo(remaining);
        assertThatThrownBy(() ->
                        jedis.mset(
                                text("{r}1"),
                                bytes(MIB),
                                text("{r}2"),
                                bytes(MIB),
                                text("{r}3"),
                                bytes(MIB),
                                text("{r}4"),
                                bytes(remaining.length + 1)))
                .isInstanceOf(JedisException.class);
    }

    @Test
    void requestsHaveUpTo65536Arguments() {
        List<byte[]> keysAndValues = new ArrayList<>();
        for (int i = 0; i < 32_767; i++) {
            keysAndValues.add(text("{n}" + i));
            keysAndValues.add(text("v" + i));
        }
        assertThat(jedis.mset(keysAndValues.toArray(new byte[0][]))).isEqualTo("OK");
        assertThat(jedis.get(text("{n}32766"))).isEqualTo(text("v32766"));
    }

    @Test
    void repliesOfMgetHaveUpTo16MiB() {
        jedis.set(text("{m}"), bytes(MIB));
        List<byte[]> values = jedis.mget(keys(16));
        assertThat(values).hasSize(16).allSatisfy(value -> assertThat(value).hasSize(MIB));
        assertThatThrownBy(() -> jedis.mget(keys(17)))
                .isInstanceOf(JedisException.class)
                .hasMessageContaining("reply exceeds 16777216 bytes");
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
