package dev.quorate.internal.rows.engine;

/// Decides when RocksDB collects the garbage in its blob files, and how much at a time (ADR 52).
///
/// RocksDB's collection copies the values of the oldest files, whether these have garbage or not,
/// in each compaction that passes their keys. Left on, it would copy a fixed share of all values
/// for every few flushes. So it runs only while it is needed. Files without any live value are
/// deleted regardless.
///
/// @param roundBytes the size of the oldest files that are copied; 0 if the collection is off
/// @param isForced whether RocksDB starts compactions for that; otherwise they wait for writes
record BlobCollection(long roundBytes, boolean isForced) {
    static final BlobCollection OFF = new BlobCollection(0, /* isForced= */ false);

    /// Largest size of a blob file.
    static final long FILE_BYTES = 32L << 20;

    /// The free space of a disk that is not known to be full.
    static final long ENOUGH_SPACE = Long.MAX_VALUE;

    /// The collection starts when a third of the bytes are garbage, and stops at a quarter.
    private static final int START_PART = 3;

    private static final int STOP_PART = 4;
    private static final long GARBAGE_BYTES_MIN = 16L << 20;

    /// On a full disk, it removes all but this part.
    private static final int FULL_DISK_PART = 32;

    /// What one compaction copies, if the tables are smaller. Level 0 waits meanwhile.
    private static final long ROUND_BYTES = 256L << 20;

    /// Each flush writes a file, however small. They are merged above this number, plus one for
    /// each [#BYTES_PER_FILE] of the store.
    private static final int FILES_MIN = 1_024;

    private static final long BYTES_PER_FILE = 4L << 20;

    /// What RocksDB reports.
    ///
    /// @param garbageBytes the part of `blobBytes` that compactions have found to be replaced or
    ///   removed
    /// @param tableBytes the size of the other files
    record Usage(long files, long blobBytes, long garbageBytes, long tableBytes) {}

    /// The collection that follows this one.
    ///
    /// @param freeBytes of a full disk; otherwise [#ENOUGH_SPACE]
    BlobCollection next(Usage usage, long freeBytes) {
        if (usage.files() == 0) {
            return OFF;
        }
        if (freeBytes != ENOUGH_SPACE) {
            return onFullDisk(usage, freeBytes);
        }
        if (usage.garbageBytes()
                > Math.max(
                        GARBAGE_BYTES_MIN,
                        usage.blobBytes() / (isForced ? STOP_PART : START_PART))) {
            return new BlobCollection(round(usage), /* isForced= */ true);
        }
        // not forced: each compaction writes a file, too, so their number might never suffice
        long filesMax = FILES_MIN + (usage.blobBytes() + usage.tableBytes()) / BYTES_PER_FILE;
        return usage.files() > filesMax
                ? new BlobCollection(round(usage), /* isForced= */ false)
                : OFF;
    }

    /// Copies take their space before the old files return theirs.
    private static BlobCollection onFullDisk(Usage usage, long freeBytes) {
        long liveBytes = usage.blobBytes() - usage.garbageBytes();
        if (usage.garbageBytes() <= usage.blobBytes() / FULL_DISK_PART
                || freeBytes < 2 * Math.min(FILE_BYTES, liveBytes)) {
            return OFF;
        }
        return new BlobCollection(Math.min(freeBytes / 4, round(usage)), /* isForced= */ true);
    }

    /// A round may rewrite all tables, so it copies at least as much as they have. It leaves out
    /// the newer files, whose values are the most likely to be replaced soon.
    private static long round(Usage usage) {
        return Math.min(
                Math.max(ROUND_BYTES, usage.tableBytes()), Math.ceilDiv(usage.blobBytes(), 4));
    }
}
