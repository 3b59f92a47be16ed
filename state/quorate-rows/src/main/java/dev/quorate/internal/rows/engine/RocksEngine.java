package dev.quorate.internal.rows.engine;

import dev.quorate.api.StorageFull;
import dev.quorate.internal.boundary.DamagedData;
import dev.quorate.internal.machine.GoneBack;
import dev.quorate.internal.storage.SystemError;
import dev.quorate.internal.storage.files.DurableFiles;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.Env;
import org.rocksdb.FlushOptions;
import org.rocksdb.Priority;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Engine on RocksDB, one instance per node. RocksDB's write-ahead log is disabled, because the
/// journal replaces it.
///
/// There is one column family and writes are ordered, so memtables reach the disk in write order.
/// After a crash the store contains a prefix of all writes, whenever RocksDB flushed (rule R3).
public final class RocksEngine implements Engine {
    private static final Logger LOG = LoggerFactory.getLogger(RocksEngine.class);

    /// Free space that flushes and compactions need, with small memtables too.
    private static final long ROOM_BYTES_MIN = 64L << 20;

    private static final String LOADS = "loads";

    private final Path directory;
    private final RocksOptions options;
    private final WriteStalls stalls = new WriteStalls(System::nanoTime);
    private final WriteOptions writeOptions;
    private final WriteOptions noWaitOptions;
    private final FlushOptions flushOptions;
    private final ReopenableDatabase db;
    private final BlobCollector blobs;
    private final RocksPurge purge;

    private final Path loads;
    private final AtomicLong lastLoad = new AtomicLong();
    private final AtomicLong writes = new AtomicLong();
    private final Object flushing = new Object();
    private final SpaceReclaimer reclaimer = new SpaceReclaimer(this::compact);
    private final RangeSizes sizes = new RangeSizes(this::scanUncached, System::nanoTime);
    private final SizeScanner scanner;
    private final AtomicBoolean isDamaged = new AtomicBoolean();

    /// The first damage, until [#sizes] has thrown it: a thread in the background may have found
    /// it.
    private final AtomicReference<@Nullable EngineFailure> unreportedDamage =
            new AtomicReference<>();

    private volatile long flushed;

    /// The last write for which a flush was started.
    private final AtomicLong starting = new AtomicLong();

    private final AtomicReference<@Nullable RuntimeException> flushFailure =
            new AtomicReference<>();
    private final ExecutorService flusher =
            Executors.newSingleThreadExecutor(
                    Thread.ofPlatform().name("quorate-flush").daemon().factory());

    private final ExecutorService writer =
            Executors.newSingleThreadExecutor(
                    Thread.ofPlatform().name("quorate-write").daemon().factory());

    /// Range of writes that were lost when the database was reopened: after the first number, up to
    /// the second. Some of them may be durable nevertheless.
    private volatile long lostAfter = Long.MAX_VALUE;

    private volatile long lostUpTo;

    private RocksEngine(Path directory, RocksMemory memory) throws RocksDBException {
        this.directory = directory;
        this.loads = directory.resolve(LOADS);
        this.options = new RocksOptions(memory, Runtime.getRuntime().availableProcessors());
        this.writeOptions = new WriteOptions().setDisableWAL(true);
        this.noWaitOptions = new WriteOptions().setDisableWAL(true).setNoSlowdown(true);
        this.flushOptions = new FlushOptions().setWaitForFlush(true).setAllowWriteStall(true);
        this.db =
                new ReopenableDatabase(
                        options.options(),
                        directory,
                        Math.max(ROOM_BYTES_MIN, 2 * memory.memtableBytes()));
        this.blobs = new BlobCollector(db);
        this.purge = new RocksPurge(db);
        blobs.wake();
        this.scanner = new SizeScanner(sizes);
    }

    /// Opens or creates the store in `directory`.
    ///
    /// @throws EngineFailure if the directory cannot be used or is in use
    public static RocksEngine open(Path directory) {
        return open(directory, RocksMemory.DEFAULT);
    }

