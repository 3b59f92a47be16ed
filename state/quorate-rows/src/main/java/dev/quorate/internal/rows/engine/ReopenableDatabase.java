package dev.quorate.internal.rows.engine;

import dev.quorate.api.StorageFull;
import dev.quorate.internal.node.memory.FileDescriptors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A RocksDB instance that is reopened after it ran out of space or file descriptors. RocksDB
/// without a write-ahead log refuses all writes after such an error, even when there is space
/// again. Reads are possible until it is closed.
///
/// Thread-safe.
final class ReopenableDatabase implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReopenableDatabase.class);

    /// Enough for RocksDB's own files and the first tables that it opens.
    private static final int DESCRIPTORS_MIN = 32;

    private final Options options;
    private final Path directory;
    private final long roomBytes;
    private final ReadWriteLock lock = new ReentrantReadWriteLock();
    private final AtomicInteger pins = new AtomicInteger();
    private @Nullable RocksDB db;
    private volatile boolean stuck;

    /// @param roomBytes free space that is required before the database is reopened
    ReopenableDatabase(Options options, Path directory, long roomBytes) throws RocksDBException {
        this.options = options;
        this.directory = directory;
        this.roomBytes = roomBytes;
        this.db = RocksDB.open(options, directory.toString());
    }

    /// Operation on the open database.
    @FunctionalInterface
    interface Use<T extends @Nullable Object> {
        T with(RocksDB db) throws RocksDBException;
    }

    /// Runs an operation; the database is not closed meanwhile.
    <T extends @Nullable Object> T use(Use<T> what) throws RocksDBException {
        lock.readLock().lock();
        try {
            RocksDB open = db;
            if (open == null) {
                throw new StorageFull(directory + " could not be reopened yet", null);
            }
            return what.with(open);
        } finally {
            lock.readLock().unlock();
        }
    }

    /// Prevents the database from being closed until [#unpin], because a snapshot of it is in use.
    void pin() {
        pins.incrementAndGet();
    }

    void unpin() {
        pins.decrementAndGet();
    }

    /// Reports that the database ran out of space or file descriptors.
    void stuck() {
        stuck = true;
    }

    /// Reopens the database if it ran out of space or file descriptors.
    ///
    /// @param beforeClose runs before the database is closed: all writes that were not durable are
    ///   lost
    /// @throws StorageFull if there is still no space, or the database is in use
    void reopenIfStuck(Runnable beforeClose) {
        if (!stuck) {
            return;
        }
        requireRoom();
        if (!lock.writeLock().tryLock()) {
            throw new StorageFull(directory + " must be reopened, but is in use", null);
        }
        try {
            if (stuck && pins.get() > 0) {
                throw new StorageFull(directory + " must be reopened, but is in use", null);
            }
            if (stuck) {
                LOG.info("Reopening {}: there is free space again", directory);
                if (db != null) {
                    beforeClose.run();
                    db.close();
                    db = null;
                }
                db = RocksDB.open(options, directory.toString());
                stuck = false;
            }
        } catch (RocksDBException e) {
            throw new StorageFull(directory + " cannot be reopened: " + e.getMessage(), e);
        } finally {
            lock.writeLock().unlock();
        }
    }

    /// Whether enough space is free to reopen the database.
    boolean hasRoom() {
        try {
            return Files.getFileStore(directory).getUsableSpace() >= roomBytes;
        } catch (IOException unknown) {
            return false;
        }
    }

    private void requireRoom() {
        FileDescriptors descriptors = FileDescriptors.now();
        if (descriptors.limit() - descriptors.open() < DESCRIPTORS_MIN) {
            throw new StorageFull(
                    "%s needs file descriptors: %d of %d are in use"
                            .formatted(directory, descriptors.open(), descriptors.limit()),
                    null);
        }
        try {
            long free = Files.getFileStore(directory).getUsableSpace();
            if (free < roomBytes) {
                throw new StorageFull(
                        "%s is full: %d bytes are free, %d are needed"
                                .formatted(directory, free, roomBytes),
                        null);
            }
        } catch (IOException e) {
            throw new StorageFull("cannot read the free space for " + directory, e);
        }
    }

    @Override
    public void close() {
        lock.writeLock().lock();
        try {
            if (db != null) {
                db.close();
                db = null;
            }
        } finally {
            lock.writeLock().unlock();
        }
    }
}
