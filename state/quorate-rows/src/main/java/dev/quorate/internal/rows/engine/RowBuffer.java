package dev.quorate.internal.rows.engine;

import dev.quorate.types.Bytes;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;

/// One group's access to the engine that it shares with other groups, through a write-back
/// [RowCache]: a call of the engine costs far more than a look into a table, and a row that changes
/// often is written once (ADR 29).
///
/// Changes reach the engine together, in one atomic write, before a [View], a flush, or when they
/// are large: since nothing is durable before [#flush], a crash loses no more than without the
/// buffer, namely a suffix of the group's writes. At most one such write runs in the background.
/// Not thread-safe.
public final class RowBuffer implements Engine {

    private final Engine engine;
    private final CacheMemory memory;
    private final RowCache cache;

    /// The rows of the engine, and those with the unwritten changes. Both have removed rows.
    private final RemovedRanges stored;

    private final RemovedRanges merged;

    private @Nullable Writing writing;
    private long lastInEngine;
    private long lastWrite;

    /// The last write that the engine has.
    private long writtenOut;

    private long flushed;

    /// Whether the unwritten rows end in the middle of a change.
    private boolean isPartial;

    /// The last write of the flush that was started, here and in the engine.
    private long starting;

    private long startingInEngine;

    /// Changes on their way to the engine.
    ///
    /// @param upTo the last write that they include
    /// @param task gives the number of the engine's write
    private record Writing(RowBatch rows, long upTo, FutureTask<Long> task) {}

    /// @param engine no other user writes the rows of this one
    /// @param memory shared with the other users of the engine
    RowBuffer(Engine engine, CacheMemory memory) {
        this.engine = engine;
        this.memory = memory;
        cache = new RowCache(memory);
        memory.add(cache);
        stored = new RemovedRanges(engine);
        merged = new RemovedRanges(RowMerge.over(stored, cache::sortedChanges));
        lastInEngine = engine.lastWrite();
        lastWrite = lastInEngine;
    }

    @Override
    public @Nullable Bytes get(Bytes key) {
        return cache.get(key, engine);
    }

    @Override
    public void scan(Bytes from, Bytes to, Visitor visitor) {
        var _ = finishWriting();
        merged.scan(from, to, visitor);
    }

    @Override
    public void scanBack(Bytes from, Bytes to, Visitor visitor) {
        var _ = finishWriting();
        merged.scanBack(from, to, visitor);
    }

    @Override
    public long write(WriteSet set) {
        // the caller may have read rows that are older than the lost ones
        requireKept(lastWrite);
        memory.reclaim();
        if (!isPartial && (cache.hasRefused() || cache.isOverBudget())) {
            writeNow();
        }
        isPartial = set.isPartial();
        cache.change(set.rows());
        if (!merged.isEmpty()) {
            set.rows().forEach((key, value) -> merged.changed(key, value.isPresent()));
        }
        lastWrite++;
        if (!isPartial && cache.isDue()) {
            writeOut();
        }
        return lastWrite;
    }

    /// Starts to pass all rows to the engine. If it refuses them, they remain here.
    @Override
    public void writeOut() {
        if (finishWriting() == null) {
            startWriting().ifPresent(engine::inBackground);
        }
    }

    private void writeNow() {
        var _ = finishWriting();
        var _ = startWriting();
        Throwable failure = finishWriting();
        if (failure instanceof Error error) {
            throw error;
        }
        if (failure != null) {
            throw (RuntimeException) failure;
        }
    }

    /// @return what writes the changes; empty if there are none
    private Optional<Runnable> startWriting() {
        if (!cache.hasChanges()) {
            writtenOut = lastWrite;
            return Optional.empty();
        }
        RowBatch rows = cache.takeChanges();
        if (!stored.isEmpty()) {
            rows.forEach((key, value) -> stored.changed(Bytes.wrap(key), value != null));
        }
        merged.clear();
        WriteSet set = new WriteSet(rows);
        set.after(lastInEngine);
        FutureTask<Long> task =
                new FutureTask<>(
                        () -> {
                            long number = engine.write(set);
                            rows.clear();
                            return number;
                        }) {
                    @Override
                    protected void done() {
                        // only now: a read that misses a row in the cache must learn the number of
                        // its
                        // write
                        if (state() == State.SUCCESS) {
                            cache.written(rows);
                        }
                    }
                };
        writing = new Writing(rows, lastWrite, task);
        return Optional.of(task);
    }

    /// Waits for the write in the background, or runs it if it has not begun.
    ///
    /// @return why it has failed; null if it has not
    private @Nullable Throwable finishWriting() {
        Writing last = writing;
        if (last == null) {
            return null;
        }
        writing = null;
        last.task().run();
        try {
            lastInEngine = await(last.task());
            writtenOut = last.upTo();
            cache.written(last.rows());
            return null;
        } catch (ExecutionException failure) {
            cache.refused(last.rows());
            last.rows().clear();
            return failure.getCause();
        }
    }

    private static long await(FutureTask<Long> task) throws ExecutionException {
        boolean isInterrupted = false;
        try {
            while (true) {
                try {
                    return task.get();
                } catch (InterruptedException _) {
                    isInterrupted = true;
                }
            }
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /// Makes sure that the engine has a write.
    private void writeUpTo(long write) {
        if (write > writtenOut) {
            var _ = finishWriting();
        }
        if (write > writtenOut) {
            writeNow();
        }
    }

    @Override
    public long removeRange(Bytes from, Bytes to) {
        writeNow();
        cache.clear();
        lastInEngine = engine.removeRange(from, to);
        return ++lastWrite;
    }

    @Override
    public void flush(long upTo) {
        requireKept(upTo);
        if (flushed < upTo) {
            writeUpTo(upTo);
            engine.flush(lastInEngine);
            flushed = writtenOut;
        }
    }

    @Override
    public void startFlush(long upTo) {
        requireKept(upTo);
        writeUpTo(upTo);
        if (upTo > starting) {
            starting = writtenOut;
            startingInEngine = lastInEngine;
        }
        engine.startFlush(startingInEngine);
    }

    @Override
    public boolean isDurable(long write) {
        if (starting > flushed && engine.isDurable(startingInEngine)) {
            flushed = starting;
        }
        return write <= flushed;
    }

    @Override
    public void requireKept(long write) {
        if (writing != null && writing.task().isDone()) {
            var _ = finishWriting();
        }
        engine.requireKept(lastInEngine);
    }

    @Override
    public long lastWrite() {
        return lastWrite;
    }

    @Override
    public boolean persistent() {
        return engine.persistent();
    }

    @Override
    public View view() {
        writeNow();
        return engine.view();
    }

    /// The rows of the load are not in the buffer. Nothing may scan them before it is finished.
    @Override
    public Load load() {
        stored.clear();
        merged.clear();
        return engine.load();
    }

    /// Drops rows that were not written. The engine remains open.
    @Override
    public void close() {
        var _ = finishWriting();
        memory.remove(cache);
        cache.clear();
        stored.clear();
        merged.clear();
    }
}
