package dev.quorate.admin.backup;

import dev.quorate.node.Scheduler;
import dev.quorate.node.archive.ArchiveTiming;
import dev.quorate.node.archive.BackupCatalog;
import dev.quorate.node.archive.BackupDrafts;
import dev.quorate.node.archive.ObjectDrafts;
import dev.quorate.node.archive.StoredBackup;
import dev.quorate.node.objects.DirectoryStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/// Backups in a directory, where a rename hides them while they are incomplete: see
/// [UnfinishedBackup].
record DirectoryDrafts(Path directory) implements BackupDrafts {
    /// The drafts for any location.
    static BackupDrafts of(BackupCatalog catalog) {
        return catalog.root() instanceof DirectoryStore(Path path)
                ? new DirectoryDrafts(path)
                : new ObjectDrafts(catalog, Scheduler.system(), ArchiveTiming.DEFAULT);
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
        // after a kill, what is left has a temporary name
        try (UnfinishedBackup trash = UnfinishedBackup.begin(directory)) {
            Files.move(
                    ((DirectoryStore) backup.files()).path(),
                    trash.path().resolve("old"),
                    StandardCopyOption.ATOMIC_MOVE);
        } catch (NoSuchFileException _) {
            // another node has deleted it
        }
    }
}
