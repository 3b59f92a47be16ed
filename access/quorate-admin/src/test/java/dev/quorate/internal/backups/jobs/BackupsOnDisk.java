package dev.quorate.internal.backups.jobs;

import dev.quorate.internal.backups.archive.BackupCatalog;
import dev.quorate.internal.backups.archive.StoredBackup;
import dev.quorate.internal.backups.objects.DirectoryStore;
import dev.quorate.internal.backups.objects.Keyring;
import dev.quorate.internal.backups.objects.TargetAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// Reads backups without encryption in a directory.
final class BackupsOnDisk {
    private BackupsOnDisk() {}

    static BackupCatalog catalog(Path directory) {
        return new BackupCatalog(new DirectoryStore(directory), Keyring.NONE);
    }

    static StoredBackup stored(Path backup) {
        return new StoredBackup(new DirectoryStore(backup), Keyring.NONE);
    }

    /// The complete backups, the latest last.
    static List<Path> backupsIn(Path directory) throws IOException {
        return catalog(directory).all().stream()
                .map(one -> Path.of(one.backup().toString()))
                .toList();
    }

    static BackupReport report(Path directory, RestorePoint point) throws IOException {
        return BackupReport.of(TargetAddress.of(directory), point);
    }
}
