package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.types.ClusterVersion;
import dev.quorate.types.KeySlot;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;

/// Five nodes under pipelined load, with `kill -9`, moves of vShards and backups at the same time.
/// Ends with a clean history and equal replicas.
///
/// `-Dsoak.seconds` sets the duration of the faults. With `-Dsoak.from=24ff7e1`, that release
/// founds the cluster, and the nodes are upgraded one by one meanwhile.
@Tag("full")
class SoakIT {
    private static final int NODES = 5;
    private static final int GROUPS = 3;
    private static final List<String> TAGS = List.of("{a}", "{b}", "{c}");
    private static final Duration FAULTS = Duration.ofSeconds(Long.getLong("soak.seconds", 20));

    private final long seed = Long.getLong("soak.seed", new Random().nextLong());
    private final Random random = new Random(seed);
    private final Map<Integer, ReleasedProgram> old = new ConcurrentSkipListMap<>();
    private final List<String> plain = new ArrayList<>();
    private final List<SoakClient> clients = new ArrayList<>();
    private final Map<Integer, Integer> owners = new HashMap<>();
    private final AtomicInteger moves = new AtomicInteger();
    private final AtomicInteger backups = new AtomicInteger();
    private final AtomicReference<Throwable> failure = new AtomicReference<>();
    private int kills;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    void noWriteIsLostDoubledOrReorderedAndTheReplicasAreEqual() throws Exception {
        print("seed " + seed + ", nodes in " + directory);
        try (Fleet fleet = found()) {
            for (int i = 1; i <= NODES; i++) {
                plain.add(fleet.addPlainPort(i));
                launch(fleet, i);
            }
            IntStream.rangeClosed(1, NODES).forEach(fleet::awaitReady);
            try (ScheduledExecutorService threads =
                    Executors.newScheduledThreadPool(2 * TAGS.size() + 2)) {
                startClients(fleet, threads);
                repeat(threads, Duration.ofMillis(500), () -> move(fleet));
                repeat(threads, FAULTS.dividedBy(40).plusSeconds(3), () -> backUp(fleet));
                killNodes(fleet);
                awaitUnlessFailed(
                        "a move and a backup", () -> moves.get() > 0 && backups.get() > 0);
            } finally {
                clients.forEach(SoakClient::close);
                clients.forEach(client -> print(client.describe()));
                print(
                        "%d kills, %d moves, %d backups"
                                .formatted(kills, moves.get(), backups.get()));
            }
            requireNoFailure();
            verify(fleet);
        }
    }

    private Fleet found() throws IOException {
        String from = System.getProperty("soak.from", "");
        if (from.isEmpty()) {
            return new Fleet(
                    directory.resolve("nodes"), NODES, 3, GROUPS, Map.of("check.interval", "5s"));
        }
        ReleasedProgram release = ReleasedProgram.build(from);
        IntStream.rangeClosed(1, NODES).forEach(i -> old.put(i, release));
        return new Fleet(
                directory.resolve("nodes"),
                NODES,
                release,
                "--groups",
                Integer.toString(GROUPS),
                "--replication-factor",
                "3");
    }

    private void launch(Fleet fleet, int node) throws IOException {
        ReleasedProgram release = old.get(node);
        if (release == null) {
            fleet.launch(node);
        } else {
            fleet.launch(node, release);
        }
    }

    private void startClients(Fleet fleet, ScheduledExecutorService threads) {
        List<String> cluster = IntStream.rangeClosed(1, NODES).mapToObj(fleet::redis).toList();
        // leaves CPU time to the nodes that start
        Duration pause = Duration.ofMillis(30);
        for (String tag : TAGS) {
            SoakClient one =
                    new SoakClient(tag + "plain:", plain, old::containsKey, random.nextLong());
            SoakClient other =
                    new SoakClient(tag + "cluster:", cluster, old::containsKey, random.nextLong());
            clients.addAll(List.of(one, other));
            repeat(threads, pause, () -> one.step(other));
            repeat(threads, pause, () -> other.step(one));
        }
    }

