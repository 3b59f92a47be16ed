package dev.quorate.kv.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.types.Bytes;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RowTableTest {
    private static final int OWNERS = 3;

    private final RowTable table = new RowTable();

    private record Row(int owner, Optional<Bytes> value) {}

    @Test
    @Tag("full")
    void answersLikeAMapAfterRandomChanges() {
        for (long seed = 1; seed <= 200; seed++) {
            Random random = new Random(seed);
            int keys = 1 << random.nextInt(1, 12);
            int longest = random.nextInt(20) == 0 ? 300_000 : 1 << random.nextInt(1, 11);
            Map<Bytes, Row> expected = new HashMap<>();
            for (int step = 0; step < 2_000; step++) {
                Bytes key = Bytes.utf8("key " + random.nextInt(keys));
                if (random.nextInt(500) == 0) {
                    table.clear();
                    expected.clear();
                } else if (random.nextBoolean()) {
                    Row row = new Row(random.nextInt(OWNERS), value(random, longest));
                    table.put(row.owner(), key, row.value());
                    expected.put(key, row);
                }
                int found = table.find(key);
                assertThat(found == RowTable.NONE ? null : row(found))
                        .as("seed %s, step %s", seed, step)
                        .isEqualTo(expected.get(key));
            }
            Map<Bytes, Optional<Bytes>> all = new HashMap<>();
            table.forEach((key, value) -> assertThat(all.put(key, value)).isNull());
            assertThat(all).as("seed %s", seed).hasSize(expected.size());
            expected.forEach((key, row) -> assertThat(all).containsEntry(key, row.value()));
            table.clear();
            assertThat(table.isEmpty()).isTrue();
        }
    }

    @Test
    void changesOfTheSameLengthNeedNoMemory() {
        Bytes key = Bytes.utf8("counter");
        table.put(0, key, Optional.of(Bytes.utf8("100")));
        long bytes = table.bytes();
        for (int i = 101; i < 999; i++) {
            table.put(0, key, Optional.of(Bytes.utf8("" + i)));
        }
        assertThat(table.bytes()).isEqualTo(bytes);
        assertThat(table.value(table.find(key))).contains(Bytes.utf8("998"));
    }

    private Row row(int number) {
        return new Row(table.owner(number), table.value(number));
    }

    private static Optional<Bytes> value(Random random, int longest) {
        if (random.nextInt(4) == 0) {
            return Optional.empty();
        }
        byte[] content = new byte[random.nextInt(longest)];
        random.nextBytes(content);
        return Optional.of(Bytes.wrap(content));
    }
}
