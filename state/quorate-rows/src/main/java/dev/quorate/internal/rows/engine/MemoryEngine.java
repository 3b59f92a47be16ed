package dev.quorate.internal.rows.engine;

import dev.quorate.types.Bytes;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Rows on the heap, for tests and for data that can be restored from a file or the log.
///
/// Older versions of a row are kept while an open [View] needs them. A write is not atomic for
/// readers on other threads; a group reads only its own rows, on the lane that writes them.
public final class MemoryEngine implements Engine {
    private final ConcurrentSkipListMap<Bytes, Version> rows =
            new ConcurrentSkipListMap<>(RowOrder.UNSIGNED);
    private final AtomicLong writes = new AtomicLong();

    /// Number of open views, by the last write they include.
    private final ConcurrentSkipListMap<Long, Integer> views = new ConcurrentSkipListMap<>();

    /// Rows that changed while a view was open, and may have old versions.
    private final Queue<Bytes> aged = new ConcurrentLinkedQueue<>();

    /// Version of a row.
    ///
    /// @param value null if the row was removed
    private record Version(long write, @Nullable Bytes value, @Nullable Version older) {
        @Nullable Bytes at(long lastWrite) {
            Version version = this;
            while (version != null && version.write > lastWrite) {
                version = version.older;
            }
            return version == null ? null : version.value;
        }
    }

    @Override
    public @Nullable Bytes get(Bytes key) {
        Version version = rows.get(key);
        return version == null ? null : version.value();
    }

    @Override
    public void scan(Bytes from, Bytes to, Visitor visitor) {
        visit(range(from, to), Long.MAX_VALUE, visitor);
    }

    private static void visit(Map<Bytes, Version> range, long lastWrite, Visitor visitor) {
        for (Map.Entry<Bytes, Version> row : range.entrySet()) {
            Bytes value = row.getValue().at(lastWrite);
            if (value != null && !visitor.row(row.getKey(), value)) {
                return;
            }
        }
    }

    @Override
    public void scanBack(Bytes from, Bytes to, Visitor visitor) {
        visit(range(from, to).descendingMap(), Long.MAX_VALUE, visitor);
    }

    private NavigableMap<Bytes, Version> range(Bytes from, Bytes to) {
        boolean inverted = RowOrder.UNSIGNED.compare(from, to) > 0;
        return rows.subMap(from, true, inverted ? from : to, false);
    }

    @Override
    public long write(WriteSet set) {
        long number = writes.incrementAndGet();
        for (Map.Entry<Bytes, Optional<Bytes>> row : set.rows().entrySet()) {
            put(number, row.getKey(), row.getValue().orElse(null));
        }
        return number;
    }

    @Override
    public long removeRange(Bytes from, Bytes to) {
        long number = writes.incrementAndGet();
        for (Bytes key : range(from, to).keySet()) {
            put(number, key, null);
        }
        return number;
    }

    private void put(long number, Bytes key, @Nullable Bytes value) {
        rows.compute(key, (_, old) -> trimmed(new Version(number, value, old)));
        if (!views.isEmpty()) {
            aged.add(key);
        }
    }

    /// Drops versions that no view needs; returns null if none is left. At most the newest version
    /// and one per open view remain.
    private @Nullable Version trimmed(Version newest) {
        Version older = newest.older();
        while (older != null && !isSeen(older.write(), newest.write())) {
            older = older.older();
        }
        Version kept = older == null ? null : trimmed(older);
        return newest.value() == null && kept == null
                ? null
                : new Version(newest.write(), newest.value(), kept);
    }

    /// Whether an open view includes the version of `write`, which `next` replaced.
    private boolean isSeen(long write, long next) {
        Long view = views.ceilingKey(write);
        return view != null && view < next;
    }

    @Override
    public void flush(long upTo) {
        // the heap is never durable: see persistent()
    }

    @Override
    public void requireKept(long write) {
        // writes are never lost while the process runs
    }

    @Override
    public long lastWrite() {
        return writes.get();
    }

    @Override
    public boolean persistent() {
        return false;
    }

    /// Number of rows in memory, including those that exist only for an open view.
    int rowsHeld() {
        return rows.size();
    }

    @Override
    public View view() {
        return new MemoryView(writes.get());
    }

    @Override
    public Load load() {
        return new MemoryLoad();
    }

    @Override
    public void close() {
        rows.clear();
    }

    private final class MemoryView implements View {
        private final long lastWrite;
        private final AtomicBoolean closed = new AtomicBoolean();

        MemoryView(long lastWrite) {
            this.lastWrite = lastWrite;
            views.merge(lastWrite, 1, Integer::sum);
        }

        @Override
        public void scan(Bytes from, Bytes to, Visitor visitor) {
            visit(range(from, to), lastWrite, visitor);
        }

        @Override
        public void scanBack(Bytes from, Bytes to, Visitor visitor) {
            visit(range(from, to).descendingMap(), lastWrite, visitor);
        }

        @Override
        public void close() {
            if (!closed.compareAndSet(false, true)) {
                return;
            }
            views.computeIfPresent(lastWrite, (_, count) -> count == 1 ? null : count - 1);
            // rows that other views still need are queued again, until those are closed
            for (int left = aged.size(); left > 0; left--) {
                Bytes key = aged.poll();
                if (key == null) {
                    return;
                }
                Version kept = rows.computeIfPresent(key, (_, row) -> trimmed(row));
                if (kept != null && (kept.older() != null || kept.value() == null)) {
                    aged.add(key);
                }
            }
        }
    }

    private final class MemoryLoad implements Load {
        private @Nullable Bytes last;

        @Override
        public void add(Bytes key, Bytes value) {
            if (last != null && RowOrder.UNSIGNED.compare(last, key) >= 0) {
                throw new IllegalArgumentException("a row is out of order");
            }
            last = key;
            put(writes.incrementAndGet(), key, value);
        }

        @Override
        public void finish() {
            // the rows are visible already
        }

        @Override
        public void close() {
            // no resources are held
        }
    }
}
