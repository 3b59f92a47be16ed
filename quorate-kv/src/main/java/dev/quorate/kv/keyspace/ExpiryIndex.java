package dev.quorate.kv.keyspace;

import dev.quorate.api.StateMachine.Remembered;
import dev.quorate.kv.engine.Engine;
import dev.quorate.kv.engine.WriteSet;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The rows that order the keys of a [Keyspace] by expiry, and the first expiry among them. Scans
/// see only written rows. Not thread-safe.
final class ExpiryIndex {
    private final Engine engine;
    private final Rows rows;
    private final ReceivedShards received = new ReceivedShards();

    /// Lower bound of the first expiry; may be too low while `inexact`.
    private long firstMicros;

    private boolean inexact;

    ExpiryIndex(Engine engine, Rows rows) {
        this.engine = engine;
        this.rows = rows;
    }

    /// Starts from the written rows.
    ///
    /// @param results the stored results, which include the vShards that are being received
    void load(List<Remembered> results) {
        firstMicros = seekExpiry(0);
        received.begin(results, firstMicros);
        inexact = false;
    }

    /// Log time of the first expiry, or [Cell#NEVER]. Exact after [#written].
    long firstMicros() {
        return firstMicros;
    }

    /// Returns to an earlier [#firstMicros], after the changes since then were discarded.
    void rollBack(long earlierMicros) {
        firstMicros = earlierMicros;
    }

    void add(Bytes key, Cell cell, WriteSet pending) {
        if (cell.expires()) {
            pending.put(rows.expiry(cell.expiryMicros(), key), Bytes.EMPTY);
            firstMicros = Math.min(firstMicros, received.stored(key, cell.expiryMicros()));
        }
    }

    void remove(Bytes key, @Nullable Cell old, WriteSet pending) {
        if (old != null && old.expires()) {
            pending.remove(rows.expiry(old.expiryMicros(), key));
            inexact |= old.expiryMicros() == firstMicros;
        }
    }

    /// Passes at most `max` keys that have expired by `micros` to `remove`, earliest first.
    void sweep(long micros, int max, Consumer<Bytes> remove) {
        List<Bytes> due = due(micros, max);
        due.stream().limit(max).map(Rows::keyOf).forEach(remove);
        firstMicros = due.size() > max ? Rows.expiryOf(due.get(max)) : seekExpiry(micros + 1);
        inexact = false;
    }

    /// The first rows that [#sweep] would handle; one more than `max` at most.
    List<Bytes> due(long micros, int max) {
        List<Bytes> due = new ArrayList<>();
        engine.scan(
                rows.expiryFrom(firstMicros),
                rows.expiryFrom(micros + 1),
                (row, _) -> {
                    if (!received.contains(Rows.keyOf(row))) {
                        due.add(row);
                    }
                    return due.size() <= max;
                });
        return due;
    }

    /// See [Keyspace#replaced].
    void replaced(List<Bytes> obsolete, @Nullable Bytes next) {
        long expiryMicros = received.replaced(obsolete, next, firstMicros);
        inexact |= expiryMicros < firstMicros;
        firstMicros = Math.min(firstMicros, expiryMicros);
    }

    /// Makes [#firstMicros] exact, after all changes were written.
    void written() {
        if (inexact) {
            firstMicros = seekExpiry(firstMicros);
            inexact = false;
        }
    }

    /// Finds the first expiry from `fromMicros` on. Scanning from the start would be slow: removed
    /// rows remain there until they are compacted.
    private long seekExpiry(long fromMicros) {
        long[] first = {Cell.NEVER};
        engine.scan(
                rows.expiryFrom(fromMicros),
                rows.expiryEnd(),
                (row, _) -> {
                    first[0] = Rows.expiryOf(row);
                    return false;
                });
        return first[0];
    }
}
