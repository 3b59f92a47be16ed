package dev.quorate.internal.machine;

import dev.quorate.api.StateMachine.Remembered;
import dev.quorate.api.TransactionStep;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.SlotSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The slots that transactions hold in one group, for a [dev.quorate.api.TransactionalStateMachine]
/// with timers. Time stands still for a locked slot: its keys neither expire nor count for
/// [StateMachine#tickAtMicros] (rule R26). Not thread-safe.
public final class LockedSlots {
    /// First bytes of the name of a kept row that is a lock; its log index follows.
    public static final Bytes ROW_PREFIX = Bytes.wrap(new byte[] {5, 1});

    /// One range of the slots of a lock.
    ///
    /// @param end the slot after its last
    private record Range(int end, long stampMicros, SlotSet slots) {}

    // a step costs no more if thousands of other locks are held
    private final TreeMap<Integer, Range> byFirstSlot = new TreeMap<>();
    private final TreeSet<Long> stamps = new TreeSet<>();

    /// Null after a change.
    private @Nullable SlotSet all;

    /// Finds the locks among the rows that a machine keeps: when it is opened or restored.
    public LockedSlots(List<Remembered> kept) {
        for (Remembered row : kept) {
            Bytes name = row.name();
            if (name.length() == ROW_PREFIX.length() + Long.BYTES
                    && ROW_PREFIX.isAt(name.toByteArray(), 0)) {
                BytesReader in = new BytesReader(row.result());
                lock(SlotSet.read(in), in.i64());
            }
        }
    }

    /// Follows a step.
    ///
    /// @param stampMicros of the command that contains it
    public void apply(TransactionStep step, long stampMicros) {
        int[] bounds = step.unlocked().bounds();
        for (int i = 0; i < bounds.length; i += 2) {
            for (var last = byFirstSlot.lowerEntry(bounds[i + 1]);
                    last != null && last.getValue().end() > bounds[i];
                    last = byFirstSlot.lowerEntry(bounds[i + 1])) {
                unlock(last.getValue());
            }
        }
        if (!step.locked().isEmpty()) {
            lock(step.locked(), stampMicros);
        }
    }

    private void lock(SlotSet slots, long stampMicros) {
        int[] bounds = slots.bounds();
        for (int i = 0; i < bounds.length; i += 2) {
            byFirstSlot.put(bounds[i], new Range(bounds[i + 1], stampMicros, slots));
        }
        stamps.add(stampMicros);
        all = null;
    }

    private void unlock(Range any) {
        int[] bounds = any.slots().bounds();
        for (int i = 0; i < bounds.length; i += 2) {
            byFirstSlot.remove(bounds[i]);
        }
        stamps.remove(any.stampMicros());
        all = null;
    }

    /// All locked slots.
    public SlotSet slots() {
        if (all == null) {
            int[] bounds = new int[2 * byFirstSlot.size()];
            int count = 0;
            for (Map.Entry<Integer, Range> range : byFirstSlot.entrySet()) {
                bounds[count++] = range.getKey();
                bounds[count++] = range.getValue().end();
            }
            all = SlotSet.ofBounds(bounds);
        }
        return all;
    }

    /// The log time at which a slot was locked; [Long#MAX_VALUE] if it is free.
    public long sinceMicros(int slot) {
        Map.Entry<Integer, Range> range = byFirstSlot.floorEntry(slot);
        return range != null && slot < range.getValue().end()
                ? range.getValue().stampMicros()
                : Long.MAX_VALUE;
    }

    /// The log time of the oldest lock; [Long#MAX_VALUE] for none. Writes of this time or a later
    /// one may still arrive (rule R33).
    public long oldestMicros() {
        return stamps.isEmpty() ? Long.MAX_VALUE : stamps.first();
    }
}
