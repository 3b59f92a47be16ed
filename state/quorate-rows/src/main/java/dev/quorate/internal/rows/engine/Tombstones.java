package dev.quorate.internal.rows.engine;

import org.rocksdb.PerfContext;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;

/// Reports the removed rows that a RocksDB iterator steps over to the visitor of its scan.
final class Tombstones {
    private final RocksDB db;
    private final Engine.Visitor visitor;
    private long reported;

    Tombstones(RocksDB db, Engine.Visitor visitor) {
        this.db = db;
        this.visitor = visitor;
        db.setPerfLevel(PerfLevel.ENABLE_COUNT);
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
        try (PerfContext counters = db.getPerfContext()) {
            return counters.getInternalDeleteSkippedCount();
        }
    }
}
