package dev.quorate.internal.kvsim.cluster;

import dev.quorate.internal.rows.engine.Engine;
import dev.quorate.internal.rows.engine.RowOrder;
import dev.quorate.internal.rows.engine.WriteSet;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// An engine that keeps, after a crash, any prefix of its writes from the last flush on (rule R25).
public final class SimEngine implements Engine {
    /// How many scans its views have begun.
    public long viewScans;

    /// How many rows it has stored or removed.
    public long rowsWritten;

    private final TreeMap<Bytes, Bytes> rows = new TreeMap<>(RowOrder.UNSIGNED);

    /// For each write that is not durable, the values that it replaced.
    private final List<Map<Bytes, Optional<Bytes>>> undo = new ArrayList<>();

    private long lastWrite;
    private long flushStarted;
    private @Nullable Runnable background;
    private int reads;

    /// Size of the values that were replaced or removed. They keep their space until a compaction.
    private long obsoleteBytes;

    /// The engine after a crash that loses the last `lost` writes.
    SimEngine without(int lost) {
        SimEngine found = new SimEngine();
        found.rows.putAll(rows);
        found.obsoleteBytes = obsoleteBytes;
        undo.reversed().subList(0, lost).forEach(before -> before.forEach(found::set));
        return found;
    }

    /// Number of writes that a crash may lose.
    int volatileWrites() {
        return undo.size();
    }

    /// The space that the values take on disk.
    long storedBytes() {
        return obsoleteBytes + rows.values().stream().mapToLong(Bytes::length).sum();
    }

    @Override
    public void reclaimSpace(long freeBytes) {
        obsoleteBytes = 0;
    }

    private Optional<Bytes> set(Bytes key, Optional<Bytes> value) {
        return Optional.ofNullable(value.isEmpty() ? rows.remove(key) : rows.put(key, value.get()));
    }

    @Override
    public @Nullable Bytes get(Bytes key) {
        Bytes value = rows.get(key);
        Runnable due = ++reads % 4 == 0 ? background : null;
        if (due != null) {
            background = null;
            due.run();
        }
        return value;
    }

    /// The write happens a few reads later, unless its buffer cannot wait for it.
    @Override
    public void inBackground(Runnable write) {
        background = write;
    }

    @Override
    public void scan(Bytes from, Bytes to, Visitor visitor) {
        visit(range(from, to), visitor);
    }

    @Override
    public void scanBack(Bytes from, Bytes to, Visitor visitor) {
        visit(range(from, to).descendingMap(), visitor);
    }

    private NavigableMap<Bytes, Bytes> range(Bytes from, Bytes to) {
        return rows.subMap(from, true, Bytes.compareUnsigned(from, to) < 0 ? to : from, false);
    }

    private static void visit(Map<Bytes, Bytes> range, Visitor visitor) {
        for (Map.Entry<Bytes, Bytes> row : range.entrySet()) {
            if (!visitor.row(row.getKey(), row.getValue())) {
                return;
            }
        }
    }

    @Override
    public long write(WriteSet set) {
        Map<Bytes, Optional<Bytes>> before = new HashMap<>();
        set.rows().forEach((key, value) -> before.put(key, set(key, value)));
        before.values().forEach(value -> obsoleteBytes += value.map(Bytes::length).orElse(0));
        undo.add(before);
        rowsWritten += before.size();
        return ++lastWrite;
    }

    @Override
    public long removeRange(Bytes from, Bytes to) {
        WriteSet set = new WriteSet();
        range(from, to).keySet().forEach(set::remove);
        return write(set);
    }

    @Override
    public void flush(long upTo) {
        undo.subList(0, Math.clamp(undo.size() - (lastWrite - upTo), 0, undo.size())).clear();
    }

    /// Each call ends the flush that the call before it started.
    @Override
    public void startFlush(long upTo) {
        flush(flushStarted);
        flushStarted = upTo;
    }

    @Override
    public boolean isDurable(long write) {
        return write <= lastWrite - undo.size();
    }

    @Override
    public void requireKept(long write) {}

    @Override
    public long lastWrite() {
        return lastWrite;
    }

    @Override
    public boolean persistent() {
        return true;
    }

    @Override
    public View view() {
        SimEngine frozen = without(0);
        return new View() {
            @Override
            public void scan(Bytes from, Bytes to, Visitor visitor) {
                viewScans++;
                frozen.scan(from, to, visitor);
            }

            @Override
            public void scanBack(Bytes from, Bytes to, Visitor visitor) {
                frozen.scanBack(from, to, visitor);
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public Load load() {
        return new Load() {
            @Override
            public void add(Bytes key, Bytes value) {
                rows.put(key, value);
            }

            @Override
            public void finish() {}

            @Override
            public void close() {}
        };
    }

    @Override
    public void close() {}
}
