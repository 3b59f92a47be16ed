package dev.quorate.internal.rows.engine;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// Counted reference to an engine, which is closed with its last reference. Thread-safe.
public final class EngineReference implements AutoCloseable {
    /// Memory for the caches of all groups.
    private static final long BUFFERS_MAX = Runtime.getRuntime().maxMemory() / 6;

    private final Engine engine;
    private final CacheMemory memory;
    private final Runnable afterwards;
    private final AtomicInteger users;
    private final AtomicLong recordedBytes;
    private final AtomicBoolean released = new AtomicBoolean();
    private final List<RowBuffer> buffers = new CopyOnWriteArrayList<>();

    private EngineReference(
            Engine engine,
            CacheMemory memory,
            Runnable afterwards,
            AtomicInteger users,
            AtomicLong recordedBytes) {
        this.engine = engine;
        this.memory = memory;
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

        return new EngineReference(
                engine,
                new CacheMemory(bufferBytes),
                afterwards,
                new AtomicInteger(1),
                new AtomicLong());
    }

    /// Creates the first reference to one of several engines of a node, which has no buffers.
    ///
    /// @param recordedBytes of all these engines
    public static EngineReference first(Engine engine, AtomicLong recordedBytes) {
        return new EngineReference(
                engine,
                new CacheMemory(BUFFERS_MAX),
                () -> {},
                new AtomicInteger(1),
                recordedBytes);
    }

    /// The engine; must not be used after [#close()].
    public Engine engine() {
        return engine;
    }

    /// The engine as seen by one group, with a buffer that shares its memory with those of the
    /// other users. It is closed with this reference.
    public RowBuffer buffered() {
        RowBuffer buffer = new RowBuffer(engine, memory);
        buffers.add(buffer);
        return buffer;
    }

    /// Size of the changes that all users record for archives.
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
        return new EngineReference(engine, memory, afterwards, users, recordedBytes);
    }

    /// Releases the reference. Harmless when repeated.
    @Override
    public void close() {
        if (released.getAndSet(true)) {
            return;
        }
        buffers.forEach(RowBuffer::close);
        if (users.decrementAndGet() == 0) {
            engine.close();
            afterwards.run();
        }
    }
}
