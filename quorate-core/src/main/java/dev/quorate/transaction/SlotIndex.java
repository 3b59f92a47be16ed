package dev.quorate.transaction;

import dev.quorate.types.SlotSet;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;

/// Finds the holders of slots. Small sets are indexed by slot; the few large ones are searched.
public final class SlotIndex<T> {
    private static final int SMALL_MAX = 64;

    private final Function<T, SlotSet> slotsOf;
    private final TreeMap<Integer, T> small = new TreeMap<>();
    private final List<T> large = new ArrayList<>();

    /// Creates an empty index.
    public SlotIndex(Function<T, SlotSet> slotsOf) {
        this.slotsOf = slotsOf;
    }

    /// Adds a holder; its slots must not change until it is removed.
    public void add(T holder) {
        SlotSet slots = slotsOf.apply(holder);
        if (slots.size() > SMALL_MAX) {
            large.add(holder);
            return;
        }
        for (int slot : slots.toArray()) {
            small.put(slot, holder);
        }
    }

    void remove(T holder) {
        SlotSet slots = slotsOf.apply(holder);
        if (slots.size() > SMALL_MAX) {
            large.remove(holder);
            return;
        }
        for (int slot : slots.toArray()) {
            small.remove(slot, holder);
        }
    }

    /// The holders of any of these slots, perhaps repeatedly.
    public List<T> holders(SlotSet slots) {
        List<T> found = new ArrayList<>();
        if (slots.size() > small.size()) {
            small.forEach((slot, holder) -> {
                if (slots.contains(slot)) {
                    found.add(holder);
                }
            });
        } else {
            for (int slot : slots.toArray()) {
                T holder = small.get(slot);
                if (holder != null) {
                    found.add(holder);
                }
            }
        }
        for (T holder : large) {
            if (slotsOf.apply(holder).intersects(slots)) {
                found.add(holder);
            }
        }
        return found;
    }
}
