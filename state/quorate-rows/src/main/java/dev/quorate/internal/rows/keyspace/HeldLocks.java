package dev.quorate.internal.rows.keyspace;

import dev.quorate.api.StateMachine.Remembered;
import dev.quorate.api.TransactionStep;
import dev.quorate.internal.machine.LockedSlots;
import dev.quorate.internal.transaction.Grant;
import dev.quorate.internal.transaction.LockRows;
import dev.quorate.internal.transaction.LockSet;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import dev.quorate.types.SlotSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The slots and keys that transactions hold in one group. A [TransactionStep] names only whole
/// slots; each grant on keys begins and ends with its own kept row (rule L5). Not thread-safe.
public final class HeldLocks {
    private final LockedSlots slots;
    // by the names of their rows, oldest first
    private final LinkedHashMap<Bytes, Grant> grants = new LinkedHashMap<>();
    private final Map<Long, Grant> byKey = new HashMap<>();

    /// @param kept in the order of their names
    HeldLocks(List<Remembered> kept) {
        slots = new LockedSlots(kept);
        add(kept);
    }

    private void add(List<Remembered> rows) {
        for (Remembered row : rows) {
            if (LockRows.isGrantOnKeys(row.name())) {
                Grant grant = LockRows.grantOf(row);
                grants.put(row.name(), grant);
                for (long key : grant.locks().keys()) {
                    byKey.put(key, grant);
                }
            }
        }
    }

    /// Follows the step of an entry.
    ///
    /// @param forgotten names of the kept rows that the entry removes
    /// @return the slots in which a lock has ended
    SlotSet apply(TransactionStep step, List<Bytes> forgotten, long stampMicros) {
        slots.apply(step, stampMicros);
        add(step.keep());
        SlotSet released = step.unlocked();
        for (Bytes name : forgotten) {
            Grant ended = grants.remove(name);
            if (ended != null) {
                released = released.union(ended.slots());
                for (long key : ended.locks().keys()) {
                    byKey.remove(key);
                }
            }
        }
        return released;
    }

    /// Whether a slot is locked whole.
    public boolean isLocked(int slot) {
        return slots.sinceMicros(slot) != Long.MAX_VALUE;
    }

    /// The log time at which a key or its slot was locked; [Long#MAX_VALUE] if it is free.
    long sinceMicros(Bytes key) {
        if (grants.isEmpty() && slots.oldestMicros() == Long.MAX_VALUE) {
            return Long.MAX_VALUE;
        }
        int slot = KeySlot.of(key.toByteArray());
        Grant holder = byKey.get(LockSet.keyOf(slot, key));
        return holder == null ? slots.sinceMicros(slot) : holder.stampMicros();
    }

    /// See [LockedSlots#oldestMicros].
    public long oldestMicros() {
        return grants.isEmpty()
                ? slots.oldestMicros()
                : Math.min(slots.oldestMicros(), grants.firstEntry().getValue().stampMicros());
    }
}
