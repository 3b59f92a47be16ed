package dev.quorate.internal.backups.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.internal.backups.objects.DirectoryStore;
import dev.quorate.internal.backups.objects.Keyring;
import dev.quorate.internal.node.BackupCut;
import dev.quorate.internal.node.runtime.SystemScheduler;
import dev.quorate.node.Quorate;
import dev.quorate.service.Services;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
class BackupCompletionTest {
    private static final String ROWS = "vshard-0000-00000";

    @TempDir private Path directory;

    /// Rule A6: otherwise the only intact backup would be deleted.
    @Test
    void anOlderBackupIsDeletedOnlyAfterANewOneWasReadBack(@TempDir Path data) throws IOException {
        Path old = write("20260105-030000", 1);
        Path damaged = write("20260106-030000", 2);
        Files.writeString(damaged.resolve(ROWS), "raws");
        BackupCatalog catalog = new BackupCatalog(new DirectoryStore(directory), Keyring.NONE);
        try (Quorate node = Quorate.startSingle(data, Services.of())) {
            BackupCompletion completion =
                    new BackupCompletion(hostOn(node, catalog), catalog, ArchiveTiming.DEFAULT);

            assertThatThrownBy(() -> keepOnly(damaged, completion))
                    .hasMessageContaining("could not be read back");
            assertThat(old.resolve(ROWS)).exists();

            keepOnly(write("20260107-030000", 3), completion);
            assertThat(old.resolve(ROWS)).doesNotExist();
        }
    }

    /// Otherwise a restore of the wrong moment would delete the base of the right one.
    @Test
    void theBackupsAfterRestoresDisplaceNoOtherForADay() throws IOException {
        long hour = ArchiveTiming.micros(Duration.ofHours(1));
        Path older = write("20260104-030000", 0);
        Path base = write("20260105-030000", 24 * hour);
        Path first = write("20260106-020000", 47 * hour);
        BackupCatalog catalog = new BackupCatalog(new DirectoryStore(directory), Keyring.NONE);
        BackupRetention retention =
                new BackupRetention(
                        catalog,
                        new ObjectDrafts(catalog, SystemScheduler.INSTANCE, ArchiveTiming.DEFAULT));
        Path second = write("20260106-040000", 49 * hour);

        int deleted =
                retention.keepLatest(
                        new StoredBackup(new DirectoryStore(second), Keyring.NONE).described(),
                        1,
                        24 * hour,
                        List.of());

        assertThat(deleted).isOne();
        assertThat(older.resolve(ROWS)).doesNotExist();
        assertThat(List.of(base, first, second)).allMatch(one -> Files.exists(one.resolve(ROWS)));
    }

    private static void keepOnly(Path backup, BackupCompletion completion) throws IOException {
        StoredBackup stored = new StoredBackup(new DirectoryStore(backup), Keyring.NONE);
        completion.keepLatest(stored, 1, Duration.ZERO, /* isArchived= */ true, _ -> {});
    }

    private Path write(String name, long stampMicros) throws IOException {
        Path folder = Files.createDirectory(directory.resolve(name));
        String sums = StoredBackup.sumOf(Bytes.utf8("rows")) + "  " + ROWS + "\n";
        Files.writeString(folder.resolve(ROWS), "rows");
        Files.writeString(folder.resolve(StoredBackup.SUMS), sums);
        String checksums = StoredBackup.sumOf(Bytes.utf8(sums));
        BackupDescription description =
                new BackupDescription(
                        5, name, "c", 1, stampMicros, "", checksums, "", true, 0, new TreeMap<>());
        Files.write(folder.resolve(BackupDescription.FILE), description.encode().toByteArray());
        return folder;
    }

    private static ArchiveHost hostOn(Quorate node, BackupCatalog catalog) {
        InvocationHandler calls =
                (_, method, _) ->
                        switch (method.getName()) {
                            case "state" -> BackupCut.of(node);
                            case "drafts" ->
                                    new ObjectDrafts(
                                            catalog,
                                            SystemScheduler.INSTANCE,
                                            ArchiveTiming.DEFAULT);
                            case "publish" -> null;
                            default -> throw new UnsupportedOperationException(method.getName());
                        };
        return (ArchiveHost)
                Proxy.newProxyInstance(
                        ArchiveHost.class.getClassLoader(),
                        new Class<?>[] {ArchiveHost.class},
                        calls);
    }
}
