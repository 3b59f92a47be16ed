package dev.quorate.app.redisdata;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class KeyPartitionTest {
    private static List<Bytes> keys(int count) {
        return IntStream.range(0, count).mapToObj(i -> Bytes.utf8("key:" + i)).toList();
    }

    private static int slotOf(Bytes key) {
        return KeySlot.of(key.toByteArray());
    }

    @Test
    void theKeysOfAGroupAreNeighbours() {
        List<Bytes> keys = keys(2_000);
        List<Bytes> sent =
                KeyPartition.of(keys, key -> key, 4).stream().flatMap(List::stream).toList();
        assertThat(sent).hasSameSizeAs(keys).doesNotHaveDuplicates();
        int[] groups =
                sent.stream().mapToInt(key -> slotOf(key) / KeySlot.PER_VSHARD % 16).toArray();
        assertThat(IntStream.range(1, groups.length).filter(i -> groups[i] != groups[i - 1]))
                .hasSize(15);
    }

    @Test
    void aPageOfAScanUsesAllConnectionsWithDifferentSlots() {
        List<Bytes> page = keys(100_000).stream().filter(key -> slotOf(key) < 32).toList();
        List<List<Bytes>> parts = KeyPartition.of(page, key -> key, 4);
        assertThat(parts).hasSize(4);
        assertThat(
                        parts.stream()
                                .flatMap(part ->
                                        part.stream().map(KeyPartitionTest::slotOf).distinct()))
                .doesNotHaveDuplicates();
    }

    @Test
    void noPartIsEmpty() {
        assertThat(KeyPartition.of(keys(0), key -> key, 4)).isEmpty();
        assertThat(KeyPartition.of(keys(1), key -> key, 4)).containsExactly(keys(1));
    }
}
