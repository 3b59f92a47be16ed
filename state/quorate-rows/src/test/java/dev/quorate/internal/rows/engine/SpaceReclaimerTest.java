package dev.quorate.internal.rows.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.types.Bytes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.function.LongPredicate;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SpaceReclaimerTest {
    private static final int ROWS = 16;

    @TempDir private Path directory;

    /// In tables, and in blob files.
    @ParameterizedTest
    @ValueSource(ints = {3 << 10, 16 << 10})
    void removedRowsGiveTheirSpaceBack(int valueBytes) {
        try (RocksEngine engine = RocksEngine.open(directory)) {
            // given rows that an earlier compaction has kept
            WriteSet rows = new WriteSet();
            WriteSet removals = new WriteSet();
            Random random = new Random(1);
            for (int i = 0; i < ROWS; i++) {
                byte[] value = new byte[valueBytes];
                random.nextBytes(value);
                rows.put(Bytes.utf8("row" + i), Bytes.wrap(value));
                removals.remove(Bytes.utf8("row" + (i + 1)));
            }
            engine.write(rows);
            reclaimUntil(engine, bytes -> bytes > (long) ROWS * valueBytes);

            // when all but one are removed
            engine.write(removals);

            // then the files shrink
            reclaimUntil(engine, bytes -> bytes < 2L * valueBytes);
            assertThat(engine.get(Bytes.utf8("row0"))).isNotNull();
        }
    }

    private static void reclaimUntil(RocksEngine engine, LongPredicate fileBytes) {
        await().atMost(Duration.ofSeconds(20))
                .until(() -> {
                    engine.reclaimSpace(1L << 30);
                    return fileBytes.test(
                            engine.property("rocksdb.total-sst-files-size").orElseThrow()
                                    + engine.property("rocksdb.total-blob-file-size")
                                            .orElseThrow());
                });
    }
}
