package dev.quorate.tables.store;

import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.lucene.index.ConcurrentMergeScheduler;
import org.apache.lucene.index.MergeScheduler;

/// The threads and the buffer memory that the indexes of a node share. Idle threads end.
final class IndexingThreads implements Executor {
    private static final int IDLE_SECONDS = 5;
    private static final double BUFFER_MIB_MAX = 64;

    private final Executor pool;
    private final Supplier<MergeScheduler> merges;
    private final IndexingBacklog backlog = new IndexingBacklog();
    private final AtomicInteger indexes = new AtomicInteger();

    IndexingThreads() {
        this(newPool(), ConcurrentMergeScheduler::new);
    }

    IndexingThreads(Executor pool, Supplier<MergeScheduler> merges) {
        this.merges = merges;
        this.pool = pool;
    }

    private static Executor newPool() {
        // at least two, since a commit waits for the disk
        int threads = Math.max(2, Runtime.getRuntime().availableProcessors() / 2);
        ThreadPoolExecutor pool =
                new ThreadPoolExecutor(
                        threads,
                        threads,
                        IDLE_SECONDS,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(),
                        Thread.ofPlatform().name("quorate-indexing-", 0).daemon().factory());
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    @Override
    public void execute(Runnable work) {
        pool.execute(work);
    }

    MergeScheduler newMergeScheduler() {
        return merges.get();
    }

    IndexingBacklog backlog() {
        return backlog;
    }

    void opened() {
        indexes.incrementAndGet();
    }

    void closed() {
        indexes.decrementAndGet();
    }

    /// The buffer of one index; all together get an eighth of the heap.
    double bufferMib() {
        return Math.clamp(
                (double) (Runtime.getRuntime().maxMemory() >> 20) / 8 / Math.max(1, indexes.get()),
                0.25,
                BUFFER_MIB_MAX);
    }
}
