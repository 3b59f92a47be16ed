package dev.quorate.internal.storage;

import dev.quorate.internal.storage.files.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A directory of the file system as a [Disk].
///
/// Opened for writing, it holds a lock, so that no two processes write to one directory. After a
/// failed write or force every later call fails too, except after [#ofReplaceable]: then only the
/// affected file is lost.
///
/// Blocking. Several threads may use it at once, each on files of its own.
public final class FileDisk implements Disk, AutoCloseable {
    /// No limit but the capacity of the file system.
    public static final long NO_QUOTA = Long.MAX_VALUE;

    private static final String LOCK = "lock";
    private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(1 << 20);

    /// How much of a new file is written before it is forced: the rest would delay the force of
    /// other files.
    private static final int FORCED_BYTES = 8 << 20;

    /// Smallest unit that the system reads, so the least that a bad sector makes unreadable.
    private static final int PAGE_BYTES = 4096;

    private final Path directory;
    private final @Nullable LockFile lock;

    /// Open handle of the directory: names can be forced even when no file descriptor is left.
    private final @Nullable FileChannel names;

    private final long quotaBytes;
    private final Map<String, FileChannel> open = new ConcurrentHashMap<>();
    private volatile @Nullable String failure;
    private volatile boolean losesFiles;
    private volatile String trouble = "";

    private FileDisk(
            Path directory, @Nullable LockFile lock, @Nullable FileChannel names, long quotaBytes) {
        this.directory = directory;
        this.lock = lock;
        this.names = names;
        this.quotaBytes = quotaBytes;
    }

    /// Opens a directory of files that can be fetched again and are verified by their content. A
    /// file whose write or force failed is deleted, because its content is undefined; all others
    /// stay usable.
    ///
    /// @throws StorageFailure if another process holds it, or it cannot be opened
    public static FileDisk ofReplaceable(Path directory) {
        FileDisk disk = open(directory);
        disk.losesFiles = true;
        return disk;
    }

    /// Opens a directory for reading and writing, creating it if need be, and locks it.
    ///
    /// @throws StorageFailure if another process holds it, or it cannot be opened
    public static FileDisk open(Path directory) {
        return open(directory, NO_QUOTA);
    }

    /// Opens a directory whose files may take at most `quotaBytes` together; above that the disk
    /// counts as full.
    ///
    /// @throws StorageFailure if another process holds it, or it cannot be opened
    public static FileDisk open(Path directory, long quotaBytes) {
        try {
            Files.createDirectories(directory);
            LockFile lock = LockFile.tryLock(directory, LOCK);
            if (lock == null) {
                throw new StorageFailure(
                        directory + " is in use by another process; stop that one first");
            }
            return new FileDisk(directory, lock, openNames(directory, lock), quotaBytes);
        } catch (IOException e) {
            throw new StorageFailure("cannot open the directory " + directory + ": " + e, e);
        }
    }

    private static @Nullable FileChannel openNames(Path directory, LockFile lock)
            throws IOException {
        try {
            return DurableFiles.openForSync(directory);
        } catch (IOException e) {
            lock.close();
            throw e;
        }
    }

    /// Whether a process has opened the directory for writing.
    public static boolean isInUse(Path directory) {
        try (LockFile free = LockFile.tryLock(directory, LOCK)) {
            return free == null;
        } catch (IOException missingOrReadOnly) {
            return false;
        }
    }

    /// Opens a directory for inspection: no lock is taken, and nothing can be changed.
    ///
    /// @throws StorageFailure if there is no such directory
    public static FileDisk readOnly(Path directory) {
        if (!Files.isDirectory(directory)) {
            throw new StorageFailure("there is no directory " + directory);
        }
        FileDisk disk = new FileDisk(directory, null, null, NO_QUOTA);
        disk.failure = directory + " was opened for inspection only";
        return disk;
    }

