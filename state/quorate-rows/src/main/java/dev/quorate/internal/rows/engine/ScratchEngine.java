package dev.quorate.internal.rows.engine;

import dev.quorate.types.Bytes;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Reads another engine and keeps all changes in memory, to try entries or run a transaction. Takes
/// no snapshots. Not thread-safe.
public final class ScratchEngine implements Engine {
    private final RowSource stored;
    private final NavigableMap<Bytes, Optional<Bytes>> changes = new TreeMap<>(RowOrder.UNSIGNED);
    private long lastWrite;

    /// Creates a view of an engine, which remains open when this one is closed.
    public ScratchEngine(RowSource stored) {
        this.stored = stored;
    }

    @Override
    public @Nullable Bytes get(Bytes key) {
        Optional<Bytes> change = changes.get(key);
        return change == null ? stored.get(key) : change.orElse(null);
    }

    /// All changes, in the order of their rows; empty values for removed rows.
    public Map<Bytes, Optional<Bytes>> changes() {
        return changes;
    }

    @Override
    public void scan(Bytes from, Bytes to, Visitor visitor) {
        RowMerge.scan(stored, changes, from, to, visitor);
    }

    @Override
    public void scanBack(Bytes from, Bytes to, Visitor visitor) {
        RowMerge.scanBack(stored, changes, from, to, visitor);
    }

    @Override
    public long write(WriteSet rows) {
        rows.rows().forEach(changes::put);
        return ++lastWrite;
    }

    /// Does nothing: a machine removes only ranges that it does not read, which are left from
    /// snapshots.
    @Override
    public long removeRange(Bytes from, Bytes to) {
        return ++lastWrite;
    }

    @Override
    public void flush(long upTo) {}

    @Override
    public void requireKept(long write) {}

    @Override
    public long lastWrite() {
        return lastWrite;
    }

    @Override
    public boolean persistent() {
        return stored instanceof Engine engine && engine.persistent();
    }

    @Override
    public View view() {
        throw new IllegalStateException("a scratch engine takes no snapshots");
    }

    @Override
    public Load load() {
        throw new IllegalStateException("a scratch engine loads no snapshots");
    }

    @Override
    public void close() {
        changes.clear();
    }
}
