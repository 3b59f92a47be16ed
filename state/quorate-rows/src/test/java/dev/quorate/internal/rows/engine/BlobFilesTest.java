package dev.quorate.internal.rows.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.types.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/// Large values in RocksDB's blob files.
class BlobFilesTest {
    private static final long MIB = 1 << 20;
    private static final long GIB = 1 << 30;
    private static final int VALUE_BYTES = 64 << 10;
    private static final BlobCollection OFF = BlobCollection.OFF;

    /// RocksDB compacts level 0 when it has so many files.
    private static final int FLUSHES = RocksOptions.LEVEL_0_FILES;

    @TempDir private Path directory;

    private static Bytes key(int row) {
        return Bytes.utf8("row%04d".formatted(row));
    }

    private static Bytes value(int row) {
        byte[] value = new byte[VALUE_BYTES];
        new Random(row).nextBytes(value);
        return Bytes.wrap(value);
    }

    /// Writes the rows in files that all overlap, so that they are compacted.
    private static void fill(Engine engine, int rows) {
        for (int file = 0; file < FLUSHES; file++) {
            WriteSet set = new WriteSet();
            for (int row = file; row < rows; row += FLUSHES) {
                set.put(key(row), value(row));
            }
            engine.flush(engine.write(set));
        }
        await().atMost(Duration.ofSeconds(30))
                .until(() ->
                        property(engine, "compaction-pending")
                                        + property(engine, "num-running-compactions")
                                == 0);
    }

    private static long property(Engine engine, String name) {
        return engine.property("rocksdb." + name).orElseThrow();
    }

    private List<Path> blobFiles() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".blob")).sorted().toList();
        }
    }

    @Test
    void compactionsCopyNoValuesAndSizesIncludeThem() throws IOException {
        try (Engine engine = RocksEngine.open(directory)) {
            fill(engine, 16);

            assertThat(blobFiles()).hasSize(FLUSHES);
            assertThat(property(engine, "total-sst-files-size")).isLessThan(VALUE_BYTES);
            assertThat(
                            engine.sizes(
                                            List.of(
                                                    new Engine.Range(
                                                            Bytes.utf8("a"), Bytes.utf8("z"))))
                                    .getFirst())
                    .isBetween(MIB / 2, 2 * MIB);
        }
    }

    @Test
    void spaceReturnsAfterRemovalsWhileAViewKeepsItsValues() {
        int rows = 400;
        try (Engine engine = RocksEngine.open(directory)) {
            fill(engine, rows);
            // every file keeps a fifth of its values
            for (int file = 0; file < FLUSHES; file++) {
                WriteSet removals = new WriteSet();
                for (int row = file; row < rows; row += FLUSHES) {
                    if (row % 5 != 0) {
                        removals.remove(key(row));
                    }
                }
                engine.flush(engine.write(removals));
            }

            try (Engine.View view = engine.view()) {
                await().atMost(Duration.ofSeconds(30))
                        .until(() ->
                                property(engine, "live-blob-file-size")
                                        < (long) rows * VALUE_BYTES * 7 / 8);
                for (int row = 0; row < rows; row += 5) {
                    assertThat(view.get(key(row))).isEqualTo(value(row));
                }
            }
        }
    }

    @Test
    void aDamagedValueIsNotReturned() throws IOException {
        try (Engine engine = RocksEngine.open(directory)) {
            fill(engine, FLUSHES);
        }
        byte[] content = Files.readAllBytes(blobFiles().getFirst());
        content[content.length / 2] ^= 1;
        Files.write(blobFiles().getFirst(), content);

        try (Engine engine = RocksEngine.open(directory);
                Engine.View view = engine.view()) {
            assertThatThrownBy(() -> engine.get(key(0))).isInstanceOf(EngineFailure.class);
            assertThatThrownBy(() -> view.scan(key(0), key(FLUSHES), (_, _) -> true))
                    .isInstanceOf(EngineFailure.class);
        }
    }

    /// Earlier releases have the same RocksDB, and do not enable blob files.
    @Test
    void anEarlierReleaseReadsAndCompactsThem() throws RocksDBException {
        try (Engine engine = RocksEngine.open(directory)) {
            fill(engine, FLUSHES);
        }
        try (Options earlier = new Options();
                RocksDB db = RocksDB.open(earlier, directory.toString())) {
            db.put(key(1).toByteArray(), value(7).toByteArray());
            db.compactRange();
            assertThat(db.get(key(2).toByteArray())).isEqualTo(value(2).toByteArray());
        }
        try (Engine engine = RocksEngine.open(directory)) {
            assertThat(engine.get(key(0))).isEqualTo(value(0));
            assertThat(engine.get(key(1))).isEqualTo(value(7));
        }
    }

    private static BlobCollection.Usage usage(long garbageGib) {
        return new BlobCollection.Usage(3_200, 100 * GIB, garbageGib * GIB, 100 * MIB);
    }

    @Test
    void theCollectionRunsFromAThirdOfGarbageToAQuarterInSmallRounds() {
        assertThat(OFF.next(usage(33), BlobCollection.ENOUGH_SPACE)).isEqualTo(OFF);

        BlobCollection running = OFF.next(usage(34), BlobCollection.ENOUGH_SPACE);

        assertThat(running).isEqualTo(new BlobCollection(256 * MIB, /* isForced= */ true));
        assertThat(running.next(usage(26), BlobCollection.ENOUGH_SPACE)).isEqualTo(running);
        assertThat(running.next(usage(25), BlobCollection.ENOUGH_SPACE)).isEqualTo(OFF);
    }

    @Test
    void onAFullDiskItTakesLessGarbageAndNoMoreThanTheFreeSpace() {
        assertThat(OFF.next(usage(5), 300 * MIB))
                .isEqualTo(new BlobCollection(75 * MIB, /* isForced= */ true));
        assertThat(OFF.next(usage(3), 300 * MIB)).isEqualTo(OFF);
        assertThat(OFF.next(usage(50), 40 * MIB)).isEqualTo(OFF);
    }

    @Test
    void manySmallFilesAreMergedByOrdinaryCompactions() {
        assertThat(
                        OFF.next(
                                new BlobCollection.Usage(2_000, 20 * MIB, 0, MIB),
                                BlobCollection.ENOUGH_SPACE))
                .isEqualTo(new BlobCollection(5 * MIB, /* isForced= */ false));
    }
}
