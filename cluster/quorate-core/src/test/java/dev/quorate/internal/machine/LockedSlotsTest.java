package dev.quorate.internal.machine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.TransactionStep;
import dev.quorate.types.SlotSet;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class LockedSlotsTest {
    private static final int SLOTS = 40;

    @Test
    void itFollowsLocksWhoseRangesTouchAndInterleave() {
        Random random = new Random(1);
        LockedSlots locked = new LockedSlots(List.of());
        TreeMap<Long, SlotSet> model = new TreeMap<>();
        for (long stamp = 1; stamp < 2_000; stamp++) {
            SlotSet ended = SlotSet.NONE;
            for (long since : List.copyOf(model.keySet())) {
                ended = random.nextInt(5) == 0 ? ended.union(model.remove(since)) : ended;
            }
            SlotSet held = model.values().stream().reduce(SlotSet.NONE, SlotSet::union);
            SlotSet taken = SlotSet.of(random.ints(12, 0, SLOTS).toArray()).minus(held);
            if (!taken.isEmpty()) {
                model.put(stamp, taken);
            }
            locked.apply(new TransactionStep(List.of(), stamp, List.of(), taken, ended), stamp);
            assertThat(locked.slots()).isEqualTo(held.union(taken));
            assertThat(locked.oldestMicros())
                    .isEqualTo(model.isEmpty() ? Long.MAX_VALUE : model.firstKey());
            int slot = random.nextInt(SLOTS);
            assertThat(locked.sinceMicros(slot))
                    .isEqualTo(
                            model.keySet().stream()
                                    .filter(since -> model.get(since).contains(slot))
                                    .findFirst()
                                    .orElse(Long.MAX_VALUE));
        }
    }
}
