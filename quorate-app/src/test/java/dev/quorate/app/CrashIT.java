package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.RedisClusterClient;

/// Kills nodes with `kill -9` at random times while clients write. No acknowledged write may be
/// lost, the cluster must continue, and the histories of clients with common keys must be
/// linearizable.
///
/// Each round kills one node, different from the last one, so that the next round has a majority
/// only if that node has recovered. Then it kills all nodes at once. A node may be killed again
/// while it starts.
///
/// More rounds: `./build crash --rounds N`. Same random choices: `-Dtest.seed=SEED`.
@Tag("full")
@Tag("always")
class CrashIT {
    private static final int GROUPS = 16;
    private static final int WRITERS = 6;
    private static final int WRITES_MIN = 200;
    private static final int IDLE_MILLIS_MAX = 1_000;
    private static final int START_MILLIS_MAX = 4_000;
    // leaves processor time for the nodes that start
    private static final Duration BETWEEN_WRITES = Duration.ofMillis(5);
    private static final Duration WRITABLE = Duration.ofSeconds(60);

    private final long seed = Long.getLong("test.seed", 1);
    private final Random random = new Random(seed);

    /// Kept after a failure, for the logs of the nodes.
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    void noAcknowledgedWriteIsLostWhenNodesAreKilled() throws Exception {
        int rounds = Integer.getInteger("crash.rounds", 3);
        print(rounds + " rounds, -Dtest.seed=" + seed + ", in " + directory);
        try (Fleet fleet = new Fleet(directory, GROUPS, Map.of("links.udp-payload", "8900"))) {
            fleet.startAll();
            try (RedisClusterClient jedis = fleet.jedis();
                    RedisClusterClient singleAttempt =
                            fleet.singleAttemptJedis(Duration.ofSeconds(2));
                    HotKeys hot = new HotKeys(singleAttempt);
                    Writers writers = new Writers(jedis, "crash", WRITERS, 16, BETWEEN_WRITES)) {
                int node = 1 + random.nextInt(Fleet.NODES);
                for (int round = 0; round < rounds; round++) {
                    node = 1 + (node + random.nextInt(Fleet.NODES - 1)) % Fleet.NODES;
                    long start = System.nanoTime();
                    writers.awaitMore(WRITES_MIN);
                    killOne(fleet, node, jedis, writers, round);
                    writers.awaitMore(WRITES_MIN);
                    killAll(fleet, round);
                    print(
                            "round %d took %d ms; %d writes acknowledged so far"
                                    .formatted(round, millisSince(start), writers.acknowledged()));
                }
                writers.awaitMore(WRITES_MIN);
                writers.stop();
                List<String> lost = writers.lost();
                print(
                        "%d acknowledged writes read back, %d lost"
                                .formatted(writers.acknowledged(), lost.size()));
                assertThat(lost).as("-Dtest.seed=" + seed).isEmpty();
                hot.assertLinearizable();
            }
        }
    }

    private void killOne(
            Fleet fleet, int node, RedisClusterClient jedis, Writers writers, int round)
            throws Exception {
        waitRandomly(fleet, node, IDLE_MILLIS_MAX);
        fleet.kill(node);
        List<Long> millis =
                awaitEveryGroupWritable(jedis, round).values().stream().sorted().toList();
        print(
                "round %d: node %d killed; %d groups writable after %d ms (median), %d ms (last)"
                        .formatted(
                                round,
                                node,
                                millis.size(),
                                millis.get(millis.size() / 2),
                                millis.getLast()));
        writers.awaitMore(WRITES_MIN);
        fleet.launch(node);
        killDuringStart(fleet, node, round);
        fleet.awaitReady(node);
    }

    private void killAll(Fleet fleet, int round) throws IOException {
        waitRandomly(fleet, 1, IDLE_MILLIS_MAX);
        fleet.killAll();
        long start = System.nanoTime();
        for (int node = 1; node <= Fleet.NODES; node++) {
            fleet.launch(node);
        }
        killDuringStart(fleet, 1 + random.nextInt(Fleet.NODES), round);
        for (int node = 1; node <= Fleet.NODES; node++) {
            fleet.awaitReady(node);
        }
        print(
                "round %d: all nodes killed; ready again after %d ms"
                        .formatted(round, millisSince(start)));
    }

    /// Kills a starting node with a probability of 50 %, and starts it again.
    private void killDuringStart(Fleet fleet, int node, int round) throws IOException {
        if (random.nextBoolean()) {
            int millis = waitRandomly(fleet, node, START_MILLIS_MAX);
            fleet.kill(node);
            fleet.launch(node);
            print("round %d: node %d killed %d ms after its start".formatted(round, node, millis));
        }
    }

    /// Waits a random time, in which a node must not end.
    private int waitRandomly(Fleet fleet, int node, int millisMax) {
        int millis = random.nextInt(millisMax);
        assertThat(fleet.endsWithin(node, Duration.ofMillis(millis)))
                .as(() -> "node " + node + " ended by itself: " + fleet.lastOutput(node))
                .isFalse();
        return millis;
    }

    /// Writes to each group until a write succeeds.
    ///
    /// @return the milliseconds until then, by group
    private static ConcurrentSkipListMap<Integer, Long> awaitEveryGroupWritable(
            RedisClusterClient jedis, int round) throws Exception {
        ConcurrentSkipListMap<Integer, Long> millis = new ConcurrentSkipListMap<>();
        long start = System.nanoTime();
        List<Future<?>> probes = new ArrayList<>();
        try (ExecutorService probing = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int group = 1; group <= GROUPS; group++) {
                int id = group;
                String key = Clusters.keyOf(group, GROUPS, "probe:" + round + ":");
                probes.add(
                        probing.submit(() -> {
                            await("group " + id + " accepts writes")
                                    .atMost(WRITABLE)
                                    .pollInterval(Duration.ofMillis(20))
                                    .ignoreExceptions()
                                    .until(() -> "OK".equals(jedis.set(key, "probe")));
                            millis.put(id, (System.nanoTime() - start) / 1_000_000);
                        }));
            }
        }
        for (Future<?> probe : probes) {
            probe.get();
        }
        return millis;
    }

    private static long millisSince(long startNanos) {
        return (System.nanoTime() - startNanos) / 1_000_000;
    }

    private static void print(String line) {
        System.err.println("CrashIT: " + line);
    }
}
