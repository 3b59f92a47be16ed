package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.internal.backups.archive.BackupCatalog;
import dev.quorate.internal.backups.jobs.ArchivedMoments;
import dev.quorate.internal.backups.objects.TargetAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.exceptions.JedisException;

/// The archive has no hole while groups are split and merged and the node that writes it is killed.
/// `-Darchive.seconds` repeats that for a while, with each node.
@Tag("full")
@Tag("always")
class ClusterArchiveIT {
    private static final int WRITERS = 3;

    @TempDir private Path directory;

    private final Map<String, Instant> acknowledged = new ConcurrentHashMap<>();
    private final AtomicBoolean isStopped = new AtomicBoolean();

    @Test
    void everyMomentCanBeRestored() throws Exception {
        Path backups = directory.resolve("backups");
        long endNanos =
                System.nanoTime() + TimeUnit.SECONDS.toNanos(Long.getLong("archive.seconds", 0));
        Instant moment;
        try (Fleet fleet = new Fleet(directory.resolve("three"), 2, Map.of())) {
            fleet.startAll();
            run(fleet, 1, "backup", backups.toString(), "--continuous");
            try (RedisClusterClient jedis = fleet.jedis();
                    ExecutorService writers = Executors.newVirtualThreadPerTaskExecutor()) {
                IntStream.range(0, WRITERS)
                        .forEach(writer -> writers.execute(() -> write(jedis, writer)));
                try {
                    int round = 0;
                    do {
                        disturb(fleet, round++);
                    } while (System.nanoTime() - endNanos < 0);
                    moment = awaitWrites();
                    awaitWrites();
                } finally {
                    isStopped.set(true);
                }
            }
            await("the archive has the moment")
                    .atMost(Clusters.READY)
                    .until(() -> ArchivedMoments.in(backups).getLast().to().isAfter(moment));
            run(fleet, 3, "backup", backups.toString(), "--stop");
        }
        assertThat(BackupCatalog.at(TargetAddress.of(backups)).required())
                .as("no hole has caused a backup")
                .hasSize(1);
        System.getLogger("archive")
                .log(
                        System.Logger.Level.INFO,
                        acknowledged.size() + " writes in " + ArchivedMoments.in(backups));
        try (Fleet fleet = new Fleet(directory.resolve("one"), 1, 1, 1, Map.of())) {
            fleet.startAll();
            run(fleet, 1, "restore", backups.toString(), "--at", moment.toString());
            try (RedisClusterClient jedis = fleet.jedis()) {
                assertThat(acknowledged.keySet())
                        .filteredOn(
                                key -> acknowledged.get(key).isBefore(moment) && !jedis.exists(key))
                        .isEmpty();
            }
        }
    }

    /// Kills a node during a split, at first the archive's writer.
    private void disturb(Fleet fleet, int round) throws IOException {
        int killed = 1 + round % Fleet.NODES;
        int other = 1 + killed % Fleet.NODES;
        String created = "g" + (3 + round);
        awaitWrites();
        run(fleet, other, "groups", "split", "g1");
        fleet.kill(killed);
        awaitWrites();
        fleet.start(killed);
        await("the split has ended")
                .atMost(Clusters.READY)
                .pollInterval(Duration.ofSeconds(1))
                .until(() ->
                        fleet.run(other, "groups", "merge", created, "g1", "--wait").exitCode()
                                == 0);
    }

    private static void run(Fleet fleet, int node, String... arguments) {
        Fleet.Ran ran = fleet.run(node, arguments);
        assertThat(ran.exitCode()).as(ran::errors).isZero();
    }

    private Instant awaitWrites() {
        int before = acknowledged.size();
        await("more writes").atMost(Clusters.READY).until(() -> acknowledged.size() > before + 100);
        return Instant.now().truncatedTo(ChronoUnit.MICROS);
    }

    private void write(RedisClusterClient jedis, int writer) {
        for (long i = 0; !isStopped.get(); i++) {
            try {
                jedis.set(writer + ":" + i, "value");
                acknowledged.put(writer + ":" + i, Instant.now());
            } catch (JedisException _) {
                // it may or may not be there
            }
        }
    }
}
