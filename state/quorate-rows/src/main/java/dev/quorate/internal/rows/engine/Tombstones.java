package dev.quorate.internal.rows.engine;

import org.jspecify.annotations.Nullable;
import org.rocksdb.PerfContext;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;

/// Reports the removed rows that a RocksDB iterator steps over to the visitor of its scan.
final class Tombstones {
    private final RocksDB db;
    private final Engine.Visitor visitor;
    private final @Nullable PerfContext ofThread;
    private long reported;

    Tombstones(RocksDB db, Engine.Visitor visitor) {
        this.db = db;
        this.visitor = visitor;
        db.setPerfLevel(PerfLevel.ENABLE_COUNT);
        // it owns no native object
        ofThread = Thread.currentThread().isVirtual() ? null : db.getPerfContext();
        reported = count();
    }

    /// Called after each move of the iterator.
    void report() {
        long count = count();
        if (count > reported) {
            visitor.passed(count - reported);
        }
        reported = count;
    }

    /// The counter belongs to the native thread, which a virtual thread may leave between calls.
    private long count() {
        if (ofThread != null) {
            return ofThread.getInternalDeleteSkippedCount();
        }
        try (PerfContext counters = db.getPerfContext()) {
            return counters.getInternalDeleteSkippedCount();
        }
    }
}
