package dev.quorate.types;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.BitSet;
import java.util.Random;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

class SlotSetTest {
    @Test
    void agreesWithABitSet() {
        Random random = new Random(1);
        for (int round = 0; round < 2_000; round++) {
            int from = random.nextBoolean() ? 0 : KeySlot.COUNT - 40;
            int[] left = random.ints(random.nextInt(60), from, from + 40).toArray();
            int[] right = random.ints(random.nextInt(6), from, from + 40).toArray();
            SlotSet a = SlotSet.of(left);
            SlotSet b = SlotSet.of(right);
            assertThat(a.union(b)).isEqualTo(combined(left, right, BitSet::or));
            assertThat(a.minus(b)).isEqualTo(combined(left, right, BitSet::andNot));
            assertThat(b.intersection(a)).isEqualTo(combined(left, right, BitSet::and));
            assertThat(a.containsAll(b)).isEqualTo(combined(right, left, BitSet::andNot).isEmpty());
            assertThat(a.toArray()).isEqualTo(Arrays.stream(left).sorted().distinct().toArray());
            assertThat(a.vshards())
                    .isEqualTo(
                            Arrays.stream(left)
                                    .sorted()
                                    .mapToObj(KeySlot::vshardOfSlot)
                                    .distinct()
                                    .toList());
            assertThat(SlotSet.read(new BytesReader(a.writeTo(new BytesWriter()).finish())))
                    .isEqualTo(a);
        }
    }

    private static SlotSet combined(int[] left, int[] right, BiConsumer<BitSet, BitSet> operation) {
        BitSet a = new BitSet();
        BitSet b = new BitSet();
        Arrays.stream(left).forEach(a::set);
        Arrays.stream(right).forEach(b::set);
        operation.accept(a, b);
        return SlotSet.of(a.stream().toArray());
    }

    @Test
    void rangesAreDividedAtTheBordersOfVShards() {
        assertThat(
                        SlotSet.of(14, 15, 16, 32)
                                .byGroup(vshard -> new GroupId(1L + vshard.value() % 2)))
                .hasToString("{g1=14-15, 32, g2=16}");
        assertThat(SlotSet.ofVShards(VShardId.all())).isEqualTo(SlotSet.ALL);
    }
}
