package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.internal.node.health.Problem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.exceptions.JedisException;

/// Clients fill the disks of real nodes with their data (ADR 77).
///
/// Checks rule R8.
@Tag("full")
@Tag("needs:root")
class DiskReserveIT {
    private static final int VALUE_BYTES = 128 << 10;
    private static final int KEPT_KEYS = 20;
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final Map<String, String> SETTINGS = Map.of("journal.segment", "8MiB");

    @TempDir private Path directory;
    private final List<SmallFileSystem> mounted = new ArrayList<>();
    private int written;

    @BeforeEach
    void requireRoot() throws IOException {
        assumeTrue(SmallFileSystem.isPossible(), "only root may mount");
    }

    @AfterEach
    void unmount() throws IOException {
        for (SmallFileSystem one : mounted) {
            one.close();
        }
    }

    @Test
    void aFullClusterIsEmptiedByDelAndTakesWritesAgain() throws Exception {
        for (int node = 1; node <= Fleet.NODES; node++) {
            mounted.add(SmallFileSystem.mount(directory.resolve("n" + node), 200));
        }
        try (Fleet fleet = new Fleet(directory, 2, SETTINGS)) {
            fleet.startAll();
            try (RedisClusterClient jedis = fleet.jedis(Duration.ofSeconds(30))) {
                // when the disks are filled, until nothing more can be reclaimed
                await("writes are refused for good")
                        .atMost(LIMIT)
                        .during(Duration.ofSeconds(5))
                        .until(() -> fill(jedis, 2_000) == 0);
                assertThat(fleet.run(1, "health").out())
                        .contains("disk-full", "are refused", "Delete data");
                print(
                        "full after %d MiB, %d MiB are free"
                                .formatted(written / 8, freeMib(fleet, 1)));

                // then every deletion succeeds
                for (int key = KEPT_KEYS; key < written; key++) {
                    assertThat(jedis.del(key(key))).isOne();
                }

                // and every node gets the space back
                long start = System.nanoTime();
                await("writes are accepted").atMost(LIMIT).until(() -> fill(jedis, 1) == 1);
                print(
                        "writable %d ms after the last DEL"
                                .formatted((System.nanoTime() - start) / 1_000_000));
                await("no disk is full")
                        .atMost(LIMIT)
                        .until(() -> !fleet.run(1, "health").out().contains("disk-full"));
                assertThat(fill(jedis, KEPT_KEYS)).isEqualTo(KEPT_KEYS);
                requireKept(jedis, KEPT_KEYS);
            }
        }
    }

    @Test
    void oneFullNodeStopsNoWriteAndCanLeave() throws Exception {
        mounted.add(SmallFileSystem.mount(directory.resolve("n1"), 100));
        try (Fleet fleet = new Fleet(directory, 5, 3, 5, SETTINGS)) {
            fleet.startAll();
            try (RedisClusterClient jedis = fleet.jedis(Duration.ofSeconds(30))) {
                await("node 1 falls behind")
                        .atMost(LIMIT)
                        .until(() -> {
                            assertThat(fill(jedis, 40)).isEqualTo(40);
                            return fleet.run(2, "health").out().contains("fall behind");
                        });
                print(
                        "node 1 stops following after %d MiB, %d MiB are free"
                                .formatted(written / 8, freeMib(fleet, 1)));

                Remedy.of(fleet.home(2), Problem.Kind.DISK_FULL, "node 1").run("leave");

                assertThat(fleet.endsWithin(1, LIMIT)).as(fleet.lastOutput(1)).isTrue();
                // the client must first learn that the node is gone
                await("all keys are read")
                        .atMost(LIMIT)
                        .ignoreExceptionsInstanceOf(JedisException.class)
                        .untilAsserted(() -> requireKept(jedis, written));
            }
        }
    }

    /// Writes new keys until one is refused for lack of space, and returns their number.
    private int fill(RedisClusterClient jedis, int most) {
        for (int done = 0; done < most; done++) {
            try {
                jedis.set(key(written), value(written));
                written++;
            } catch (JedisException failure) {
                if (String.valueOf(failure.getMessage()).startsWith("OOM ")) {
                    assertThat(failure).hasMessageContaining("disk.reserve");
                    return done;
                }
                // a leader may change
                assertThat(failure).hasMessageNotContaining("room");
                print(String.valueOf(failure.getMessage()));
                done--;
            }
        }
        return most;
    }

    private static void requireKept(RedisClusterClient jedis, int keys) {
        for (int key = 0; key < keys; key++) {
            assertThat(jedis.get(key(key))).isEqualTo(value(key));
        }
    }

    private static byte[] key(int number) {
        return ("key" + number).getBytes(StandardCharsets.UTF_8);
    }

    /// Random, so that it is not compressed.
    private static byte[] value(int number) {
        byte[] value = new byte[VALUE_BYTES];
        new Random(number).nextBytes(value);
        return value;
    }

    private static long freeMib(Fleet fleet, int node) throws IOException {
        return Files.getFileStore(fleet.home(node)).getUsableSpace() >> 20;
    }

    private static void print(String line) {
        System.err.println("DiskReserveIT: " + line);
    }
}