    @Override
    public List<String> list() {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(Files::isRegularFile)
                    .map(file -> file.getFileName().toString())
                    .filter(name -> !name.equals(LOCK))
                    .sorted()
                    .toList();
        } catch (IOException | UncheckedIOException e) {
            throw new StorageFailure("cannot list " + directory + ": " + e, e);
        }
    }

    @Override
    public long size(String file) {
        try {
            return Files.size(directory.resolve(file));
        } catch (NoSuchFileException e) {
            return -1;
        } catch (IOException e) {
            throw failed("read the size of", file, e);
        }
    }

    @Override
    public int read(String file, long offset, ByteBuffer target) {
        int total = 0;
        try {
            FileChannel channel = channel(file);
            while (target.hasRemaining()) {
                int read = read(channel, file, offset + total, target);
                if (read < 0) {
                    break;
                }
                total += read;
            }
            return total;
        } catch (IOException e) {
            throw new StorageFailure("cannot read " + directory.resolve(file) + ": " + e, e);
        }
    }

    /// Reads up to a bad sector succeed in part; the next read, which starts at it, fails.
    private int read(FileChannel channel, String file, long at, ByteBuffer target)
            throws ClosedChannelException {
        try {
            return channel.read(target, at);
        } catch (ClosedChannelException closed) {
            throw closed;
        } catch (IOException bad) {
            long to = (at / PAGE_BYTES + 1) * PAGE_BYTES;
            throw new Unreadable(
                    "cannot read %s at %d: %s".formatted(directory.resolve(file), at, bad),
                    at,
                    to,
                    bad);
        }
    }

    @Override
    public void preallocate(String file, long bytes) {
        requireUsable();
        requireRoom(file, bytes);
        var _ = fill(file, bytes, bytes, StandardOpenOption.TRUNCATE_EXISTING);
    }

    @Override
    public boolean preallocate(String file, long bytes, long part) {
        requireUsable();
        if (size(file) < 0) {
            requireRoom(file, bytes);
        }
        return fill(file, bytes, part, StandardOpenOption.WRITE);
    }

    private boolean fill(String file, long bytes, long part, OpenOption option) {
        Path path = directory.resolve(file);
        try (FileChannel channel =
                FileChannel.open(
                        path, StandardOpenOption.CREATE, StandardOpenOption.WRITE, option)) {
            long from = channel.size();
            long to = Math.min(bytes, from + part);
            // writes real zeros: a later force then has no blocks to allocate
            ByteBuffer zeros = ZEROS.duplicate();
            for (long at = from; at < to; ) {
                zeros.clear().limit((int) Math.min(zeros.capacity(), to - at));
                at += channel.write(zeros, at);
            }
            if (to == bytes || from / FORCED_BYTES < to / FORCED_BYTES) {
                channel.force(true);
            }
            return to == bytes;
        } catch (IOException e) {
            remove(path, e);
            if (isTemporary(e)) {
                throw new DiskFull("no room for %s of %d bytes: %s".formatted(path, bytes, e));
            }
            throw failed("preallocate", file, e);
        }
    }

    @Override
    public void write(String file, long offset, ByteBuffer content) {
        requireUsable();
        try {
            FileChannel channel = channel(file);
            long at = offset;
            while (content.hasRemaining()) {
                at += channel.write(content, at);
            }
        } catch (IOException e) {
            throw failed("write to", file, e);
        }
    }

    @Override
    public void extend(String file, long offset, ByteBuffer content) {
        requireUsable();
        if (quotaBytes != NO_QUOTA) {
            requireRoom(file, offset + content.remaining());
        }
        try {
            FileChannel channel = channel(file, StandardOpenOption.CREATE);
            long at = offset;
            while (content.hasRemaining()) {
                at += channel.write(content, at);
            }
        } catch (IOException e) {
            if (isTemporary(e)) {
                throw new DiskFull("no room to extend " + directory.resolve(file) + ": " + e);
            }
            throw failed("extend", file, e);
        }
    }

    @Override
    public void force(String file) {
        requireUsable();
        try {
            channel(file).force(false);
            trouble = "";
        } catch (IOException e) {
            throw failed("force", file, e);
        }
    }

    @Override
    public void rename(String from, String to) {
        requireUsable();
        try {
            forget(from);
            forget(to);
            DurableFiles.rename(directory.resolve(from), directory.resolve(to));
        } catch (IOException e) {
            throw failed("rename to " + to, from, e);
        }
    }

    @Override
    public void delete(String file) {
        requireUsable();
        try {
            forget(file);
            Files.deleteIfExists(directory.resolve(file));
        } catch (IOException e) {
            throw failed("delete", file, e);
        }
    }

    @Override
    public void forceNames() {
        requireUsable();
        try {
            if (names != null) {
                names.force(true);
            }
        } catch (IOException e) {
            throw failed("force the names in", ".", e);
        }
    }

    /// The last failure, as a sentence; empty once a force has succeeded since. Any thread.
    public String trouble() {
        return trouble;
    }

    /// Closes the files and releases the lock.
    @Override
    public void close() {
        if (failure == null) {
            failure = directory + " was closed";
        }
        try {
            for (FileChannel channel : open.values()) {
                channel.close();
            }
            open.clear();
            if (names != null) {
                names.close();
            }
            if (lock != null) {
                lock.close();
            }
        } catch (IOException e) {
            throw new StorageFailure("cannot close the files in " + directory + ": " + e, e);
        }
    }

    /// Fails unless there is room for a file of `bytes`.
    private void requireRoom(String file, long bytes) {
        long freeBytes;
        try {
            freeBytes = Files.getFileStore(directory).getUsableSpace();
            if (quotaBytes != NO_QUOTA) {
                freeBytes = Math.min(freeBytes, quotaBytes - usedBesides(file));
            }
        } catch (IOException e) {
            if (isTemporary(e)) {
                throw new DiskFull("no free space known for " + directory.resolve(file) + ": " + e);
            }
            throw failed("read the free space for", file, e);
        }
        if (freeBytes < bytes) {
            throw new DiskFull(
                    "no room for %s: it needs %d bytes, %d are free"
                            .formatted(directory.resolve(file), bytes, Math.max(0, freeBytes)));
        }
    }

    private long usedBesides(String file) throws IOException {
        long bytes = 0;
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path other : files) {
                if (!other.getFileName().toString().equals(file)) {
                    bytes += Math.max(0, size(other.getFileName().toString()));
                }
            }
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
        return bytes;
    }

    private FileChannel channel(String file, OpenOption... more) throws IOException {
        FileChannel channel = open.get(file);
        if (channel == null) {
            Set<OpenOption> how = new HashSet<>(List.of(more));
            how.add(StandardOpenOption.READ);
            if (lock != null) {
                how.add(StandardOpenOption.WRITE);
            }
            channel = FileChannel.open(directory.resolve(file), how);
            FileChannel other = open.putIfAbsent(file, channel);
            if (other != null) {
                channel.close();
                return other;
            }
        }
        return channel;
    }

    private void forget(String file) throws IOException {
        FileChannel channel = open.remove(file);
        if (channel != null) {
            channel.close();
        }
    }

    private void requireUsable() {
        if (failure != null) {
            throw new StorageFailure(failure);
        }
    }

    private StorageFailure failed(String action, String file, IOException cause) {
        String message = "cannot %s %s: %s".formatted(action, directory.resolve(file), cause);
        trouble = message;
        if (losesFiles) {
            lose(file, cause);
        } else {
            failure = message;
        }
        return new StorageFailure(message, cause);
    }

    private void lose(String file, IOException cause) {
        try {
            forget(file);
        } catch (IOException e) {
            cause.addSuppressed(e);
        }
        Path path = directory.resolve(file);
        if (Files.isRegularFile(path)) {
            remove(path, cause);
        }
    }

    /// Whether the cause is a lack of space or file descriptors: the same operation may succeed
    /// later.
    private static boolean isTemporary(IOException e) {
        return SystemError.isDiskFull(e.getMessage())
                || SystemError.isOutOfDescriptors(e.getMessage());
    }

    private static void remove(Path path, IOException cause) {
        try {
            Files.deleteIfExists(path);
        } catch (IOException e) {
            cause.addSuppressed(e);
        }
    }
}
