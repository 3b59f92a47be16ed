package dev.quorate.admin.backup;

import dev.quorate.storage.LockFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Chooses the node that writes the archive at cluster version 4: one that finds the archive's id
/// in a file of the directory, and gets that file's lock. On a shared file system any node can take
/// over.
final class DirectoryClaim implements AutoCloseable {
    private final Path file;
    private final String id;
    private final LockFile lock;

    private DirectoryClaim(Path file, String id, LockFile lock) {
        this.file = file;
        this.id = id;
        this.lock = lock;
    }

    /// Marks the directory of a file as that of a job, unless it is already.
    static void offer(Path file, String id) throws IOException {
        if (!isOffered(file, id)) {
            BackupTargets.write(file, id + "\n");
        }
    }

    /// Whether this node has the directory of a job.
    static boolean isOffered(Path file, String id) throws IOException {
        return Files.isRegularFile(file) && Files.readString(file).startsWith(id + "\n");
    }

    /// Takes the job; null if this node lacks the directory, or another one does the job.
    static @Nullable DirectoryClaim take(Path file, String id) throws IOException {
        LockFile lock =
                isOffered(file, id)
                        ? LockFile.tryLock(file.resolveSibling(""), file.getFileName() + ".lock")
                        : null;
        return lock == null ? null : new DirectoryClaim(file, id, lock);
    }

    /// What the last holder has noted.
    static List<String> notes(Path file, String id) throws IOException {
        return isOffered(file, id) ? Files.readString(file).lines().skip(1).toList() : List.of();
    }

    /// Leaves lines for the next holder, durably.
    void note(String... lines) throws IOException {
        BackupTargets.write(file, id + "\n" + String.join("\n", lines) + "\n");
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
