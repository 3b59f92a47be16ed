package dev.quorate.internal.rows.keyspace;

import java.util.concurrent.atomic.LongAdder;

/// Counts the expired keys that the replicas of this process have removed, for `INFO`. No part of
/// the replicated state. Thread-safe.
public final class ExpiredKeys {
    private static final LongAdder COUNT = new LongAdder();

    private ExpiredKeys() {}

    static void add(int keys) {
        COUNT.add(keys);
    }

    /// The number since the start of the process.
    public static long count() {
        return COUNT.sum();
    }
}
