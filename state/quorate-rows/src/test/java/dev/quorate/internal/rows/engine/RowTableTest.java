package dev.quorate.internal.rows.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.types.Bytes;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class RowTableTest {

    private final CacheMemory memory = new CacheMemory(1 << 20);
    private final RowTable table = new RowTable(memory);

    /// Keys of few letters have long common prefixes, and are prefixes of each other.
    @Test
    void aBatchHasTheLastChangeOfEachRowInOrder() {
        for (long seed = 1; seed <= 100; seed++) {
            Random random = new Random(seed);
            int longest = seed % 25 == 0 ? 300_000 : 1 << random.nextInt(1, 9);
            int keyBytes = 1 << random.nextInt(1, 6);
            Map<Bytes, Optional<Bytes>> expected = new TreeMap<>(RowOrder.UNSIGNED);
            RowBatch batch = new RowBatch(memory);
            for (int step = 0; step < 300; step++) {
                Bytes key = key(random, keyBytes);
                Bytes value =
                        random.nextInt(4) == 0
                                ? null
                                : Bytes.utf8(step + "x".repeat(random.nextInt(longest)));
                table.put(key, RowTable.hash(key), value, /* isChange= */ true);
                expected.put(key, Optional.ofNullable(value));
                assertThat(table.value(table.find(key, RowTable.hash(key)))).isEqualTo(value);
                if (step % 100 == 99) {
                    table.takeChanges(batch::add);
                }
            }

            assertThat(new WriteSet(batch).rows())
                    .as("seed %s", seed)
                    .containsExactlyEntriesOf(expected);
            table.clear();
            batch.clear();
            assertThat(memory.usedBytes()).isZero();
        }
    }

    @Test
    void changesOfTheSameLengthNeedNoMemory() {
        Bytes key = Bytes.utf8("counter");
        int hash = RowTable.hash(key);
        table.put(key, hash, Bytes.utf8("100"), /* isChange= */ true);
        long bytes = table.bytes();

        for (int i = 101; i < 999; i++) {
            table.put(key, hash, Bytes.utf8("" + i), /* isChange= */ true);
        }

        assertThat(table.bytes()).isEqualTo(bytes);
        assertThat(table.value(table.find(key, hash))).isEqualTo(Bytes.utf8("998"));
    }

    private static Bytes key(Random random, int bytesMax) {
        byte[] key = new byte[random.nextInt(bytesMax)];
        for (int i = 0; i < key.length; i++) {
            key[i] = (byte) (random.nextInt(8) == 0 ? random.nextInt(-1, 2) : 0);
        }
        return Bytes.wrap(key);
    }
}
