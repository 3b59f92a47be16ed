package dev.quorate.kv.keyspace;

import dev.quorate.kv.engine.RowSource;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Finds the next timer of a group. The rows are sorted by slot and then by time, and a priority
/// queue merges the slots. So a locked or moving slot is skipped at once, however many timers it
/// has. One lane owns it.
final class TimerIndex {
    private final RowSource stored;
    private final Rows rows;

    /// For each slot that may have timers, a lower bound of the first one. Replicas may have
    /// different bounds, but find the same timers.
    private final Map<Integer, Timer> bySlot = new HashMap<>();

    private final TreeSet<Timer> byTime = new TreeSet<>();

    /// @param name an encoded [EntityName]
    record Timer(int slot, long micros, Bytes name) implements Comparable<Timer> {
        @Override
        public int compareTo(Timer other) {
            return micros == other.micros
                    ? Bytes.compareUnsigned(name, other.name)
                    : Long.compare(micros, other.micros);
        }
    }

    /// @param stored includes unwritten changes
    TimerIndex(RowSource stored, Rows rows) {
        this.stored = stored;
        this.rows = rows;
        Timer first = seek(rows.timersFrom(0), KeySlot.COUNT);
        while (first != null) {
            added(first);
            first = seek(rows.timersFrom(first.slot() + 1), KeySlot.COUNT);
        }
    }

    /// A row was stored.
    void added(Timer timer) {
        Timer bound = bySlot.get(timer.slot());
        if (bound != null && bound.compareTo(timer) <= 0) {
            return;
        }
        if (bound != null) {
            byTime.remove(bound);
        }
        bySlot.put(timer.slot(), timer);
        byTime.add(timer);
    }

    /// A time before which no timer of the free slots is due.
    long firstMicros(IntPredicate isFree) {
        for (Timer bound : byTime) {
            if (isFree.test(bound.slot())) {
                return bound.micros();
            }
        }
        return Cell.NEVER;
    }

    /// The first timer of the free slots that is due; null for none.
    @Nullable Timer due(long micros, IntPredicate isFree) {
        Timer bound = byTime.isEmpty() ? null : byTime.first();
        for (; bound != null && bound.micros() <= micros; bound = byTime.higher(bound)) {
            if (!isFree.test(bound.slot())) {
                continue;
            }
            Bytes row = rows.timer(bound);
            if (stored.get(row) != null) {
                return bound;
            }
            // from the bound on, because a scan must pass the rows that were removed before it
            Timer next = seek(row, bound.slot() + 1);
            byTime.remove(bound);
            bySlot.remove(bound.slot());
            if (next != null) {
                added(next);
            }
        }
        return null;
    }

    /// The first timers of the free slots that are due, in their order.
    List<Timer> allDue(long micros, IntPredicate isFree, int max) {
        TreeSet<Timer> found = new TreeSet<>();
        List<Timer> bounds = new ArrayList<>();
        for (Timer bound : byTime) {
            if (bound.micros() > micros || bounds.size() == max) {
                break;
            }
            if (isFree.test(bound.slot())) {
                bounds.add(bound);
            }
        }
        for (Timer bound : bounds) {
            byTime.remove(bound);
            bySlot.remove(bound.slot());
            stored.scan(
                    rows.timer(bound),
                    rows.timersFrom(bound.slot() + 1),
                    (row, _) -> {
                        Timer timer = Rows.timerOf(row);
                        added(timer);
                        if (timer.micros() > micros) {
                            return false;
                        }
                        found.add(timer);
                        return found.size() <= max || !timer.equals(found.pollLast());
                    });
        }
        return List.copyOf(found);
    }

    private @Nullable Timer seek(Bytes from, int endSlot) {
        List<Timer> found = new ArrayList<>(1);
        stored.scan(from, rows.timersFrom(endSlot), (row, _) -> !found.add(Rows.timerOf(row)));
        return found.isEmpty() ? null : found.getFirst();
    }
}
