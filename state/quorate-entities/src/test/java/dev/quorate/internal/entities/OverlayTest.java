package dev.quorate.internal.entities;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.effect.Revision;
import dev.quorate.internal.rows.engine.MemoryEngine;
import dev.quorate.internal.rows.engine.RowChanges;
import dev.quorate.internal.rows.engine.RowSource;
import dev.quorate.internal.rows.transfer.RowEffect;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class OverlayTest {
    private static final int SLOTS = 6;

    /// Each slot has one row.
    private static Bytes rowOf(int slot) {
        return Bytes.utf8("row" + slot);
    }

    private record Effect(RowEffect logged, Map<Bytes, Optional<Bytes>> rows) {}

    private final Random random = new Random(1);
    private final Overlay overlay = new Overlay();
    private final RowChanges applied = new RowChanges();
    private final long[] revisions = new long[SLOTS];
    private final List<Effect> pending = new ArrayList<>();

    @Test
    void callsSeeExactlyTheEffectsThatReplicasWillApply() {
        for (int step = 1; step < 5_000; step++) {
            if (pending.size() <= random.nextInt(8)) {
                add(step);
            } else if (random.nextInt(8) == 0) {
                overlay.discard(
                        List.of(
                                pending.remove(random.nextInt(pending.size()))
                                        .logged()
                                        .revision()));
                long[] then = revisions.clone();
                pending.removeIf(effect -> !apply(effect, then, new RowChanges()));
            } else {
                Effect done = pending.removeFirst();
                assertThat(apply(done, revisions, applied)).isTrue();
                overlay.applied(done.logged().revision());
            }
            check();
        }
    }

    private void add(int micros) {
        List<RowEffect.Slot> slots = new ArrayList<>();
        Map<Bytes, Optional<Bytes>> rows = new HashMap<>();
        for (int slot : random.ints(0, SLOTS).distinct().limit(1 + random.nextInt(3)).toArray()) {
            boolean isWritten = random.nextBoolean();
            slots.add(new RowEffect.Slot(slot, overlay.revision(slot, revisions[slot]), isWritten));
            if (isWritten) {
                rows.put(
                        rowOf(slot),
                        random.nextInt(4) == 0
                                ? Optional.empty()
                                : Optional.of(Bytes.utf8("v" + micros)));
            }
        }
        RowEffect effect =
                new RowEffect(
                        new Revision(slots.getFirst().number(), micros),
                        slots,
                        Bytes.EMPTY,
                        List.of());
        overlay.add(effect, Bytes.EMPTY, rows, 10);
        pending.add(new Effect(effect, rows));
    }

    /// What a replica does; false if the effect is stale.
    private static boolean apply(Effect effect, long[] revisions, RowChanges rows) {
        List<RowEffect.Slot> slots = effect.logged().slots();
        if (slots.stream().anyMatch(slot -> slot.expected() != revisions[slot.number()])) {
            return false;
        }
        slots.stream()
                .filter(RowEffect.Slot::isWritten)
                .forEach(slot -> revisions[slot.number()] = effect.logged().revision().micros());
        effect.rows().forEach(rows::put);
        return true;
    }

    private void check() {
        RowSource stored = applied.over(new MemoryEngine());
        RowChanges later = new RowChanges();
        long[] then = revisions.clone();
        pending.forEach(effect -> assertThat(apply(effect, then, later)).isTrue());
        for (int slot = 0; slot < SLOTS; slot++) {
            Bytes expected = later.over(stored).get(rowOf(slot));
            assertThat(overlay.revision(slot, revisions[slot])).isEqualTo(then[slot]);
            assertThat(overlay.over(stored).get(rowOf(slot))).isEqualTo(expected);
            assertThat(overlay.copyOver(stored, Set.of(slot)::contains).get(rowOf(slot)))
                    .isEqualTo(expected);
        }
        assertThat(overlay.bytes() == 0).isEqualTo(pending.isEmpty());
    }
}
