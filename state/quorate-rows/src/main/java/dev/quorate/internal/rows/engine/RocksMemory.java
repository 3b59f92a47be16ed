package dev.quorate.internal.rows.engine;

/// The memory of RocksDB, all of which is outside the Java heap.
///
/// @param cacheBytes the block cache, with indexes and filters
/// @param memtableBytes each of the [#MEMTABLES] memtables
public record RocksMemory(long cacheBytes, long memtableBytes) {
    /// One takes writes while the others are flushed.
    public static final int MEMTABLES = 3;

    private static final long BYTES_MIN = 16L << 20;

    /// A larger one takes longer to search and to flush, and saves little compaction.
    private static final long MEMTABLE_BYTES_MAX = 128L << 20;

    /// For a program that gives no size.
    public static final RocksMemory DEFAULT = of(256L << 20);

    /// Divides memory between memtables and block cache.
    ///
    /// @throws IllegalArgumentException if it is less than 16 MiB
    public static RocksMemory of(long bytes) {
        if (bytes < BYTES_MIN) {
            throw new IllegalArgumentException(
                    "RocksDB needs at least 16 MiB of memory, not " + bytes + " bytes");
        }
        long memtable = Math.min(bytes / 8, MEMTABLE_BYTES_MAX);
        return new RocksMemory(bytes - MEMTABLES * memtable, memtable);
    }

    /// All memtables together.
    public long memtablesBytes() {
        return MEMTABLES * memtableBytes;
    }
}
