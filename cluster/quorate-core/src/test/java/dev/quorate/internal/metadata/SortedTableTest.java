package dev.quorate.internal.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// The persistent map behaves like a sorted map, and earlier copies do not change.
class SortedTableTest {
    @Test
    void itBehavesLikeASortedMap() {
        Random random = new Random(1);
        TreeMap<Integer, Integer> model = new TreeMap<>();
        SortedTable<Integer, Integer> table = SortedTable.empty();
        for (int step = 0; step < 20_000; step++) {
            int key = random.nextInt(500);
            SortedTable<Integer, Integer> before = table;
            Integer old = before.get(key);
            if (random.nextInt(5) < 3) {
                model.put(key, step);
                table = table.with(key, step);
            } else {
                model.remove(key);
                table = table.without(key);
            }
            assertThat(before.get(key)).isEqualTo(old);
            assertThat(table.get(key)).isEqualTo(model.get(key));
            assertThat(table.size()).isEqualTo(model.size());
            if (step % 100 == 0) {
                assertThat(table.values()).containsExactlyElementsOf(model.values());
                int least = step / 2;
                assertThat(table.valuesFrom(key, value -> value > least))
                        .isEqualTo(
                                model.tailMap(key).values().stream()
                                        .takeWhile(value -> value > least)
                                        .toList());
            }
        }
    }

    @Test
    void itStaysBalanced() {
        SortedTable<Integer, Integer> table = SortedTable.empty();
        for (int i = 0; i < 100_000; i++) {
            table = table.with(i, i);
        }
        // a degenerate tree would overflow the stack here
        for (int i = 0; i < 100_000; i += 2) {
            table = table.without(i);
        }
        assertThat(table.size()).isEqualTo(50_000);
        assertThat(table.withoutAll(value -> value > 9).values()).containsExactly(1, 3, 5, 7, 9);
    }

    @Test
    void equalityDependsOnValuesAndNotOnShape() {
        SortedTable<Integer, Integer> rising = SortedTable.empty();
        SortedTable<Integer, Integer> falling = SortedTable.empty();
        for (int i = 0; i < 20; i++) {
            rising = rising.with(i, i);
            falling = falling.with(19 - i, 19 - i);
        }
        for (int i = 0; i < 20; i++) {
            assertThat(rising.with(i, i)).isEqualTo(rising).isEqualTo(falling);
            assertThat(rising.with(i, -1)).isNotEqualTo(rising).isNotEqualTo(falling);
        }
    }
}
