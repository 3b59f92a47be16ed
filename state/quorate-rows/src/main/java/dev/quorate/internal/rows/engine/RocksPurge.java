package dev.quorate.internal.rows.engine;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.MutableDBOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

/// Rewrites all files of RocksDB, without removed rows (rule V12). Thread-safe.
final class RocksPurge implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(100);

    /// Behind all rows.
    private static final byte[] UNUSED_KEY = {-1, -1, -1, -1, -1, -1, -1, -1, -1};

    private final ReopenableDatabase db;
    private final CompactRangeOptions everything =
            new CompactRangeOptions()
                    .setExclusiveManualCompaction(false)
                    .setAllowWriteStall(true)
                    .setBottommostLevelCompaction(
                            CompactRangeOptions.BottommostLevelCompaction.kForceOptimized);
    private volatile boolean isClosed;

    RocksPurge(ReopenableDatabase db) {
        this.db = db;
    }

    /// Nothing else may set the options for blob files meanwhile.
    synchronized void run() throws RocksDBException, InterruptedException {
        long sequence = db.use(RocksDB::getLatestSequenceNumber);
        // a compaction keeps what a snapshot can read
        while (!isClosed && hasSnapshotBefore(sequence)) {
            wait(POLL.toMillis());
        }
        if (isClosed) {
            throw new RocksDBException("the store is being closed");
        }

        db.<@Nullable Void>use(open -> {
            collectBlobs(open, true);
            try {
                open.compactRange(open.getDefaultColumnFamily(), null, null, everything);
            } finally {
                collectBlobs(open, false);
            }
            renewManifest(open);
            return null;
        });
    }

    private boolean hasSnapshotBefore(long sequence) throws RocksDBException {
        long oldest = db.use(open -> open.getLongProperty("rocksdb.oldest-snapshot-sequence"));
        return oldest != 0 && oldest < sequence;
    }

    private static void collectBlobs(RocksDB open, boolean isOn) throws RocksDBException {
        open.setOptions(
                MutableColumnFamilyOptions.builder()
                        .setEnableBlobGarbageCollection(isOn)
                        .setBlobGarbageCollectionAgeCutoff(1)
                        .build());
    }

    /// The manifest has the first and last key of every file that there was. RocksDB begins a new
    /// one at the next flush, if it is too large.
    private static void renewManifest(RocksDB open) throws RocksDBException {
        limitManifest(open, 1, 0);
        try (WriteOptions unlogged = new WriteOptions().setDisableWAL(true);
                FlushOptions waiting =
                        new FlushOptions().setWaitForFlush(true).setAllowWriteStall(true)) {
            open.delete(unlogged, UNUSED_KEY);
            open.flush(waiting);
        } finally {
            limitManifest(open, 1 << 30, 500); // the defaults
        }
    }

    /// RocksDB can change these options while it runs, but the builder of its Java API lacks them.
    private static void limitManifest(RocksDB open, int bytes, int growthPercent)
            throws RocksDBException {
        try {
            var constructor =
                    MutableDBOptions.class.getDeclaredConstructor(String[].class, String[].class);
            constructor.setAccessible(true);
            open.setDBOptions(
                    constructor.newInstance(
                            new String[] {"max_manifest_file_size", "max_manifest_space_amp_pct"},
                            new String[] {
                                Integer.toString(bytes), Integer.toString(growthPercent)
                            }));
        } catch (ReflectiveOperationException missing) {
            throw new LinkageError("this version of RocksDB cannot renew its manifest", missing);
        }
    }

    /// Cancels a purge, and waits for its end.
    @Override
    public void close() {
        isClosed = true;
        everything.setCanceled(true);
        synchronized (this) {
            everything.close();
        }
    }
}
