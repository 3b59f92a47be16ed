package dev.quorate.internal.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// An exclusive lock on a file. The operating system releases it when the process ends, however it
/// ends.
///
/// On POSIX systems a process loses all its locks on a file as soon as it closes any channel of
/// that file ([FileLock][java.nio.channels.FileLock], "Platform dependencies"). So the paths locked
/// by this process are registered here, and a second attempt is refused without opening the file.
///
/// Thread-safe.
public final class LockFile implements AutoCloseable {
    private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

    private final Path path;
    private final FileChannel channel;

    private LockFile(Path path, FileChannel channel) {
        this.path = path;
        this.channel = channel;
    }

    /// Locks a file, which is created if it does not exist. Does not wait.
    ///
    /// @return null if this or another process holds the lock
    /// @throws IOException if the directory does not exist or the file cannot be opened
    public static @Nullable LockFile tryLock(Path directory, String name) throws IOException {
        return tryLock(directory, name, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    }

    /// Whether this or another process holds the lock of a file. Does not create the file.
    ///
    /// @throws IOException if the file does not exist or cannot be opened
    public static boolean isHeld(Path directory, String name) throws IOException {
        try (LockFile free = tryLock(directory, name, StandardOpenOption.WRITE)) {
            return free == null;
        }
    }

    private static @Nullable LockFile tryLock(
            Path directory, String name, StandardOpenOption... options) throws IOException {
        // symbolic links to the directory must not give a file two names
        Path path = directory.toRealPath().resolve(name);
        if (!HELD.add(path)) {
            return null;
        }
        FileChannel channel = null;
        boolean locked = false;
        try {
            channel = FileChannel.open(path, options);
            locked = channel.tryLock() != null;
        } catch (OverlappingFileLockException _) {
            // locked by another copy of this class: closing the channel would release that lock
            channel = null;
        } finally {
            if (!locked) {
                HELD.remove(path);
                if (channel != null) {
                    channel.close();
                }
            }
        }
        return locked && channel != null ? new LockFile(path, channel) : null;
    }

    /// Releases the lock. Harmless when repeated.
    @Override
    public void close() throws IOException {
        if (channel.isOpen()) {
            try {
                channel.close();
            } finally {
                HELD.remove(path);
            }
        }
    }
}
