package dev.quorate.internal.rows.keyspace;

import dev.quorate.internal.rows.engine.RowOrder;
import dev.quorate.internal.rows.engine.RowSource;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Finds the next timer of a group. The rows are sorted by slot and then by time, and a priority
/// queue merges the slots. So a locked or moving slot is skipped at once, however many timers it
/// has. For tasks with a fairness key, its hash takes the place of the slot. One lane owns it.
final class TimerIndex {
    private final RowSource stored;
    private final Bytes prefix;

    /// For each slot that may have timers, a lower bound of the first one. Replicas may have
    /// different bounds, but find the same timers.
    private final Map<Integer, Timer> bySlot = new HashMap<>();

    private final TreeSet<Timer> byTime = new TreeSet<>();

    /// The slots whose bounds are not in [#byTime].
    private final BitSet suspended = new BitSet();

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
    /// @param prefix of its rows
    TimerIndex(RowSource stored, Bytes prefix) {
        this.stored = stored;
        this.prefix = prefix;
        Timer first = seek(startOf(0), KeySlot.COUNT);
        while (first != null) {
            added(first);
            first = seek(startOf(first.slot() + 1), KeySlot.COUNT);
        }
    }

    private Bytes startOf(int slot) {
        ByteBuffer row = ByteBuffer.allocate(prefix.length() + Short.BYTES);
        prefix.writeTo(row);
        row.putShort((short) slot);
        return Bytes.wrap(row.array());
    }

    Bytes rowOf(Timer timer) {
        ByteBuffer row =
                ByteBuffer.allocate(
                        prefix.length() + Short.BYTES + Long.BYTES + timer.name().length());
        prefix.writeTo(row);
        timer.name().writeTo(row.putShort((short) timer.slot()).putLong(timer.micros()));
        return Bytes.wrap(row.array());
    }

    private Timer timerOf(Bytes row) {
        ByteBuffer in = row.asBuffer().position(prefix.length());
        return new Timer(in.getShort(), in.getLong(), Bytes.read(in, in.remaining()));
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
        if (!suspended.get(timer.slot())) {
            byTime.add(timer);
        }
    }

    /// Hides the timers of a slot, so that no search has to skip it.
    void suspend(int slot) {
        suspended.set(slot);
        Optional.ofNullable(bySlot.get(slot)).ifPresent(byTime::remove);
    }

    /// Ends a suspension, if there is one.
    void resume(int slot) {
        if (suspended.get(slot)) {
            suspended.clear(slot);
            Optional.ofNullable(bySlot.get(slot)).ifPresent(byTime::add);
        }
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
            Bytes row = rowOf(bound);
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

    /// Hands over about so many due timers of the free slots, as [#pass] does with one.
    ///
    /// @return whether further ones may be due
    boolean passDue(long micros, IntPredicate isFree, int max, Consumer<Timer> taker) {
        int[] left = {max};
        Timer bound = byTime.isEmpty() ? null : byTime.first();
        for (; bound != null && bound.micros() <= micros; bound = byTime.higher(bound)) {
            if (left[0] <= 0) {
                return true;
            }
            if (!isFree.test(bound.slot())) {
                continue;
            }
            byTime.remove(bound);
            bySlot.remove(bound.slot());
            left[0]--;
            stored.scan(
                    rowOf(bound),
                    startOf(bound.slot() + 1),
                    (row, _) -> {
                        Timer timer = timerOf(row);
                        boolean isTaken = timer.micros() <= micros && left[0]-- >= 0;
                        if (isTaken) {
                            taker.accept(timer);
                        } else {
                            added(timer);
                        }
                        return isTaken;
                    });
        }
        return false;
    }

    /// The first stored timer of a slot that passes a test, up to `last`; null for none.
    ///
    /// @param isAfter whether `from` itself is left out
    @Nullable Timer find(Timer from, boolean isAfter, Timer last, Predicate<Timer> test) {
        List<Timer> found = new ArrayList<>(1);
        stored.scan(
                isAfter ? RowOrder.after(rowOf(from)) : rowOf(from),
                RowOrder.after(rowOf(last)),
                (row, _) -> !(test.test(timerOf(row)) && found.add(timerOf(row))));
        return found.isEmpty() ? null : found.getFirst();
    }

    /// Passes a timer that [#due] has returned. It is not found again, unless an earlier one of its
    /// slot is added.
    void pass(Timer first) {
        byTime.remove(first);
        bySlot.remove(first.slot());
        Timer next = seek(RowOrder.after(rowOf(first)), first.slot() + 1);
        if (next != null) {
            added(next);
        }
    }

    private @Nullable Timer seek(Bytes from, int endSlot) {
        List<Timer> found = new ArrayList<>(1);
        stored.scan(from, startOf(endSlot), (row, _) -> !found.add(timerOf(row)));
        return found.isEmpty() ? null : found.getFirst();
    }
}