    /// Like [#open(Path)], with this much memory.
    public static RocksEngine open(Path directory, RocksMemory memory) {
        RocksDB.loadLibrary();
        // compactions have a lower priority than requests of clients
        Env.getDefault().lowerThreadPoolCPUPriority(Priority.LOW);
        try {
            DurableFiles.deleteTree(directory.resolve(LOADS));
            Files.createDirectories(directory.resolve(LOADS));
            return new RocksEngine(directory, memory);
        } catch (IOException | RocksDBException e) {
            String remedy =
                    isCorruption(e)
                            ? ". Its data is damaged: replace this node, or restore a backup"
                            : "";
            throw new EngineFailure(
                    "cannot open the store in " + directory + ": " + e.getMessage() + remedy, e);
        }
    }

    @Override
    public @Nullable Bytes get(Bytes key) {
        try {
            byte[] value = db.<byte @Nullable []>use(open -> open.get(key.toByteArray()));
            return value == null ? null : Bytes.wrap(value);
        } catch (RocksDBException e) {
            throw unread("read from", e);
        }
    }

    @Override
    public void scan(Bytes from, Bytes to, Visitor visitor) {
        try (ReadOptions newest = new ReadOptions()) {
            scan(from, to, newest, visitor);
        }
    }

    @Override
    public OptionalLong property(String name) {
        OptionalLong ofStalls = stalls.property(name);
        if (ofStalls.isPresent()) {
            return ofStalls;
        }
        try {
            return OptionalLong.of(db.<Long>use(open -> open.getLongProperty(name)));
        } catch (RocksDBException | StorageFull _) {
            return OptionalLong.empty();
        }
    }

    @Override
    public List<Long> sizes(List<Range> ranges) {
        EngineFailure damage = unreportedDamage.getAndSet(null);
        if (damage != null) {
            throw damage;
        }
        return sizes.of(ranges);
    }

    /// Brings the sizes up to date now.
    void measureSizes() {
        sizes.measureStale(() -> true);
    }

    /// Rows have arrived without a [WriteSet], between these keys inclusive.
    void loaded(Bytes first, Bytes last) {
        sizes.invalidate(first, last);
    }

    private void scanUncached(Range range, Visitor visitor) {
        try (ReadOptions uncached = new ReadOptions().setFillCache(false)) {
            scan(range.from(), range.to(), uncached, visitor);
        }
    }

    private void scan(Bytes from, Bytes to, ReadOptions range, Visitor visitor) {
        try {
            db.<@Nullable Void>use(open -> {
                scan(open, from, to, range, visitor);
                return null;
            });
        } catch (RocksDBException e) {
            throw unread("scan", e);
        }
    }

    private static void scan(RocksDB open, Bytes from, Bytes to, ReadOptions range, Visitor visitor)
            throws RocksDBException {
        try (Slice end = new Slice(to.toByteArray());
                RocksIterator rows = open.newIterator(range.setIterateUpperBound(end))) {
            Tombstones tombstones = new Tombstones(open, visitor);
            rows.seek(from.toByteArray());
            for (tombstones.report(); rows.isValid(); tombstones.report()) {
                if (!visitor.row(Bytes.wrap(rows.key()), Bytes.wrap(rows.value()))) {
                    return;
                }
                rows.next();
            }
            rows.status();
        }
    }

    @Override
    public void scanBack(Bytes from, Bytes to, Visitor visitor) {
        try (ReadOptions newest = new ReadOptions()) {
            scanBack(from, to, newest, visitor);
        }
    }

    private void scanBack(Bytes from, Bytes to, ReadOptions range, Visitor visitor) {
        try (Slice start = new Slice(from.toByteArray())) {
            range.setIterateLowerBound(start);
            db.<@Nullable Void>use(open -> {
                scanBack(open, to, range, visitor);
                return null;
            });
        } catch (RocksDBException e) {
            throw unread("scan", e);
        }
    }

