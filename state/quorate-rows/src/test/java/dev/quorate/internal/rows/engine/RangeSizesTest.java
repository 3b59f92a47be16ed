package dev.quorate.internal.rows.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.types.Bytes;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RangeSizesTest {
    private static final List<Engine.Range> RANGES =
            IntStream.range(0, 4)
                    .mapToObj(n -> new Engine.Range(Bytes.utf8("" + n), Bytes.utf8("" + (n + 1))))
                    .toList();
    private static final List<Integer> LENGTHS = List.of(0, 40, 1_000, 5_000, 200_000);

    @TempDir private Path directory;
    private final MemoryEngine model = new MemoryEngine();
    private long scans;
    private long nanos;
    private final RangeSizes sizes =
            new RangeSizes(
                    (range, visitor) -> {
                        scans++;
                        model.scan(range.from(), range.to(), visitor);
                    },
                    () -> nanos);

    private static Bytes key(int range, int row) {
        return Bytes.utf8(range + ":" + (100_000 + row));
    }

    private long exact(Engine.Range range) {
        long[] sum = {0};
        model.scan(
                range.from(),
                range.to(),
                (key, value) -> {
                    sum[0] += key.length() + value.length();
                    return true;
                });
        return sum[0];
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void sizesAreWithinAFactorOfTwoForAnyMixtureAndHistory(long seed) {
        Random random = new Random(seed);
        for (int start = 0; start < 2; start++) {
            try (RocksEngine engine = RocksEngine.open(directory)) {
                var _ = engine.sizes(RANGES);
                for (int step = 0; step < 80; step++) {
                    change(engine, random);
                    engine.measureSizes();
                    List<Long> found = engine.sizes(RANGES);
                    for (int i = 0; i < RANGES.size(); i++) {
                        long exact = exact(RANGES.get(i));
                        assertThat(found.get(i))
                                .as("seed %d, step %d", seed, step)
                                .isBetween(exact / 2, exact * 2);
                    }
                }
                engine.flush(engine.lastWrite());
            }
        }
    }

    private void change(Engine engine, Random random) {
        int range = random.nextInt(RANGES.size());
        byte[] value = new byte[LENGTHS.get(random.nextInt(LENGTHS.size()))];
        if (random.nextBoolean()) {
            random.nextBytes(value);
        }
        int kind = random.nextInt(20);
        int rows = 1 + random.nextInt(value.length > 5_000 || random.nextBoolean() ? 3 : 200);
        WriteSet set = new WriteSet();
        for (int row = 0; row < rows; row++) {
            set.put(key(range, row), kind > 14 ? Optional.empty() : Optional.of(Bytes.wrap(value)));
        }
        for (Engine one : List.of(engine, model)) {
            switch (kind) {
                case 0 -> one.removeRange(key(range, rows), key(range + 1, rows));
                case 1 -> {
                    try (Engine.Load load = one.load()) {
                        set.rows().forEach((key, content) -> load.add(key, content.orElseThrow()));
                        load.finish();
                    }
                }
                case 2 -> one.flush(one.write(set));
                default -> one.write(set);
            }
        }
    }

    private void write(int rows, int length, Runnable meanwhile) {
        WriteSet set = new WriteSet();
        Bytes value = Bytes.wrap(new byte[length]);
        IntStream.range(0, rows).forEach(row -> set.put(key(0, row), value));
        RangeSizes.WriteTally tally = sizes.newTally();
        set.forEach(tally::add);
        meanwhile.run();
        model.write(set);
        tally.written();
    }

    @Test
    void aLargeRangeIsMeasuredInTheBackgroundAndNotAgainForFewChanges() {
        write(400, 50_000, () -> {});
        assertThat(sizes.of(RANGES)).isEmpty();
        sizes.measureStale(() -> true);
        scans = 0;

        write(40, 50_000, () -> {});
        sizes.measureStale(() -> true);

        assertThat(sizes.of(RANGES)).containsExactly(400 * 50_007L, 0L, 0L, 0L);
        assertThat(scans).isZero();
    }

    @Test
    void aWriteDuringTheFirstMeasurementCounts() {
        write(1, 93, () -> assertThat(sizes.of(RANGES)).containsOnly(0L));

        assertThat(sizes.of(RANGES)).startsWith(100L);
    }

    @Test
    void aRangeThatIsNoLongerAskedForIsNotScanned() {
        var _ = sizes.of(RANGES);
        write(1, 1, () -> scans = 0);
        nanos += RangeSizes.UNASKED_NANOS + 1;

        sizes.measureStale(() -> true);

        assertThat(scans).isZero();
    }
}
