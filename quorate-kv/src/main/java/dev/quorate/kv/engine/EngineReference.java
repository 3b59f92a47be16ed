package dev.quorate.kv.engine;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// Counted reference to an engine, which is closed with its last reference. Thread-safe.
public final class EngineReference implements AutoCloseable {
    /// Memory for the buffers of all groups: a quarter for unwritten rows, the rest for recent
    /// ones.
    private static final long BUFFERS_MAX =
            Math.min(Runtime.getRuntime().maxMemory() / 8, 256L << 20);

    /// Limit for the unwritten rows of one group: commands wait while they are written.
    private static final long UNWRITTEN_MAX = 1 << 20;

    private final Engine engine;
    private final RecentRows recent;
    private final long bufferBytes;
    private final Runnable afterwards;
    private final AtomicInteger users;
    private final AtomicLong recordedBytes;
    private final AtomicBoolean released = new AtomicBoolean();

    private EngineReference(
            Engine engine,
            RecentRows recent,
            long bufferBytes,
            Runnable afterwards,
            AtomicInteger users,
            AtomicLong recordedBytes) {
        this.engine = engine;
        this.recent = recent;
        this.bufferBytes = bufferBytes;
        this.afterwards = afterwards;
        this.users = users;
        this.recordedBytes = recordedBytes;
    }

    /// Creates the first reference. The engine is closed by the references from now on.
    public static EngineReference first(Engine engine) {
        return first(engine, () -> {});
    }

    /// Like [#first(Engine)], with an action that runs after the engine is closed.
    public static EngineReference first(Engine engine, Runnable afterwards) {
        return first(engine, afterwards, BUFFERS_MAX);
    }

    /// Like [#first(Engine, Runnable)], with this much memory for the buffers of all groups.
    public static EngineReference first(Engine engine, Runnable afterwards, long bufferBytes) {
        RecentRows recent = new RecentRows(bufferBytes * 3 / 4);
        return new EngineReference(
                engine, recent, bufferBytes, afterwards, new AtomicInteger(1), new AtomicLong());
    }

    /// The engine; must not be used after [#close()].
    public Engine engine() {
        return engine;
    }

    /// The engine as seen by one group, with a buffer that shares its memory with those of the
    /// other users.
    public RowBuffer buffered() {
        return new RowBuffer(engine, recent, this::unwrittenBytesMax);
    }

    private long unwrittenBytesMax() {
        return Math.min(UNWRITTEN_MAX, bufferBytes / 4 / Math.max(1, users.get()));
    }

    /// Memory for the changes that all users record for archives.
    public AtomicLong recordedBytes() {
        return recordedBytes;
    }

    /// Creates another reference.
    ///
    /// @throws IllegalStateException if the engine is closed
    public EngineReference another() {
        if (users.getAndUpdate(n -> n == 0 ? 0 : n + 1) == 0) {
            throw new IllegalStateException("the store is closed");
        }
        return new EngineReference(engine, recent, bufferBytes, afterwards, users, recordedBytes);
    }

    /// Releases the reference. Harmless when repeated.
    @Override
    public void close() {
        if (released.compareAndSet(false, true) && users.decrementAndGet() == 0) {
            engine.close();
            afterwards.run();
        }
    }
}
