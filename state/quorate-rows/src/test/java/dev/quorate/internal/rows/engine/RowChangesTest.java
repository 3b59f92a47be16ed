package dev.quorate.internal.rows.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.types.Bytes;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class RowChangesTest {
    @Test
    void readsAndScansAgreeWithAModelWheneverTheFirstScanComes() {
        Random random = new Random(1);
        RowChanges changes = new RowChanges();
        RowSource source = changes.over(new MemoryEngine());
        TreeMap<Bytes, Bytes> model = new TreeMap<>();
        for (int step = 0; step < 5_000; step++) {
            Bytes row = Bytes.utf8("row" + random.nextInt(8));
            switch (random.nextInt(12)) {
                case 0 -> {
                    changes.clear();
                    model.clear();
                }
                case 1 -> assertThat(scan(source)).isEqualTo(model);
                case 2 -> {
                    RowSource copy = changes.copy().over(new MemoryEngine());
                    changes.forget(row);
                    assertThat(scan(copy)).isEqualTo(model);
                    model.remove(row);
                }
                case 3, 4 -> {
                    changes.put(row, Optional.empty());
                    model.remove(row);
                }
                default -> {
                    changes.put(row, Optional.of(Bytes.utf8("v" + step)));
                    model.put(row, Bytes.utf8("v" + step));
                }
            }
            assertThat(source.get(row)).isEqualTo(model.get(row)).isEqualTo(changes.valueOf(row));
        }
    }

    private static Map<Bytes, Bytes> scan(RowSource source) {
        TreeMap<Bytes, Bytes> rows = new TreeMap<>();
        source.scan(Bytes.utf8("a"), Bytes.utf8("z"), (row, value) -> rows.put(row, value) == null);
        return rows;
    }
}
