package dev.quorate.internal.indexes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.rows.engine.Engine;
import dev.quorate.internal.rows.engine.RowSource;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TermCacheTest {
    private final NavigableMap<Bytes, Bytes> stored = new TreeMap<>();
    private int scans;

    private final RowSource source =
            new RowSource() {
                @Override
                public @Nullable Bytes get(Bytes key) {
                    return stored.get(key);
                }

                @Override
                public void scan(Bytes from, Bytes to, Engine.Visitor visitor) {
                    scans++;
                    var _ =
                            stored.subMap(from, to).entrySet().stream()
                                    .allMatch(row -> visitor.row(row.getKey(), row.getValue()));
                }

                @Override
                public void scanBack(Bytes from, Bytes to, Engine.Visitor visitor) {
                    throw new AssertionError("the cache scans forwards");
                }
            };

    private static Bytes row(int number) {
        return Bytes.utf8("%04d".formatted(number));
    }

    private void write(TermCache cache, int number, @Nullable String value) {
        Bytes content = value == null ? null : Bytes.utf8(value);
        stored.compute(row(number), (_, _) -> content);
        cache.changed(row(number), content);
    }

    private static List<Map.Entry<Bytes, Bytes>> first(
            TermCache cache, int from, int to, int count, int expected) {
        List<Map.Entry<Bytes, Bytes>> found = new ArrayList<>();
        cache.scan(
                row(from),
                row(to),
                expected,
                (row, value) -> found.add(Map.entry(row, value)) && found.size() < count);
        return found;
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 3_000, 1 << 20})
    void scansGiveTheRowsOfTheSourceWithinTheMemory(long bytesMax) {
        TermCache cache = new TermCache(source, () -> bytesMax);
        Random random = new Random(bytesMax);
        for (int step = 0; step < 5_000; step++) {
            write(
                    cache,
                    random.nextInt(200),
                    random.nextInt(3) == 0
                            ? null
                            : ("v" + step).repeat(random.nextInt(20) == 0 ? 1_000 : 1));
            int from = random.nextInt(200);
            int to = from + random.nextInt(100);
            int count = 1 + random.nextInt(40);

            List<Map.Entry<Bytes, Bytes>> found =
                    first(cache, from, to, count, 1 + random.nextInt(40));

            assertThat(found)
                    .isEqualTo(
                            stored.subMap(row(from), row(to)).entrySet().stream()
                                    .limit(count)
                                    .toList());
            assertThat(cache.bytes()).isBetween(0L, bytesMax);
        }
    }

    @Test
    void aRangeThatChangesIsReadFromTheSourceOnce() {
        TermCache cache = new TermCache(source, () -> 1 << 20);
        for (int number = 0; number < 50; number++) {
            write(cache, number, "open");
            write(cache, Math.max(0, number - 10), number < 10 ? "open" : null);

            assertThat(first(cache, 0, 100, 20, 20)).hasSize(Math.min(10, number + 1));
        }

        assertThat(scans).isOne();
    }

    @Test
    void theLongestUnusedRangeLeavesFirst() {
        TermCache cache = new TermCache(source, () -> 1_000);
        for (int number = 1; number < 50; number++) {
            assertThat(first(cache, 0, 1, 1, 1)).isEmpty();
            assertThat(first(cache, number, number + 1, 1, 1)).isEmpty();
        }

        assertThat(scans).isEqualTo(50);
    }
}
