package dev.quorate.internal.rows.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Scans that jump over removed rows return the same rows as those that do not.
class RemovedRangesTest {
    private static final int ROWS = 2_000;

    private final NavigableMap<Bytes, Optional<Bytes>> changes = new TreeMap<>(RowOrder.UNSIGNED);
    private final RowSource plain = RowMerge.over(new MemoryEngine(), () -> changes);
    private final RemovedRanges ranges = new RemovedRanges(plain);

    private static Bytes row(int number, int length) {
        byte[] row = new byte[length];
        row[0] = (byte) (number >> 8);
        row[1] = (byte) number;
        return Bytes.wrap(row);
    }

    private void set(Bytes row, boolean exists) {
        changes.put(row, exists ? Optional.of(row) : Optional.empty());
        ranges.changed(row, exists);
    }

    private static List<Bytes> scan(
            RowSource source, Bytes from, Bytes to, boolean isBack, int most) {
        List<Bytes> found = new ArrayList<>();
        Engine.Visitor visitor = (_, value) -> found.add(value) && found.size() < most;
        if (isBack) {
            source.scanBack(from, to, visitor);
        } else {
            source.scan(from, to, visitor);
        }
        return found;
    }

    /// Long names exceed the memory of the cache.
    @ParameterizedTest
    @ValueSource(ints = {2, 6_000})
    void randomChangesAndScansAgreeWithTheSource(int length) {
        SplittableRandom random = new SplittableRandom(length);
        for (int round = 0; round < (length > 2 ? 60 : 600); round++) {
            int first = random.nextInt(ROWS);
            int count = random.nextInt(random.nextBoolean() ? 5 : 700);
            int percent = List.of(0, 0, 2, 100).get(random.nextInt(4));
            for (int i = first; i < first + count; i++) {
                set(row(i, length + random.nextInt(2)), random.nextInt(100) < percent);
            }
            for (int i = 0; i < 4; i++) {
                Bytes from = row(random.nextInt(ROWS / 2), length + random.nextInt(2));
                Bytes to = row(random.nextInt(2 * ROWS), length + random.nextInt(2));
                boolean isBack = random.nextBoolean();
                int most = random.nextBoolean() ? 2 : ROWS;
                assertThat(scan(ranges, from, to, isBack, most))
                        .as("round %d", round)
                        .isEqualTo(scan(plain, from, to, isBack, most));
            }
        }
    }

    @Test
    void aBufferFindsRowsThatWereWrittenOutIntoAnEmptyRange() {
        RowBuffer buffer =
                new RowBuffer(
                        new ScratchEngine(plain) /* keeps removed rows */,
                        new CacheMemory(1 << 20));
        WriteSet removals = new WriteSet();
        for (int i = 0; i < 100; i++) {
            removals.remove(row(i, 2));
        }
        for (int number = 10; number < 12; number++) {
            buffer.write(removals);
            if (number == 11) {
                buffer.writeOut();
            }
            assertThat(scan(buffer, row(0, 2), row(200, 2), /* isBack= */ false, 9)).isEmpty();
            WriteSet one = new WriteSet();
            one.put(row(number, 2), Bytes.EMPTY);
            buffer.write(one);
            assertThat(scan(buffer, row(0, 2), row(200, 2), /* isBack= */ false, 9)).hasSize(1);
            buffer.writeOut();
            assertThat(scan(buffer, row(0, 2), row(200, 2), /* isBack= */ true, 9)).hasSize(1);
        }
    }
}