    private void repeat(ScheduledExecutorService threads, Duration pause, Runnable step) {
        Runnable watched =
                () -> {
                    try {
                        step.run();
                    } catch (RuntimeException | Error e) {
                        failure.compareAndSet(null, e);
                        throw e;
                    }
                };
        var _ = threads.scheduleWithFixedDelay(watched, 0, pause.toMillis(), TimeUnit.MILLISECONDS);
    }

    /// Kills one node at a time. Upgrades are spread so that some time remains before and after
    /// them.
    private void killNodes(Fleet fleet) throws IOException {
        long beganNanos = System.nanoTime();
        awaitWrites();
        do {
            int upgraded = NODES - old.size();
            boolean upgrades =
                    !old.isEmpty()
                            && System.nanoTime() - beganNanos
                                    > FAULTS.toNanos() / (NODES + 2) * (upgraded + 1);
            int node = upgrades ? upgraded + 1 : anyNode();
            fleet.kill(node);
            kills++;
            if (upgrades) {
                old.remove(node);
                print("node " + node + " is upgraded");
            }
            if (random.nextBoolean()) {
                awaitWrites();
            }
            launch(fleet, node);
            fleet.awaitReady(node);
            awaitWrites();
        } while (!old.isEmpty() || System.nanoTime() - beganNanos < FAULTS.toNanos());
    }

    private void awaitWrites() {
        List<Long> before = clients.stream().map(SoakClient::acknowledged).toList();
        awaitUnlessFailed(
                "writes of all clients",
                () ->
                        IntStream.range(0, clients.size())
                                .allMatch(
                                        i -> clients.get(i).acknowledged() > before.get(i) + 100));
    }

    private void awaitUnlessFailed(String what, BooleanSupplier condition) {
        await(what)
                .atMost(Clusters.READY)
                .until(() -> failure.get() != null || condition.getAsBoolean());
        requireNoFailure();
    }

    private void requireNoFailure() {
        if (failure.get() != null) {
            throw new AssertionError(
                    "with old nodes " + old.keySet() + ": " + failure.get(), failure.get());
        }
    }

    /// Fails if its node is killed meanwhile, as a backup does.
    private void move(Fleet fleet) {
        int vshard =
                KeySlot.vshardOf(
                                TAGS.get(random.nextInt(TAGS.size()))
                                        .getBytes(StandardCharsets.UTF_8))
                        .value();
        int from = owners.getOrDefault(vshard, 1 + vshard % GROUPS);
        int to = 1 + (from + random.nextInt(GROUPS - 1)) % GROUPS;
        if (fleet.run(
                                anyNode(),
                                "groups",
                                "move",
                                Integer.toString(vshard),
                                "--to",
                                Integer.toString(to),
                                "--wait",
                                "--timeout",
                                "30s")
                        .exitCode()
                == 0) {
            owners.put(vshard, to);
            moves.incrementAndGet();
        }
    }

    private void backUp(Fleet fleet) {
        if (fleet.run(anyNode(), "backup", directory.resolve("backups").toString()).exitCode()
                == 0) {
            backups.incrementAndGet();
        }
    }

    private void verify(Fleet fleet) {
        await("the upgrade")
                .atMost(Clusters.READY)
                .until(() ->
                        fleet.run(1, "upgrade", "status")
                                .out()
                                .contains("uses version " + ClusterVersion.LATEST));
        try (Jedis jedis =
                new Jedis(
                        HostAndPort.from(plain.getFirst()),
                        DefaultJedisClientConfig.builder().timeoutMillis(60_000).build())) {
            clients.forEach(client -> client.verify(jedis));
        }
        print(fleet.run(anyNode(), "check").expect(0));
        // the clean check would hide an earlier mismatch
        for (int i = 1; i <= NODES; i++) {
            assertThat(fleet.home(i).resolve("node.log"))
                    .content()
                    .doesNotContainPattern("replicas of g\\d+ differ");
        }
    }

    private int anyNode() {
        return 1 + random.nextInt(NODES);
    }

    private static void print(String line) {
        System.err.println("SoakIT: " + line);
    }
}
