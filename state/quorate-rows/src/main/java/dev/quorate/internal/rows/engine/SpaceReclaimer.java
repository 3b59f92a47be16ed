package dev.quorate.internal.rows.engine;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.CompactRangeOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Compacts RocksDB while the disk is full. RocksDB itself compacts only when more is written, so
/// deleted rows would keep their space. Thread-safe.
final class SpaceReclaimer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SpaceReclaimer.class);

    /// Writes of this size may have replaced enough rows for a compaction. A removal counts as
    /// much, since the size of its row is not known.
    private static final long CHANGED_BYTES_MIN = 1 << 20;

    /// A compaction is cancelled before it takes this last space from the journal.
    private static final long FREE_BYTES_MIN = 32L << 20;

    private static final long PAUSE_NANOS = 1_000_000_000;
    private static final long RETRY_NANOS = 30_000_000_000L;

    private final Consumer<CompactRangeOptions> compaction;
    private final ExecutorService thread =
            Executors.newSingleThreadExecutor(
                    Thread.ofPlatform().name("quorate-reclaim").daemon().factory());

    /// Since the last compaction. An earlier process may have left anything.
    private final AtomicLong changedBytes = new AtomicLong(CHANGED_BYTES_MIN);

    // guarded by this
    private @Nullable CompactRangeOptions running;
    private long cancelBelowBytes;
    private long nextNanos = System.nanoTime();
    private long retryNanos = nextNanos;
    private boolean isUnfinished;
    private boolean isClosed;

    /// @param compaction compacts all rows, or throws
    SpaceReclaimer(Consumer<CompactRangeOptions> compaction) {
        this.compaction = compaction;
    }

    void wrote(long bytes) {
        changedBytes.addAndGet(bytes);
    }

    void removed() {
        wrote(CHANGED_BYTES_MIN);
    }

    /// See [Engine#reclaimSpace].
    synchronized void reclaim(long freeBytes) {
        long now = System.nanoTime();
        boolean isDue =
                changedBytes.get() >= CHANGED_BYTES_MIN || (isUnfinished && now - retryNanos >= 0);
        if (running != null) {
            if (freeBytes < cancelBelowBytes) {
                running.setCanceled(true);
            }
        } else if (isDue && !isClosed && now - nextNanos >= 0) {
            changedBytes.set(0);
            cancelBelowBytes = Math.min(FREE_BYTES_MIN, freeBytes / 2);
            CompactRangeOptions options =
                    new CompactRangeOptions()
                            .setExclusiveManualCompaction(false)
                            .setAllowWriteStall(true);
            running = options;
            thread.execute(() -> run(options));
        }
    }

    private void run(CompactRangeOptions options) {
        boolean isComplete = false;
        try {
            compaction.accept(options);
            isComplete = true;
        } catch (RuntimeException failure) {
            LOG.info(
                    "Compaction for disk space has ended early, and will be repeated: {}",
                    failure.getMessage());
        } finally {
            ended(options, isComplete);
        }
    }

    private synchronized void ended(CompactRangeOptions options, boolean isComplete) {
        running = null;
        options.close();
        isUnfinished = !isComplete;
        nextNanos = System.nanoTime() + PAUSE_NANOS;
        retryNanos = nextNanos + RETRY_NANOS;
    }

    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
            if (running != null) {
                running.setCanceled(true);
            }
        }
        thread.close();
    }
}
