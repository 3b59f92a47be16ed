package dev.quorate.entities.machine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.effect.Revision;
import dev.quorate.kv.engine.MemoryEngine;
import dev.quorate.kv.engine.RowChanges;
import dev.quorate.kv.engine.RowSource;
import dev.quorate.types.Bytes;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class OverlayTest {
    private static final int SLOT = 7;
    private static final int ROWS = 6;

    private record Effect(Revision revision, Bytes row, Optional<Bytes> value) {}

    @Test
    void callsSeeTheLastEffectOfEachRowWhileOthersAreApplied() {
        Random random = new Random(1);
        Overlay overlay = new Overlay();
        RowChanges applied = new RowChanges();
        RowSource stored = applied.over(new MemoryEngine());
        Map<Bytes, Optional<Bytes>> latest = new HashMap<>();
        ArrayDeque<Effect> pending = new ArrayDeque<>();
        for (int step = 1; step < 2_000; step++) {
            if (pending.size() <= random.nextInt(8)) {
                Effect next =
                        new Effect(
                                new Revision(SLOT, step),
                                Bytes.utf8("row" + random.nextInt(ROWS)),
                                random.nextInt(4) == 0
                                        ? Optional.empty()
                                        : Optional.of(Bytes.utf8("v" + step)));
                overlay.add(next.revision(), Bytes.EMPTY, Map.of(next.row(), next.value()), 10);
                pending.add(next);
                latest.put(next.row(), next.value());
            } else {
                Effect done = pending.remove();
                applied.put(done.row(), done.value());
                overlay.applied(done.revision());
            }

            RowSource seen = overlay.over(stored, SLOT);
            latest.forEach((row, value) -> assertThat(seen.get(row)).isEqualTo(value.orElse(null)));
        }
    }
}
