package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.internal.backups.archive.BackupCatalog;
import dev.quorate.internal.backups.jobs.ArchivedMoments;
import dev.quorate.internal.backups.jobs.BackupJobs;
import dev.quorate.internal.backups.jobs.BackupProgress;
import dev.quorate.internal.backups.jobs.RestorePoint;
import dev.quorate.internal.backups.objects.TargetAddress;
import dev.quorate.message.Write;
import dev.quorate.node.Quorate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An application's state leaves through a real S3 server, encrypted, and comes back.
@Tag("full")
@Tag("needs:QUORATE_TEST_WEED")
class ApplicationBucketIT {
    private static final Entity<Long> COUNTER =
            Entity.of("counter", 0L)
                    .onWrite(Add.class, (count, add) -> count.set(count.get() + add.amount()));

    @TempDir private Path directory;

    record Add(long amount) implements Write<Long> {}

    @Test
    void entitiesAndSequencesAreRestoredFromTheBucketAndTheKey() throws Exception {
        Path keys = Files.writeString(directory.resolve("keys"), "7".repeat(64));
        TargetAddress bucket =
                new TargetAddress("s3://" + LocalS3.BUCKET + "/shop", keys.toString());
        try (LocalS3 _ = new LocalS3(directory.resolve("s3"))) {
            try (Quorate node = start("old");
                    BackupJobs jobs = jobs(node)) {
                node.entity(COUNTER, "visits").ask(new Add(3));
                var _ = node.sequences().take("ids", 5_000);
                jobs.archive(bucket, 0);
                assertThat(result(jobs)).contains("It is encrypted with key");

                node.entity(COUNTER, "visits").once("later").ask(new Add(4));
                Instant written = Instant.now();
                await("the write is archived")
                        .atMost(Clusters.READY)
                        .until(() ->
                                ArchivedMoments.in(BackupCatalog.at(bucket))
                                        .getLast()
                                        .to()
                                        .isAfter(written));
            }
            try (Quorate node = start("new");
                    BackupJobs jobs = jobs(node)) {
                jobs.restore(bucket, new RestorePoint.Latest());
                var _ = result(jobs);

                assertThat(node.entity(COUNTER, "visits").once("later").ask(new Add(4)))
                        .isEqualTo(7);
                assertThat(node.entity(COUNTER, "visits").ask(new Add(1))).isEqualTo(8);
                assertThat(node.sequences().next("ids")).isGreaterThan(5_000);
            }
        }
    }

    private Quorate start(String name) {
        return Quorate.startSingle(directory.resolve(name), Entities.of(COUNTER));
    }

    private static BackupJobs jobs(Quorate node) throws IOException {
        return new BackupJobs(node, _ -> null, node.config().directory());
    }

    private static String result(BackupJobs jobs) {
        BackupProgress end =
                await().atMost(Clusters.READY)
                        .until(jobs::progress, progress -> !progress.isRunning());
        assertThat(end.state()).as(end.sentence()).isEqualTo("done");
        return end.sentence();
    }
}
