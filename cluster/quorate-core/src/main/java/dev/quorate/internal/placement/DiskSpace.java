package dev.quorate.internal.placement;

/// The free space of a node's disk, and how much of it is reserved for deleting data (ADR 77).
public record DiskSpace(long freeBytes, long reserveBytes) {
    /// Enough for RocksDB's largest usual compaction, its memtables, and some journal segments.
    private static final long RESERVE_BYTES_MAX = 2L << 30;

    /// A journal always has up to two segments in use, and two spares.
    private static final int SEGMENTS_MIN = 4;

    /// The reserve of a disk for which none is set. On a small disk, a compaction may rewrite all
    /// data at once.
    public static long automaticReserve(long totalBytes, long segmentBytes) {
        long forData = Math.max(0, totalBytes - SEGMENTS_MIN * segmentBytes);
        return Math.min(RESERVE_BYTES_MAX, Math.min(totalBytes / 5 * 2, forData / 3 * 2));
    }

    /// Whether logs should be compacted early.
    public boolean isLow() {
        return freeBytes / 2 < reserveBytes;
    }

    /// Whether data should stop growing.
    public boolean isFull() {
        return freeBytes < reserveBytes;
    }

    /// Whether data may grow again after the disk was full.
    public boolean isRelieved() {
        return freeBytes >= reliefBytes();
    }

    /// The free space at which a full disk is relieved.
    public long reliefBytes() {
        return reserveBytes + reserveBytes / 8;
    }

    /// Whether most of the reserve is used, too.
    public boolean isExhausted() {
        return freeBytes < reserveBytes / 3;
    }
}