    private static void scanBack(RocksDB open, Bytes to, ReadOptions range, Visitor visitor)
            throws RocksDBException {
        try (RocksIterator rows = open.newIterator(range)) {
            Tombstones tombstones = new Tombstones(open, visitor);
            rows.seekForPrev(to.toByteArray());
            for (tombstones.report(); rows.isValid(); tombstones.report()) {
                Bytes key = Bytes.wrap(rows.key());
                if (!key.equals(to) && !visitor.row(key, Bytes.wrap(rows.value()))) {
                    return;
                }
                rows.prev();
            }
            rows.status();
        }
    }

    @Override
    public long write(WriteSet set) {
        db.reopenIfStuck(this::recordLostWrites);
        try (WriteBatch batch = new WriteBatch()) {
            RangeSizes.WriteTally tally = sizes.newTally();
            set.forEach((key, value) -> {
                tally.add(key, value);
                if (value == null) {
                    batch.delete(key);
                } else {
                    batch.put(key, value);
                }
            });
            return db.use(open -> {
                requireKept(set.after());
                write(open, batch);
                tally.written();
                if (batch.hasDelete()) {
                    reclaimer.removed();
                } else {
                    reclaimer.wrote(set.bytes());
                }
                // numbered after the write, so that a flush which includes the number includes the
                // rows
                return writes.incrementAndGet();
            });
        } catch (RocksDBException e) {
            throw failure("write to", e);
        }
    }

    @Override
    public void inBackground(Runnable write) {
        writer.execute(write);
    }

    /// Writes without waiting, if possible. RocksDB delays writes when compactions fall behind, and
    /// delays them for ever if compactions lack space.
    private void write(RocksDB open, WriteBatch batch) throws RocksDBException {
        blobs.wake();
        try {
            open.write(noWaitOptions, batch);
        } catch (RocksDBException e) {
            Status status = e.getStatus();
            if (status == null || status.getCode() != Status.Code.Incomplete) {
                throw e;
            }
            if (!db.hasRoom()) {
                db.stuck();
                throw new StorageFull(directory + " is full and cannot be compacted", e);
            }
            writeStalled(open, batch);
        }
    }

    private void writeStalled(RocksDB open, WriteBatch batch) throws RocksDBException {
        boolean isLogged = stalls.begin();
        try {
            options.liftRateLimit();
            if (isLogged) {
                logStall(open);
            }
            open.write(writeOptions, batch);
        } finally {
            stalls.end();
        }
    }

    private void logStall(RocksDB open) throws RocksDBException {
        long unflushed = open.getLongProperty("rocksdb.num-immutable-mem-table");
        LOG.warn(
                "RocksDB stalls writes to {}, because {} are behind: {} memtables wait for a flush,"
                        + " level 0 has {} files, {} MiB wait for compaction. If this lasts, write"
                        + " less, or give the node a faster disk, more processors or more memory."
                        + " Logged at most once a minute.",
                directory,
                unflushed >= RocksMemory.MEMTABLES - 1 ? "flushes" : "compactions",
                unflushed,
                open.getProperty("rocksdb.num-files-at-level0"),
                open.getLongProperty("rocksdb.estimate-pending-compaction-bytes") >> 20);
    }

    @Override
    public void flush(long upTo) {
        requireKept(upTo);
        if (flushed >= upTo) {
            return;
        }
        db.reopenIfStuck(this::recordLostWrites);
        synchronized (flushing) {
            requireKept(upTo);
            if (flushed >= upTo) {
                return;
            }
            // one file is enough for all groups that have prepared this flush
            CompletableFuture.runAsync(() -> {}, writer).join();
            long covered = writes.get();
            try {
                db.<@Nullable Void>use(open -> {
                    open.flush(flushOptions);
                    return null;
                });
            } catch (RocksDBException e) {
                throw failure("flush", e);
            }
            flushed = covered;
            blobs.wake();
        }
    }

