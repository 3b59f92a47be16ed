package dev.quorate.internal.transaction;

import java.util.BitSet;
import java.util.HashSet;
import java.util.Set;

/// The locks for which earlier requests of a queue wait. Its cost does not grow with their number.
final class WantedLocks {
    private final BitSet used = new BitSet();
    private final BitSet whole = new BitSet();
    private final Set<Long> keys = new HashSet<>();

    void add(LockSet locks) {
        for (int slot : locks.slots().toArray()) {
            used.set(slot);
            if (locks.isWhole()) {
                whole.set(slot);
            }
        }
        for (long key : locks.keys()) {
            keys.add(key);
        }
    }

    /// Whether any of them conflicts with these (rule L1).
    boolean conflicts(LockSet locks) {
        for (int slot : locks.slots().toArray()) {
            if ((locks.isWhole() ? used : whole).get(slot)) {
                return true;
            }
        }
        for (long key : locks.keys()) {
            if (keys.contains(key)) {
                return true;
            }
        }
        return false;
    }
}
