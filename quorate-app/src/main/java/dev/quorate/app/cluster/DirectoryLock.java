package dev.quorate.app.cluster;

import dev.quorate.internal.storage.LockFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Prevents two processes from using the same directory. The operating system releases the lock
/// when the process ends.
public final class DirectoryLock implements AutoCloseable {
    private final LockFile file;

    private DirectoryLock(LockFile file) {
        this.file = file;
    }

    /// Takes the lock, or fails at once.
    ///
    /// @param name name of the lock file
    /// @param refusal message for the case that another process holds the lock
    /// @throws IOException if the directory or the file cannot be used
    public static DirectoryLock take(Path directory, String name, String refusal)
            throws IOException {
        Files.createDirectories(directory);
        LockFile file = LockFile.tryLock(directory, name);
        if (file == null) {
            throw new CommandFailure(refusal);
        }
        return new DirectoryLock(file);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