    /// Flushes on a thread of its own: RocksDB writes a file meanwhile, which takes long on a busy
    /// machine.
    @Override
    public void startFlush(long upTo) {
        requireKept(upTo);
        RuntimeException failure = flushFailure.getAndSet(null);
        if (failure != null) {
            throw failure;
        }
        if (!isDurable(upTo) && starting.getAndAccumulate(upTo, Math::max) < upTo) {
            flusher.execute(() -> flushInBackground(upTo));
        }
    }

    private void flushInBackground(long upTo) {
        try {
            flush(upTo);
        } catch (RuntimeException failure) {
            starting.set(0);
            flushFailure.set(failure);
        }
    }

    @Override
    public boolean isDurable(long write) {
        // a flush after the loss of writes has a higher number than they have
        return flushed >= write && !isLost(write);
    }

    @Override
    public long removeRange(Bytes from, Bytes to) {
        db.reopenIfStuck(this::recordLostWrites);
        try (WriteBatch batch = new WriteBatch()) {
            batch.deleteRange(from.toByteArray(), to.toByteArray());
            return db.use(open -> {
                write(open, batch);
                sizes.invalidate(from, to);
                reclaimer.removed();
                return writes.incrementAndGet();
            });
        } catch (RocksDBException e) {
            throw failure("write to", e);
        }
    }

    @Override
    public OptionalLong freeBytes() {
        return OptionalLong.of(directory.toFile().getUsableSpace());
    }

    @Override
    public void reclaimSpace(long freeBytes) {
        reclaimer.reclaim(freeBytes);
        blobs.diskFull(freeBytes);
    }

    @Override
    public void purge() {
        options.liftRateLimit();
        try {
            blobs.runAlone(() -> {
                purge.run();
                return true;
            });
        } catch (ExecutionException failure) {
            throw failed(
                    "cannot rewrite the store in " + directory,
                    failure.getCause() instanceof Exception cause ? cause : failure);
        } catch (InterruptedException interrupt) {
            Thread.currentThread().interrupt();
            throw new EngineFailure(
                    "the rewriting of " + directory + " was interrupted", interrupt);
        }
    }

    /// Flushes, and merges all levels into the last one, whose other files stay as they are.
    private void compact(CompactRangeOptions how) {
        try {
            db.<@Nullable Void>use(open -> {
                options.liftRateLimit();
                open.compactRange(open.getDefaultColumnFamily(), null, null, how);
                return null;
            });
        } catch (RocksDBException e) {
            throw failure("compact", e);
        }
    }

    /// Records the lost writes. The database is not in use meanwhile.
    private void recordLostWrites() {
        lostAfter = Math.min(lostAfter, flushed);
        lostUpTo = writes.getAndIncrement();
    }

    @Override
    public void requireKept(long write) {
        if (isLost(write)) {
            throw new GoneBack("the store in " + directory + " was reset to durable data");
        }
    }

    private boolean isLost(long write) {
        return write > lostAfter && write <= lostUpTo;
    }

    @Override
    public long lastWrite() {
        return writes.get();
    }

    @Override
    public boolean persistent() {
        return true;
    }

    @Override
    public View view() {
        db.pin();
        try {
            return new SnapshotView(db.use(RocksDB::getSnapshot));
        } catch (RocksDBException e) {
            db.unpin();
            throw failure("read from", e);
        }
    }

    @Override
    public Load load() {
        db.reopenIfStuck(this::recordLostWrites);
        return new SstLoad(
                this,
                db,
                options.options(),
                loads.resolve(Long.toString(lastLoad.incrementAndGet())));
    }

    @Override
    public void close() {
        scanner.close();
        reclaimer.close();
        purge.close();
        blobs.close();
        flusher.close();
        writer.close();
        db.close();
        flushOptions.close();
        writeOptions.close();
        noWaitOptions.close();
        options.close();
    }

