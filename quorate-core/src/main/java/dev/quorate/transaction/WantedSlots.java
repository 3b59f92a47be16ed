package dev.quorate.transaction;

import dev.quorate.types.SlotSet;
import java.util.BitSet;

/// The slots for which earlier requests of a queue wait. Its cost does not grow with their number.
final class WantedSlots {
    private final BitSet wanted = new BitSet();

    void add(SlotSet slots) {
        for (int slot : slots.toArray()) {
            wanted.set(slot);
        }
    }

    boolean intersects(SlotSet slots) {
        for (int slot : slots.toArray()) {
            if (wanted.get(slot)) {
                return true;
            }
        }
        return false;
    }
}
