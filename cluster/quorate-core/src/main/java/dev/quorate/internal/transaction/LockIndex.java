package dev.quorate.internal.transaction;

import dev.quorate.types.SlotSet;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;

/// Finds the holders whose locks conflict with others (rule L1). Keys and small sets of slots are
/// indexed; the few large sets are searched.
public final class LockIndex<T> {
    private static final int SMALL_MAX = 64;

    private final Function<T, LockSet> locksOf;
    // by key; a whole slot lies directly before its keys
    private final TreeMap<Long, List<T>> indexed = new TreeMap<>();
    private final List<T> large = new ArrayList<>();

    /// Creates an empty index.
    public LockIndex(Function<T, LockSet> locksOf) {
        this.locksOf = locksOf;
    }

    /// Adds a holder; its locks must not change until it is removed.
    public void add(T holder) {
        LockSet locks = locksOf.apply(holder);
        if (isLarge(locks)) {
            large.add(holder);
            return;
        }
        for (long name : namesOf(locks)) {
            indexed.computeIfAbsent(name, _ -> new ArrayList<>(1)).add(holder);
        }
    }

    void remove(T holder) {
        LockSet locks = locksOf.apply(holder);
        if (isLarge(locks)) {
            large.remove(holder);
            return;
        }
        for (long name : namesOf(locks)) {
            indexed.computeIfPresent(
                    name, (_, all) -> all.remove(holder) && all.isEmpty() ? null : all);
        }
    }

    private static boolean isLarge(LockSet locks) {
        return locks.isWhole() && locks.slots().size() > SMALL_MAX;
    }

    private static long[] namesOf(LockSet locks) {
        if (!locks.isWhole()) {
            return locks.keys();
        }
        int[] slots = locks.slots().toArray();
        long[] names = new long[slots.length];
        Arrays.setAll(names, i -> LockSet.beforeKeysOf(slots[i]));
        return names;
    }

    /// The holders that conflict with these locks, perhaps repeatedly.
    public List<T> holders(LockSet locks) {
        if (locks.isWhole()) {
            return holders(locks.slots());
        }
        List<T> found = new ArrayList<>();
        for (int i = 0; i < locks.keyCount() && !indexed.isEmpty(); i++) {
            long key = locks.key(i);
            collect(LockSet.beforeKeysOf(LockSet.slotOf(key)), found);
            collect(key, found);
        }
        return withLarge(locks.slots(), found);
    }

    private void collect(long name, List<T> found) {
        List<T> holders = indexed.get(name);
        if (holders != null) {
            found.addAll(holders);
        }
    }

    /// The holders of anything in these slots, perhaps repeatedly.
    public List<T> holders(SlotSet slots) {
        List<T> found = new ArrayList<>();
        if (slots.size() > indexed.size()) {
            indexed.forEach((name, holders) -> {
                if (slots.contains(LockSet.slotOf(name))) {
                    found.addAll(holders);
                }
            });
        } else {
            for (int slot : slots.toArray()) {
                indexed.subMap(LockSet.beforeKeysOf(slot), LockSet.beforeKeysOf(slot + 1))
                        .values()
                        .forEach(found::addAll);
            }
        }
        return withLarge(slots, found);
    }

    private List<T> withLarge(SlotSet slots, List<T> found) {
        for (T holder : large) {
            if (locksOf.apply(holder).slots().intersects(slots)) {
                found.add(holder);
            }
        }
        return found;
    }
}