    /// View on a RocksDB snapshot, which keeps its files and rows until it is released.
    private final class SnapshotView implements View {
        private final Snapshot snapshot;
        private final ReadOptions options;
        private final ReadOptions cached;

        SnapshotView(Snapshot snapshot) {
            this.snapshot = snapshot;
            // a long scan must not evict the rows that clients read
            this.options = new ReadOptions().setSnapshot(snapshot).setFillCache(false);
            this.cached = new ReadOptions().setSnapshot(snapshot);
        }

        @Override
        public @Nullable Bytes get(Bytes key) {
            try {
                byte[] value =
                        db.<byte @Nullable []>use(open -> open.get(cached, key.toByteArray()));
                return value == null ? null : Bytes.wrap(value);
            } catch (RocksDBException e) {
                throw unread("read from", e);
            }
        }

        @Override
        public void scan(Bytes from, Bytes to, Visitor visitor) {
            try (ReadOptions own = new ReadOptions(options)) {
                RocksEngine.this.scan(from, to, own, visitor);
            }
        }

        @Override
        public void scanBack(Bytes from, Bytes to, Visitor visitor) {
            try (ReadOptions own = new ReadOptions(options)) {
                RocksEngine.this.scanBack(from, to, own, visitor);
            }
        }

        @Override
        public void close() {
            if (options.isOwningHandle()) {
                options.close();
                cached.close();
                try {
                    db.<@Nullable Void>use(open -> {
                        open.releaseSnapshot(snapshot);
                        return null;
                    });
                } catch (RocksDBException e) {
                    throw failure("read from", e);
                } finally {
                    snapshot.close();
                    db.unpin();
                }
            }
        }
    }

    /// A read that failed for lack of a file descriptor can be retried without reopening the
    /// database.
    private RuntimeException unread(String verb, RocksDBException cause) {
        String sentence =
                "cannot " + verb + " the store in " + directory + ": " + cause.getMessage();
        if (SystemError.isOutOfDescriptors(cause.getMessage())) {
            return new StorageFull(sentence, cause);
        }
        // a missing file or an unreadable sector
        return hasCode(cause, Status.Code.IOError)
                ? damaged(sentence, cause)
                : failure(verb, cause);
    }

    private RuntimeException failure(String verb, RocksDBException cause) {
        return failed("cannot " + verb + " the store in " + directory, cause);
    }

    /// A lack of space or file descriptors is temporary: RocksDB keeps unwritten data in memory,
    /// and serves reads until it is reopened.
    RuntimeException failed(String what, Exception cause) {
        String sentence = what + ": " + cause.getMessage();
        boolean isFull =
                SystemError.isDiskFull(cause.getMessage())
                        || (cause instanceof RocksDBException failure
                                && failure.getStatus() != null
                                && failure.getStatus().getSubCode() == Status.SubCode.NoSpace);
        if (isFull || SystemError.isOutOfDescriptors(cause.getMessage())) {
            db.stuck();
            return new StorageFull(sentence, cause);
        }
        return isCorruption(cause) ? damaged(sentence, cause) : new EngineFailure(sentence, cause);
    }

    private static boolean isCorruption(Exception cause) {
        return hasCode(cause, Status.Code.Corruption);
    }

    private static boolean hasCode(Exception cause, Status.Code code) {
        return cause instanceof RocksDBException failure
                && failure.getStatus() != null
                && failure.getStatus().getCode() == code;
    }

    private EngineFailure damaged(String sentence, Exception cause) {
        DamagedData damage = new DamagedData(sentence, cause);
        EngineFailure failure = new EngineFailure(DamagedData.PREFIX + sentence, damage);
        if (isDamaged.compareAndSet(false, true)) {
            unreportedDamage.set(failure);
        }
        return failure;
    }
}
