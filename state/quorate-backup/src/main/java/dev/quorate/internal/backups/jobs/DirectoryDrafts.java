package dev.quorate.internal.backups.jobs;

import dev.quorate.internal.backups.archive.ArchiveTiming;
import dev.quorate.internal.backups.archive.BackupCatalog;
import dev.quorate.internal.backups.archive.BackupDescription;
import dev.quorate.internal.backups.archive.BackupDrafts;
import dev.quorate.internal.backups.archive.ObjectDrafts;
import dev.quorate.internal.backups.archive.StoredBackup;
import dev.quorate.internal.backups.objects.DirectoryStore;
import dev.quorate.internal.backups.objects.ObjectStore;
import dev.quorate.internal.node.runtime.SystemScheduler;
import dev.quorate.internal.storage.files.DurableFiles;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/// Backups in a directory, where a rename hides them while they are incomplete: see
/// [UnfinishedBackup].
record DirectoryDrafts(Path directory) implements BackupDrafts {
    /// The drafts for any location.
    static BackupDrafts of(BackupCatalog catalog) {
        return catalog.root() instanceof DirectoryStore(Path path)
                ? new DirectoryDrafts(path)
                : new ObjectDrafts(catalog, SystemScheduler.INSTANCE, ArchiveTiming.DEFAULT);
    }

    @Override
    public Draft begin() throws IOException {
        return UnfinishedBackup.begin(directory);
    }

    @Override
    public boolean links() {
        return true;
    }

    @Override
    public boolean isWritten() throws IOException {
        return UnfinishedBackup.isWrittenIn(directory);
    }

    @Override
    public boolean mayComplete() throws IOException {
        return isWritten();
    }

    @Override
    public void deleteAbandoned() {
        UnfinishedBackup.deleteAbandoned(directory);
    }

    @Override
    public void delete(StoredBackup backup) throws IOException {
        List<ObjectStore.Listed> files = backup.files().list();
        if (!files.stream()
                .allMatch(file ->
                        StoredBackup.isOwnFile(file.name())
                                || file.name().equals(UnfinishedBackup.LOCK))) {
            // the folder stays for the files of others
            backup.files().delete(BackupDescription.FILE);
            for (ObjectStore.Listed file : files) {
                if (StoredBackup.isOwnFile(file.name())) {
                    backup.files().delete(file.name());
                }
            }
            return;
        }
        // after a kill, what is left has a temporary name
        try (UnfinishedBackup trash = UnfinishedBackup.begin(directory)) {
            DurableFiles.rename(
                    ((DirectoryStore) backup.files()).path(), trash.path().resolve("old"));
        } catch (NoSuchFileException _) {
            // another node has deleted it
        }
    }
}
