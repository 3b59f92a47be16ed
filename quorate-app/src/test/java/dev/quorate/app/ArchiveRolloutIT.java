package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.backup.ArchivedMoments;
import dev.quorate.node.archive.BackupCatalog;
import dev.quorate.node.objects.TargetAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.RedisClusterClient;

/// An archive that a release of cluster version 4 has begun has no hole through a rollout, its
/// rollback, and the change to segments.
@Tag("full")
class ArchiveRolloutIT {
    @TempDir private Path directory;

    private final List<String> keys = new ArrayList<>();

    @Test
    void aMomentAfterTheUpgradeIsRestoredFromTheBackupBeforeIt() throws Exception {
        ReleasedProgram release = ReleasedVersion.THIRD.program();
        Path backups = directory.resolve("backups");
        Instant moment;
        try (Fleet fleet = new Fleet(directory.resolve("three"), release, "--groups", "2")) {
            for (int i = 1; i <= Fleet.NODES; i++) {
                fleet.launch(i, release);
            }
            IntStream.rangeClosed(1, Fleet.NODES).forEach(fleet::awaitReady);
            fleet.run(1, "backup", backups.toString(), "--continuous").expect(0);
            archive(fleet, backups);
            restart(fleet, 1, backups);
            fleet.stop(1);
            fleet.launch(1, release);
            fleet.awaitReady(1);
            archive(fleet, backups);
            for (int i = 1; i <= Fleet.NODES; i++) {
                restart(fleet, i, backups);
            }
            await("a backup at version 5")
                    .atMost(Clusters.READY)
                    .until(() ->
                            BackupCatalog.at(TargetAddress.of(backups))
                                    .latest()
                                    .position()
                                    .isPresent());
            moment = archive(fleet, backups);
        }
        assertThat(ArchivedMoments.in(backups)).hasSize(1);
        String first =
                BackupCatalog.at(TargetAddress.of(backups))
                        .required()
                        .getFirst()
                        .backup()
                        .toString();
        try (Fleet one = new Fleet(directory.resolve("one"), 1, 1, 1, Map.of())) {
            one.startAll();
            one.run(1, "restore", first, "--at", moment.toString()).expect(0);
            try (RedisClusterClient jedis = one.jedis()) {
                assertThat(keys).allMatch(jedis::exists);
            }
        }
    }

    private void restart(Fleet fleet, int node, Path backups) throws IOException {
        fleet.stop(node);
        fleet.start(node);
        archive(fleet, backups);
    }

    /// Writes some keys, and waits until the archive has them.
    private Instant archive(Fleet fleet, Path backups) {
        try (RedisClusterClient jedis = Clusters.jedis(fleet.ready())) {
            for (int i = 0; i < 10; i++) {
                keys.add("key" + keys.size());
                await("a write")
                        .atMost(Clusters.READY)
                        .ignoreExceptions()
                        .until(() -> jedis.set(keys.getLast(), "value").equals("OK"));
            }
        }
        Instant moment = Instant.now().truncatedTo(ChronoUnit.MICROS);
        await("the archive has the moment")
                .atMost(Clusters.READY)
                .until(() ->
                        ArchivedMoments.in(backups).stream()
                                .anyMatch(span -> span.to().isAfter(moment)));
        return moment;
    }
}
