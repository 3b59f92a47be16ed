package dev.quorate.internal.rows.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.kv.KvStateMachines;
import dev.quorate.types.Bytes;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// RocksDB stays within the memory that it is given.
class RocksMemoryTest {
    @TempDir private Path directory;

    @Test
    void anApplicationGivesTheSize() {
        assertThatThrownBy(() -> KvStateMachines.rocks(directory, 512))
                .hasMessageContaining("at least 16 MiB");
        try (KvStateMachines machines = KvStateMachines.rocks(directory, 4L << 30)) {
            assertThat(machines.property("rocksdb.block-cache-capacity"))
                    .hasValue((4_096L - 3 * 128) << 20);
        }
    }

    @Test
    void indexesAndFiltersAreInTheCache() {
        try (RocksEngine engine = RocksEngine.open(directory)) {
            WriteSet set = new WriteSet();
            for (int i = 0; i < 40_000; i++) {
                set.put(Bytes.utf8("row" + i), Bytes.utf8("value"));
            }
            engine.flush(engine.write(set));

            // the filter alone has 50,000 bytes
            assertThat(engine.property("rocksdb.estimate-table-readers-mem").orElseThrow())
                    .isLessThan(10_000);
            assertThat(engine.property("rocksdb.block-cache-usage").orElseThrow())
                    .isGreaterThan(40_000);
        }
    }
}
