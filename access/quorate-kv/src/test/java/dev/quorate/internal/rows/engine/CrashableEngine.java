package dev.quorate.internal.rows.engine;

import dev.quorate.api.StorageFull;
import dev.quorate.internal.machine.GoneBack;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// An engine in memory that simulates crashes of RocksDB before any operation (rule R25).
///
/// After a crash, it contains all flushed rows, any prefix of the writes since, all finished loads,
/// and any part of an unfinished one.
public final class CrashableEngine implements Engine {
    /// A simulated crash.
    public static final class SimulatedCrash extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    /// A change since the last flush.
    ///
    /// @param isLoad a finished load is durable without a flush
    private record Change(boolean isLoad, Consumer<NavigableMap<Bytes, Bytes>> rows) {}

    private final NavigableMap<Bytes, Bytes> durable;
    private final NavigableMap<Bytes, Bytes> current;
    private final List<Change> unflushed = new ArrayList<>();
    private NavigableMap<Bytes, Bytes> loading = empty();
    private long writes;
    private long operationsLeft = Long.MAX_VALUE;
    private long operationsUntilFull = Long.MAX_VALUE;
    private long flushed;
    private long starting;
    private long lostAfter = Long.MAX_VALUE;
    private long lostUpTo;
    private Executor background = Runnable::run;

    /// An empty engine.
    public CrashableEngine() {
        this(empty());
    }

    private CrashableEngine(NavigableMap<Bytes, Bytes> rows) {
        durable = rows;
        current = copy(rows);
    }

    private static NavigableMap<Bytes, Bytes> empty() {
        return new TreeMap<>(RowOrder.UNSIGNED);
    }

    private static NavigableMap<Bytes, Bytes> copy(NavigableMap<Bytes, Bytes> rows) {
        NavigableMap<Bytes, Bytes> copy = empty();
        copy.putAll(rows);
        return copy;
    }

    /// Simulates a crash after a number of further operations.
    public void crashAfter(long operations) {
        operationsLeft = operations;
    }

    /// Allows a number of further operations, after which the disk is full until the next call.
    public void fullAfter(long operations) {
        operationsUntilFull = operations;
    }

    /// All possible states after a crash at this moment, each as a separate engine.
    public List<CrashableEngine> possibleStates() {
        long lossy = unflushed.stream().filter(change -> !change.isLoad()).count();
        List<CrashableEngine> all = new ArrayList<>();
        for (long kept = 0; kept <= lossy; kept++) {
            NavigableMap<Bytes, Bytes> rows = copy(durable);
            long written = 0;
            for (Change change : unflushed) {
                if (change.isLoad() || written++ < kept) {
                    change.rows().accept(rows);
                }
            }
            all.add(new CrashableEngine(copy(rows)));
            if (!loading.isEmpty()) {
                rows.putAll(loading.headMap(middle(), true));
                all.add(new CrashableEngine(rows));
            }
        }
        return all;
    }

    private Bytes middle() {
        return List.copyOf(loading.keySet()).get(loading.size() / 2);
    }

    private void step() {
        if (operationsLeft-- <= 0) {
            throw new SimulatedCrash();
        }
        if (operationsUntilFull-- <= 0) {
            throw new StorageFull("no room", new IllegalStateException("thrown by the test"));
        }
    }

    private void change(boolean isLoad, Consumer<NavigableMap<Bytes, Bytes>> rows) {
        rows.accept(current);
        unflushed.add(new Change(isLoad, rows));
    }

    @Override
    public @Nullable Bytes get(Bytes key) {
        return current.get(key);
    }

    @Override
    public void scan(Bytes from, Bytes to, Visitor visitor) {
        scan(current, from, to, visitor);
    }

    private static void scan(
            NavigableMap<Bytes, Bytes> rows, Bytes from, Bytes to, Visitor visitor) {
        if (RowOrder.UNSIGNED.compare(from, to) < 0) {
            for (var row : copy(rows.subMap(from, true, to, false)).entrySet()) {
                if (!visitor.row(row.getKey(), row.getValue())) {
                    return;
                }
            }
        }
    }

    @Override
    public void scanBack(Bytes from, Bytes to, Visitor visitor) {
        if (RowOrder.UNSIGNED.compare(from, to) < 0) {
            var rows = copy(current.subMap(from, true, to, false));
            for (var row : rows.descendingMap().entrySet()) {
                if (!visitor.row(row.getKey(), row.getValue())) {
                    return;
                }
            }
        }
    }

    @Override
    public long write(WriteSet set) {
        requireKept(set.after());
        step();
        var rows = List.copyOf(set.rows().entrySet());
        change(
                /* isLoad= */ false,
                target ->
                        rows.forEach(row ->
                                row.getValue()
                                        .ifPresentOrElse(
                                                value -> target.put(row.getKey(), value),
                                                () -> target.remove(row.getKey()))));
        return ++writes;
    }

    @Override
    public long removeRange(Bytes from, Bytes to) {
        step();
        change(/* isLoad= */ false, target -> target.subMap(from, true, to, false).clear());
        return ++writes;
    }

    @Override
    public void flush(long upTo) {
        requireKept(upTo);
        step();
        flushed = writes;
        durable.clear();
        durable.putAll(current);
        unflushed.clear();
    }

    @Override
    public void startFlush(long upTo) {
        requireKept(upTo);
        starting = upTo;
    }

    /// Ends a flush that [#startFlush] has started.
    public void endFlush() {
        flush(starting);
    }

    @Override
    public boolean isDurable(long write) {
        return write <= flushed && !(write > lostAfter && write <= lostUpTo);
    }

    /// Loses all writes since the last flush, like RocksDB when it is opened again after an error.
    public void loseUnflushedWrites() {
        lostAfter = Math.min(lostAfter, flushed);
        lostUpTo = writes++;
        current.clear();
        current.putAll(durable);
        unflushed.clear();
    }

    @Override
    public void requireKept(long write) {
        if (write > lostAfter && write <= lostUpTo) {
            throw new GoneBack("thrown by the test");
        }
    }

    @Override
    public long lastWrite() {
        return writes;
    }

    @Override
    public boolean persistent() {
        return true;
    }

    @Override
    public View view() {
        NavigableMap<Bytes, Bytes> frozen = copy(current);
        return new View() {
            @Override
            public void scan(Bytes from, Bytes to, Visitor visitor) {
                CrashableEngine.scan(frozen, from, to, visitor);
            }

            @Override
            public void scanBack(Bytes from, Bytes to, Visitor visitor) {
                throw new UnsupportedOperationException("snapshots are read forward");
            }

            @Override
            public void close() {
                // no resources
            }
        };
    }

    @Override
    public Load load() {
        loading = empty();
        return new Load() {
            @Override
            public void add(Bytes key, Bytes value) {
                if (!loading.isEmpty() && RowOrder.UNSIGNED.compare(loading.lastKey(), key) >= 0) {
                    throw new IllegalArgumentException("a row is out of order");
                }
                step();
                loading.put(key, value);
            }

            @Override
            public void finish() {
                step();
                NavigableMap<Bytes, Bytes> loaded = loading;
                loading = empty();
                change(/* isLoad= */ true, target -> target.putAll(loaded));
            }

            @Override
            public void close() {
                // an unfinished load may be found after a crash
            }
        };
    }

    @Override
    public void close() {
        // tests read the rows afterwards
    }

    /// Sets what runs the writes of buffers.
    void runInBackground(Executor executor) {
        background = executor;
    }

    @Override
    public void inBackground(Runnable write) {
        background.execute(write);
    }
}
