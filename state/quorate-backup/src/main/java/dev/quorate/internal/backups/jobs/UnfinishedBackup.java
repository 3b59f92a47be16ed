package dev.quorate.internal.backups.jobs;

import dev.quorate.internal.backups.archive.BackupCatalog;
import dev.quorate.internal.backups.archive.BackupDescription;
import dev.quorate.internal.backups.archive.BackupDrafts;
import dev.quorate.internal.backups.archive.StoredBackup;
import dev.quorate.internal.backups.export.BackupFailed;
import dev.quorate.internal.backups.objects.DirectoryStore;
import dev.quorate.internal.backups.objects.ObjectStore;
import dev.quorate.internal.storage.LockFile;
import dev.quorate.internal.storage.files.DurableFiles;
import dev.quorate.internal.storage.files.DurableFiles.Readers;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A backup while it is written. Its directory has a temporary name until it is complete, so that
/// neither a restore nor a retention script takes it for a backup.
///
/// The writer holds a file lock in the directory. A directory without a held lock was abandoned by
/// a killed process, whichever node that was.
final class UnfinishedBackup implements BackupDrafts.Draft {
    private static final Logger LOG = LoggerFactory.getLogger(UnfinishedBackup.class);
    static final String LOCK = "lock";
    private static final String FILES = "files";
    private static final int ATTEMPTS = 3;

    private final Path parent;
    private final Path root;

    /// Beside the lock, because Windows renames no directory with an open file.
    private final Path files;

    private final LockFile lock;
    private final Instant begun = Instant.now();

    private UnfinishedBackup(Path parent, Path root, LockFile lock) {
        this.parent = parent;
        this.root = root;
        files = root.resolve(FILES);
        this.lock = lock;
    }

    /// Creates the temporary directory, which only its owner can read.
    static UnfinishedBackup begin(Path parent) throws IOException {
        Files.createDirectories(parent);
        // until the lock is held, another node may take the directory for an abandoned one
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            Path root = Files.createTempDirectory(parent, BackupCatalog.UNFINISHED);
            try {
                LockFile lock = LockFile.tryLock(root, LOCK);
                if (lock != null) {
                    return new UnfinishedBackup(parent, root, lock).withDirectory();
                }
            } catch (NoSuchFileException deleted) {
                continue;
            } catch (IOException failed) {
                DurableFiles.deleteTree(root);
                throw failed;
            }
            DurableFiles.deleteTree(root);
        }
        throw new BackupFailed("another node cleans up " + parent + ": retry the backup");
    }

    private UnfinishedBackup withDirectory() throws IOException {
        try {
            DurableFiles.createPrivateDirectory(files);
            return this;
        } catch (IOException failed) {
            lock.close();
            throw failed;
        }
    }

    /// Whether some node is writing a backup in a directory.
    static boolean isWrittenIn(Path parent) throws IOException {
        return BackupTargets.list(parent).stream()
                .anyMatch(one -> isUnfinished(one) && !isAbandoned(one));
    }

    /// Whether a directory has a temporary name.
    static boolean isUnfinished(Path directory) {
        return String.valueOf(directory.getFileName()).startsWith(BackupCatalog.UNFINISHED);
    }

    /// The temporary directories that no process writes.
    static List<Path> abandoned(Path parent) throws IOException {
        return BackupTargets.list(parent).stream()
                .filter(one -> isUnfinished(one) && isAbandoned(one))
                .toList();
    }

    private static boolean isAbandoned(Path directory) {
        try {
            return !LockFile.isHeld(directory, LOCK);
        } catch (IOException missingOrReadOnly) {
            return Files.exists(directory);
        }
    }

    /// Deletes what killed processes have left. A failure is only logged.
    static void deleteAbandoned(Path parent) {
        try {
            for (Path one : abandoned(parent)) {
                DurableFiles.deleteTree(one);
                LOG.info("Deleted the unfinished backup {}: its writer has ended", one);
            }
        } catch (IOException kept) {
            LOG.warn("Unfinished backups in {} were not deleted: {}", parent, kept.toString());
        }
    }

    /// The temporary directory.
    Path path() {
        return files;
    }

    @Override
    public void write(String name, Bytes content) throws IOException {
        DurableFiles.writeNew(files.resolve(name), content, Readers.OWNER);
    }

    @Override
    public boolean link(String name, StoredBackup earlier, String earlierName) {
        if (!(earlier.files() instanceof DirectoryStore(Path directory))) {
            return false;
        }
        try {
            Path file = directory.resolve(earlierName);
            // earlier releases wrote files that others can read
            DurableFiles.restrictToOwner(file);
            Files.createLink(files.resolve(name), file);
            return true;
        } catch (IOException | UnsupportedOperationException unusable) {
            // the file system has no links, or not so many for one file
            return false;
        }
    }

    /// Gives the complete backup its final name, durably.
    @Override
    public ObjectStore publish(Bytes description) throws IOException {
        write(BackupDescription.FILE, description);
        DurableFiles.sync(files);
        Instant time = begun;
        while (Files.exists(parent.resolve(BackupCatalog.NAME.format(time)))) {
            time = time.plusSeconds(1);
        }
        Path target = parent.resolve(BackupCatalog.NAME.format(time));
        DurableFiles.rename(files, target);
        DurableFiles.sync(parent);
        return new DirectoryStore(target);
    }

    /// Deletes the backup unless it was published.
    @Override
    public void close() throws IOException {
        lock.close();
        DurableFiles.deleteTree(root);
    }
}
