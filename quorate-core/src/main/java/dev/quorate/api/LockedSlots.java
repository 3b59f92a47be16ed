package dev.quorate.api;

import dev.quorate.api.StateMachine.Remembered;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.SlotSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The slots that transactions hold in one group, for a [TransactionalStateMachine] with timers.
/// Time stands still for a locked slot: its keys neither expire nor count for
/// [StateMachine#tickAtMicros] (rule R26). Not thread-safe.
public final class LockedSlots {
    /// First bytes of the name of a kept row that is a lock; its log index follows.
    public static final Bytes ROW_PREFIX = Bytes.wrap(new byte[] {5, 1});

    // the slots of each lock by its log time, and all of them
    private final TreeMap<Long, SlotSet> locks = new TreeMap<>();
    private SlotSet all = SlotSet.NONE;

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
        if (!step.unlocked().isEmpty()) {
            locks.values().removeIf(step.unlocked()::intersects);
            all = all.minus(step.unlocked());
        }
        if (!step.locked().isEmpty()) {
            lock(step.locked(), stampMicros);
        }
    }

    private void lock(SlotSet slots, long stampMicros) {
        locks.put(stampMicros, slots);
        all = all.union(slots);
    }

    /// All locked slots.
    public SlotSet slots() {
        return all;
    }

    /// The log time at which a slot was locked; [Long#MAX_VALUE] if it is free.
    public long sinceMicros(int slot) {
        if (all.contains(slot)) {
            for (Map.Entry<Long, SlotSet> lock : locks.entrySet()) {
                if (lock.getValue().contains(slot)) {
                    return lock.getKey();
                }
            }
        }
        return Long.MAX_VALUE;
    }

    /// The log time of the oldest lock; [Long#MAX_VALUE] for none. Writes of this time or a later
    /// one may still arrive (rule R33).
    public long oldestMicros() {
        return locks.isEmpty() ? Long.MAX_VALUE : locks.firstKey();
    }
}
