package dev.quorate.internal.indexes;

import dev.quorate.internal.machine.GoneBack;
import dev.quorate.internal.rows.engine.Engine;
import dev.quorate.internal.rows.engine.EngineReference;
import dev.quorate.internal.rows.engine.RemovedRanges;
import dev.quorate.internal.rows.engine.RowSource;
import dev.quorate.internal.rows.engine.WriteSet;
import dev.quorate.internal.rows.keyspace.Rows;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.lucene.util.BytesRef;
import org.jspecify.annotations.Nullable;

/// The rows of one replica's ordered indexes, in the engine of its entities (rule P1). They bypass
/// the group's buffer, since only scans read them. Thread-safe.
///
/// The engine keeps a prefix of its writes. A step writes after the rows that it has read, so after
/// a crash no index is ahead of them (rule X4).
final class TermRows implements RowSource {
    final GroupId group;

    private final EngineReference reference;
    private final Engine engine;

    /// Closing takes it exclusively: the group may then be removed, or opened again.
    private final ReadWriteLock use = new ReentrantReadWriteLock();

    /// Lets scans skip ranges of tombstones, such as those of a work queue's finished items. Access
    /// is synchronized on `ranges`.
    private final RemovedRanges ranges;

    /// Guarded like `ranges`, from which it reads.
    private final TermCache cache;

    private boolean isClosed;
    private volatile long removals;

    /// @param cacheBytes the memory for rows that queries have read
    TermRows(GroupId group, EngineReference reference, LongSupplier cacheBytes) {
        this.group = group;
        this.reference = reference;
        engine = reference.engine();
        ranges = new RemovedRanges(engine);
        cache = new TermCache(ranges, cacheBytes);
    }

    private <T extends @Nullable Object> T whileOpen(Supplier<T> access) {
        use.readLock().lock();
        try {
            if (isClosed) {
                throw new GoneBack("the replica of " + group + " was closed");
            }
            return access.get();
        } finally {
            use.readLock().unlock();
        }
    }

    @Override
    public @Nullable Bytes get(Bytes row) {
        return this.<@Nullable Bytes>whileOpen(() -> engine.get(row));
    }

    @Override
    public void scan(Bytes from, Bytes to, Engine.Visitor visitor) {
        var _ =
                whileOpen(() -> {
                    engine.scan(from, to, visitor);
                    return true;
                });
    }

    @Override
    public void scanBack(Bytes from, Bytes to, Engine.Visitor visitor) {
        var _ =
                whileOpen(() -> {
                    engine.scanBack(from, to, visitor);
                    return true;
                });
    }

    /// Like [#scan], on the lane; see [TermCache#scan].
    void scanOnLane(Bytes from, Bytes to, int expected, Engine.Visitor visitor) {
        synchronized (ranges) {
            cache.scan(from, to, expected, visitor);
        }
    }

    /// Rows may have changed without [#write], as when the engine has lost writes.
    void forget() {
        synchronized (ranges) {
            ranges.clear();
            cache.clear();
        }
    }

    /// The number of the engine's last write.
    long lastWrite() {
        return engine.lastWrite();
    }

    /// See [Engine#requireKept].
    void requireKept(long write) {
        engine.requireKept(write);
    }

    /// Tells from now on whether the rows up to a write are still there.
    BooleanSupplier watch(long write) {
        long before = removals;
        return () -> {
            try {
                engine.requireKept(write);
                return removals == before;
            } catch (GoneBack _) {
                return false;
            }
        };
    }

    /// Returns the number of the write.
    long write(WriteSet set) {
        long number = whileOpen(() -> engine.write(set));
        synchronized (ranges) {
            set.rows()
                    .forEach((row, value) -> {
                        ranges.changed(row, value.isPresent());
                        cache.changed(row, value.orElse(null));
                    });
        }
        return number;
    }

    /// Removes the rows of an index that no query reads.
    void remove(Bytes prefix) {
        var _ =
                whileOpen(() ->
                        engine.removeRange(
                                prefix, IndexTerm.rowBehind(new BytesRef(prefix.toByteArray()))));
        forget();
    }

    /// Removes all indexes, if there are any.
    @SuppressWarnings("NonAtomicVolatileUpdate") // one thread at a time removes
    void removeAll() {
        if (get(Rows.indexes(group)) != null) {
            removals++;
            var _ =
                    whileOpen(
                            () -> engine.removeRange(Rows.indexes(group), Rows.indexesEnd(group)));
            forget();
        }
    }

    /// Waits for the access in progress, and refuses later ones.
    void close() {
        use.writeLock().lock();
        try {
            isClosed = true;
        } finally {
            use.writeLock().unlock();
        }
        reference.close();
    }
}
