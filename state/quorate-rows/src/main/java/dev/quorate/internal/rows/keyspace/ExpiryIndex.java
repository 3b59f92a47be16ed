package dev.quorate.internal.rows.keyspace;

import dev.quorate.api.StateMachine.Remembered;
import dev.quorate.api.TransactionStep;
import dev.quorate.internal.rows.engine.Engine;
import dev.quorate.internal.rows.engine.WriteSet;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import dev.quorate.types.SlotSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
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

    private HeldLocks locks = new HeldLocks(List.of());

    /// By slot, the first expiry of a locked key that a sweep has passed over.
    private final Map<Integer, Long> postponedMicros = new TreeMap<>();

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
        locks = new HeldLocks(results);
        postponedMicros.clear();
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
        ExpiredKeys.add(Math.min(max, due.size()));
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
                    if (!received.contains(Rows.keyOf(row)) && !postpones(row)) {
                        due.add(row);
                    }
                    return due.size() <= max;
                });
        return due;
    }

    /// Whether the key of a row is locked (rule R26). Sweeps then continue behind it, so it asks
    /// for no further tick until its lock ends.
    private boolean postpones(Bytes row) {
        Bytes key = Rows.keyOf(row);
        boolean isLocked = locks.sinceMicros(key) != Long.MAX_VALUE;
        if (isLocked) {
            postponedMicros.merge(KeySlot.of(key.toByteArray()), Rows.expiryOf(row), Math::min);
        }
        return isLocked;
    }

    HeldLocks locks() {
        return locks;
    }

    /// Stops and resumes the expiry of keys. The next sweep postpones those again that another
    /// grant holds.
    void follow(TransactionStep step, List<Bytes> forgotten, long stampMicros) {
        SlotSet released = locks.apply(step, forgotten, stampMicros);
        for (var all = postponedMicros.entrySet().iterator(); all.hasNext(); ) {
            Map.Entry<Integer, Long> postponed = all.next();
            if (released.contains(postponed.getKey())) {
                firstMicros = Math.min(firstMicros, postponed.getValue());
                inexact = true;
                all.remove();
            }
        }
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
