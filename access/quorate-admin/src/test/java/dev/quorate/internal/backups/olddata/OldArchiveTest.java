package dev.quorate.internal.backups.olddata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.internal.backups.archive.BackupCatalog;
import dev.quorate.internal.backups.jobs.BackupJobs;
import dev.quorate.internal.backups.objects.TargetAddress;
import dev.quorate.internal.metadata.ArchiveSettings;
import dev.quorate.internal.types.Hash64;
import dev.quorate.kv.KvStateMachines;
import dev.quorate.node.Quorate;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// An archive that was running when the nodes of an old cluster version stopped.
@Tag("full")
class OldArchiveTest {
    @TempDir private Path directory;

    /// @param isOfCluster as at cluster version 4; before, an archive belongs to one node
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void itContinuesInSegments(boolean isOfCluster) throws IOException {
        Path backups = directory.resolve("backups");
        try (KvStateMachines machines = KvStateMachines.memory(directory.resolve("data"));
                Quorate node = Quorate.startSingle(directory.resolve("node"), machines)) {
            long endMicros = node.internal().clusterMicros();
            String sequence;
            try (ChangeWriter old = new ChangeWriter(backups)) {
                old.write(List.of(), endMicros);
                sequence = old.position().sequence();
            }
            if (isOfCluster) {
                Bytes lineage = Bytes.utf8(ArchiveSettings.lineage(node.metadata().view()));
                Files.write(
                        backups.resolve("changes/writer"),
                        List.of("id", sequence, Long.toHexString(Hash64.of(lineage))));
                node.settings().set(ArchiveSettings.ARCHIVE, backups + "\nid");
            } else {
                Files.writeString(directory.resolve("archive"), backups + "\n");
            }

            try (BackupJobs jobs = new BackupJobs(node, _ -> null, directory)) {
                await().atMost(Duration.ofMinutes(1))
                        .until(() -> !jobs.progress().archive().until().isEmpty());
            }

            assertThat(BackupCatalog.at(TargetAddress.of(backups)).all()).isNotEmpty();
            assertThat(directory.resolve("archive")).doesNotExist();
            // a segment is named after the end of the one before it
            assertThat(Files.exists(backups.resolve("changes/%018d".formatted(endMicros))))
                    .isEqualTo(isOfCluster);
        }
    }
}
