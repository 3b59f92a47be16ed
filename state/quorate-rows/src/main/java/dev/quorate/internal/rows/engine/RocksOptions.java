package dev.quorate.internal.rows.engine;

import dev.quorate.internal.node.memory.FileDescriptors;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.CompressionType;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.RateLimiter;
import org.rocksdb.RateLimiterMode;

/// The options of RocksDB for an amount of memory and a number of processors, with the native
/// objects that they refer to. Closed after the database.
final class RocksOptions implements AutoCloseable {
    /// Files are synced in pieces of this size while they are written, because one large sync at
    /// the end would delay the journal's forces.
    static final long SYNC_BYTES = 1 << 20;

    private static final int BLOOM_BITS_PER_KEY = 10;

    /// Share of a memtable for its filter: about 20 bits for a row of 128 bytes.
    private static final double MEMTABLE_BLOOM_RATIO = 0.02;

    /// Share of the block cache in which data does not displace indexes and filters.
    private static final double INDEX_RATIO = 0.5;

    /// A value of this size fills a block of a table, so a blob file costs its reader no more.
    private static final int BLOB_BYTES_MIN = 4 << 10;

    /// The format of SST files. A newer RocksDB may have another default, which the build before it
    /// could not read after a rollback.
    private static final int FORMAT_VERSION = 7;

    private static final int AUTOMATIC_SHARDS = -1;
    private static final int JOBS_MAX = 16;
    private static final long LEVEL_BYTES_MIN = 256L << 20;

    /// Each periodic flush adds a file, however small, and a compaction of them rewrites the whole
    /// next level. Large files start one earlier, by their size.
    static final int LEVEL_0_FILES = 8;

    /// RocksDB writes files as slowly as the amount of new data allows: a compaction at full speed
    /// would occupy a processor for which requests wait. This is the lowest rate for each
    /// background job.
    private static final long JOB_BYTES_PER_SECOND_MIN = 32L << 20;

    /// RocksDB's limiter tunes itself between its maximum and this fraction of it.
    private static final int TUNING_RANGE = 20;

    private static final long FILES_REFILL_MICROS = 10_000;
    private static final int FILES_FAIRNESS = 10;

    private final Cache cache;
    private final BloomFilter bloom = new BloomFilter(BLOOM_BITS_PER_KEY);
    private final long bytesPerSecondMax;
    private final RateLimiter limiter;
    private final Options options;

    RocksOptions(RocksMemory memory, int processors) {
        int jobs = Math.clamp(processors / 2, 2, JOBS_MAX);
        cache =
                new LRUCache(
                        memory.cacheBytes(),
                        AUTOMATIC_SHARDS,
                        /* strictCapacityLimit= */ false,
                        INDEX_RATIO);
        bytesPerSecondMax = jobs * JOB_BYTES_PER_SECOND_MIN * TUNING_RANGE;
        limiter =
                new RateLimiter(
                        bytesPerSecondMax,
                        FILES_REFILL_MICROS,
                        FILES_FAIRNESS,
                        RateLimiterMode.WRITES_ONLY,
                        /* autoTune= */ true);
        options =
                new Options()
                        .setCreateIfMissing(true)
                        .setWriteBufferSize(memory.memtableBytes())
                        .setMaxWriteBufferNumber(RocksMemory.MEMTABLES)
                        .setMemtablePrefixBloomSizeRatio(MEMTABLE_BLOOM_RATIO)
                        .setMemtableWholeKeyFiltering(true)
                        // at least as large as level 0; below the minimum, a further level would
                        // cost what the smaller merges save
                        .setMaxBytesForLevelBase(
                                Math.max(LEVEL_BYTES_MIN, 4 * memory.memtableBytes()))
                        .setLevel0FileNumCompactionTrigger(LEVEL_0_FILES)
                        .setMaxBackgroundJobs(jobs)
                        .setMaxSubcompactions(jobs / 2)
                        .setMaxOpenFiles(FileDescriptors.now().forStore())
                        .setBytesPerSync(SYNC_BYTES)
                        .setStrictBytesPerSync(true)
                        .setRateLimiter(limiter)
                        .setKeepLogFileNum(2)
                        .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                        .setCompressionType(CompressionType.LZ4_COMPRESSION)
                        // garbage collection is off until BlobCollection starts it
                        .setEnableBlobFiles(true)
                        .setMinBlobSize(BLOB_BYTES_MIN)
                        .setBlobFileSize(BlobCollection.FILE_BYTES)
                        .setBlobCompressionType(CompressionType.LZ4_COMPRESSION)
                        .setTableFormatConfig(tables());
    }

    /// Indexes and filters are in the cache, so that memory does not grow with the data. They are
    /// partitioned, so that a miss reads one small block instead of those of a whole file.
    private BlockBasedTableConfig tables() {
        return new BlockBasedTableConfig()
                .setFormatVersion(FORMAT_VERSION)
                .setBlockCache(cache)
                .setFilterPolicy(bloom)
                .setIndexType(IndexType.kTwoLevelIndexSearch)
                .setPartitionFilters(true)
                .setCacheIndexAndFilterBlocks(true)
                .setCacheIndexAndFilterBlocksWithHighPriority(true)
                .setPinTopLevelIndexAndFilter(true)
                .setPinL0FilterAndIndexBlocksInCache(true);
    }

    Options options() {
        return options;
    }

    /// Lets flushes and compactions write at the highest rate now. The limiter itself raises its
    /// rate by only 5 % a second; it lowers it again when the backlog is gone.
    void liftRateLimit() {
        limiter.setBytesPerSecond(bytesPerSecondMax);
    }

    @Override
    public void close() {
        options.close();
        bloom.close();
        limiter.close();
        cache.close();
    }
}
