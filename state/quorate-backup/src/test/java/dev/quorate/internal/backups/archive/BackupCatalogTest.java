package dev.quorate.internal.backups.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.internal.backups.objects.DirectoryStore;
import dev.quorate.internal.backups.objects.Keyring;
import dev.quorate.types.ClusterId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Which folders count as backups, and whose they are.
class BackupCatalogTest {
    private static final ClusterId CLUSTER = new ClusterId(1, 2);

    @TempDir private Path directory;

    private BackupCatalog catalog() {
        return new BackupCatalog(new DirectoryStore(directory), Keyring.NONE);
    }

    private void describe(String name, ClusterId cluster, String keyId) throws IOException {
        describe(name, cluster, keyId, 0);
    }

    private void describe(String name, ClusterId cluster, String keyId, long stampMicros)
            throws IOException {
        BackupDescription description =
                new BackupDescription(
                        5,
                        name,
                        cluster.toString(),
                        0,
                        stampMicros,
                        "",
                        "",
                        keyId,
                        true,
                        0,
                        new TreeMap<>());
        Files.write(
                Files.createDirectory(directory.resolve(name)).resolve(BackupDescription.FILE),
                description.encode().toByteArray());
    }

    @Test
    void unfinishedAndAbandonedBackupsAreNotListed() throws IOException {
        describe(".unfinished-1", CLUSTER, "");
        describe("20260105-030000", CLUSTER, "");
        Files.write(
                Files.createDirectory(directory.resolve("20260106-030000"))
                        .resolve(BackupDescription.FILE),
                ObjectDrafts.ABANDONED.toByteArray());

        assertThat(catalog().all())
                .extracting(one -> one.description().id())
                .containsExactly("20260105-030000");
    }

    @Test
    void aClusterAddsNeitherToAnotherOnesBackupsNorInTheClearToEncryptedOnes() throws IOException {
        describe("20260105-030000", CLUSTER, "");
        catalog().requireTarget(CLUSTER);
        assertThatThrownBy(() -> catalog().requireTarget(new ClusterId(3, 4)))
                .hasMessageContaining("another cluster");

        describe("20260106-030000", CLUSTER, "key");
        assertThatThrownBy(() -> catalog().requireTarget(CLUSTER))
                .hasMessageContaining("are encrypted");
    }

    @Test
    void aCleanerLeavesABackupThatHasBecomeComplete() throws IOException {
        describe("20260105-030000", CLUSTER, "");
        Path rows = Files.createFile(directory.resolve("20260105-030000/vshard-0000-00000"));

        ObjectDrafts.abandon(new DirectoryStore(rows.getParent()));

        assertThat(rows).exists();
    }

    /// Rule B3: otherwise a restore would load old data.
    @Test
    void theLatestBackupIsThatWithTheLatestData() throws IOException {
        describe("before-upgrade", CLUSTER, "", 1);
        describe("20260106-030000", CLUSTER, "", 2);
        describe("20260105-030000", CLUSTER, "", 3);
        assertThat(catalog().all())
                .extracting(BackupCatalog.Entry::name)
                .containsExactly("before-upgrade", "20260106-030000", "20260105-030000");
    }

    /// Rule B6.
    @Test
    void aLocationWhoseClaimHasExpiredBelongsToTheClusterOfItsLatestBackup() throws IOException {
        describe("20260105-030000", CLUSTER, "");

        assertThat(new LocationClaim(catalog(), CLUSTER).isHeld()).isTrue();
        assertThat(new LocationClaim(catalog(), new ClusterId(3, 4)).isHeld()).isFalse();
    }
}
