package dev.quorate.admin.backup;

import dev.quorate.admin.files.FileTree;
import dev.quorate.node.backup.BackupFailed;
import dev.quorate.storage.LockFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A backup while it is written. Its directory has a temporary name until it is complete, so that
/// neither a restore nor a retention script takes it for a backup.
///
/// The writer holds a file lock in the directory. A directory without a held lock was abandoned by
/// a killed process, whichever node that was.
final class UnfinishedBackup implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(UnfinishedBackup.class);
    private static final String PREFIX = ".unfinished-";
    private static final String LOCK = "lock";
    private static final int ATTEMPTS = 3;

    private final Path parent;
    private final Path root;
    private final LockFile lock;
    private final Instant begun = Instant.now();

    private UnfinishedBackup(Path parent, Path root, LockFile lock) {
        this.parent = parent;
        this.root = root;
        this.lock = lock;
    }

    /// Creates the temporary directory, which only its owner can read.
    static UnfinishedBackup begin(Path parent) throws IOException {
        Files.createDirectories(parent);
        // until the lock is held, another node may take the directory for an abandoned one
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            Path root = Files.createTempDirectory(parent, PREFIX);
            try {
                LockFile lock = LockFile.tryLock(root, LOCK);
                if (lock != null) {
                    return new UnfinishedBackup(parent, root, lock);
                }
            } catch (NoSuchFileException deleted) {
                continue;
            } catch (IOException failed) {
                FileTree.delete(root);
                throw failed;
            }
            FileTree.delete(root);
        }
        throw new BackupFailed("another node cleans up " + parent + ": retry the backup");
    }

    /// Whether some node is writing a backup in a directory.
    static boolean isWrittenIn(Path parent) throws IOException {
        return BackupDirectory.list(parent).stream()
                .anyMatch(one -> isUnfinished(one) && !isAbandoned(one));
    }

    /// Whether a directory has a temporary name.
    static boolean isUnfinished(Path directory) {
        return String.valueOf(directory.getFileName()).startsWith(PREFIX);
    }

    /// The temporary directories that no process writes.
    static List<Path> abandoned(Path parent) throws IOException {
        return BackupDirectory.list(parent).stream()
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
                FileTree.delete(one);
                LOG.info("Deleted the unfinished backup {}: its writer has ended", one);
            }
        } catch (IOException kept) {
            LOG.warn("Unfinished backups in {} were not deleted: {}", parent, kept.toString());
        }
    }

    /// Deletes the files of an earlier attempt, and returns the place for new ones.
    BackupDirectory emptied() throws IOException {
        for (Path file : BackupDirectory.list(root)) {
            if (!file.endsWith(LOCK)) {
                Files.delete(file);
            }
        }
        return new BackupDirectory(root);
    }

    /// Gives the complete backup its final name, durably.
    Path publish() throws IOException {
        Instant time = begun;
        while (Files.exists(parent.resolve(BackupWriter.NAME.format(time)))) {
            time = time.plusSeconds(1);
        }
        Path target = parent.resolve(BackupWriter.NAME.format(time));
        Files.move(root, target, StandardCopyOption.ATOMIC_MOVE);
        Files.delete(target.resolve(LOCK));
        BackupDirectory.force(parent);
        return target;
    }

    /// Deletes the backup unless it was published.
    @Override
    public void close() throws IOException {
        lock.close();
        FileTree.delete(root);
    }
}
