package dev.quorate.internal.rows.engine;

import dev.quorate.api.StorageFull;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sets RocksDB's options to what [BlobCollection] decides. It looks at the files as long as they
/// may change, and sleeps while the store is idle. Thread-safe.
final class BlobCollector implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BlobCollector.class);

    private static final long INTERVAL_MILLIS = 500;

    /// A disk counts as full for this long after the last report.
    private static final long FULL_NANOS = 2_000_000_000L;

    private record FullDisk(long freeBytes, long reportedNanos) {}

    private final ReopenableDatabase db;
    private final ScheduledThreadPoolExecutor thread =
            new ScheduledThreadPoolExecutor(
                    1, Thread.ofPlatform().name("quorate-blobs").daemon().factory());
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private volatile FullDisk full = new FullDisk(0, System.nanoTime() - FULL_NANOS);

    /// Owned by the thread.
    private BlobCollection collection = BlobCollection.OFF;

    BlobCollector(ReopenableDatabase db) {
        this.db = db;
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /// The files may change soon.
    void wake() {
        if (!isScheduled.get() && isScheduled.compareAndSet(false, true)) {
            try {
                var _ = thread.schedule(this::run, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException _) {
                // the store is being closed
            }
        }
    }

    /// The disk is full now.
    void diskFull(long freeBytes) {
        full = new FullDisk(freeBytes, System.nanoTime());
        wake();
    }

    /// Runs work that sets the options itself, and waits for it.
    void runAlone(Callable<?> work) throws ExecutionException, InterruptedException {
        try {
            thread.submit(work).get();
        } finally {
            wake();
        }
    }

    private void run() {
        isScheduled.set(false);
        try {
            if (db.<Boolean>use(this::adjust)) {
                wake();
            }
        } catch (RocksDBException | StorageFull e) {
            // writers report a store that does not work, and the next write wakes this again
            LOG.debug("Garbage collection of blob files was not adjusted: {}", e.getMessage());
        }
    }

    /// @return whether the files may change without another write
    private boolean adjust(RocksDB open) throws RocksDBException {
        // first, so that the sizes include what has ended
        boolean isBusy =
                open.getLongProperty("rocksdb.num-immutable-mem-table") > 0
                        || open.getLongProperty("rocksdb.compaction-pending") > 0
                        || open.getLongProperty("rocksdb.num-running-compactions") > 0;
        BlobCollection.Usage usage =
                new BlobCollection.Usage(
                        open.getLongProperty("rocksdb.num-blob-files"),
                        open.getLongProperty("rocksdb.live-blob-file-size"),
                        open.getLongProperty("rocksdb.live-blob-file-garbage-size"),
                        open.getLongProperty("rocksdb.live-sst-files-size"));
        FullDisk last = full;
        boolean isFull = System.nanoTime() - last.reportedNanos() < FULL_NANOS;
        BlobCollection next =
                collection.next(usage, isFull ? last.freeBytes() : BlobCollection.ENOUGH_SPACE);
        // also if it is unchanged: the files are not, and a reopened database has it off
        if (next.roundBytes() > 0 || collection.roundBytes() > 0) {
            open.setOptions(
                    MutableColumnFamilyOptions.builder()
                            .setEnableBlobGarbageCollection(next.roundBytes() > 0)
                            .setBlobGarbageCollectionAgeCutoff(oldestShare(open, next.roundBytes()))
                            .setBlobGarbageCollectionForceThreshold(next.isForced() ? 0 : 1)
                            .build());
        }
        collection = next;
        return isBusy || next.isForced();
    }

    /// The share of the blob files that are the oldest and have this size together; at least one.
    private static double oldestShare(RocksDB open, long bytes) throws RocksDBException {
        List<String> names =
                open.getLiveFiles(/* flushMemtable= */ false).files.stream()
                        .filter(name -> name.endsWith(".blob"))
                        .sorted(Comparator.comparingInt(String::length).thenComparing(name -> name))
                        .toList();
        int count = 0;
        for (long left = bytes; count < names.size(); count++) {
            left -= Path.of(open.getName(), names.get(count)).toFile().length();
            if (left < 0 && count > 0) {
                break;
            }
        }
        // RocksDB rounds the number of files down
        return Math.min(1, (count + 0.9) / Math.max(1, names.size()));
    }

    @Override
    public void close() {
        thread.close();
    }
}
