package dev.quorate.internal.rows.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.types.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Tests of all implementations of [Engine].
class EngineTest {
    @TempDir Path directory;

    enum Kind {
        MEMORY,
        ROCKS,
        CRASHABLE,
        BUFFERED,
    }

    private Engine open(Kind kind) {
        return switch (kind) {
            case MEMORY -> new MemoryEngine();
            case ROCKS -> RocksEngine.open(directory);
            case CRASHABLE -> new CrashableEngine();
            case BUFFERED -> new RowBuffer(new MemoryEngine(), new CacheMemory(400));
        };
    }

    @ParameterizedTest
    @EnumSource
    void rowsAreSortedAsUnsignedBytes(Kind kind) {
        try (Engine engine = open(kind)) {
            // given
            WriteSet set = new WriteSet();
            for (int first : new int[] {0xff, 0x00, 0x7f, 0x80}) {
                set.put(bytes(first), bytes(first, 1));
            }
            set.put(bytes(0x7f, 0), Bytes.EMPTY);

            // when
            engine.write(set);

            // then
            List<Bytes> keys = new ArrayList<>();
            engine.scan(
                    bytes(0x00),
                    bytes(0xff),
                    (key, _) -> {
                        keys.add(key);
                        return true;
                    });
            assertThat(keys).containsExactly(bytes(0), bytes(0x7f), bytes(0x7f, 0), bytes(0x80));
            assertThat(engine.get(bytes(0xff))).isEqualTo(bytes(0xff, 1));
            assertThat(engine.get(bytes(0x7f, 0))).isEqualTo(Bytes.EMPTY);
            assertThat(engine.get(bytes(0x01))).isNull();
        }
    }

    @Test
    void sizesOfSmallRangesAreKnownAtOnce() {
        try (Engine engine = open(Kind.ROCKS)) {
            Random random = new Random(7);
            byte[] value = new byte[1 << 10];
            for (int i = 0; i < 4_096; i++) {
                random.nextBytes(value);
                WriteSet set = new WriteSet();
                set.put(bytes(i % 4 == 0 ? 1 : 2, i >> 8, i & 0xff), Bytes.copyOf(value));
                engine.write(set);
            }
            engine.flush(engine.lastWrite());

            List<Long> sizes =
                    engine.sizes(
                            List.of(
                                    new Engine.Range(bytes(1), bytes(2)),
                                    new Engine.Range(bytes(2), bytes(3)),
                                    new Engine.Range(bytes(3), bytes(4))));

            assertThat(sizes).hasSize(3).endsWith(0L);
            assertThat(sizes.get(0)).isBetween(900L << 10, 1_200L << 10);
            assertThat(sizes.get(1)).isBetween(2_800L << 10, 3_400L << 10);
        }
    }

    @ParameterizedTest
    @EnumSource
    void lastChangeOfARowIsEffective(Kind kind) {
        try (Engine engine = open(kind)) {
            WriteSet first = new WriteSet();
            first.put(bytes(1), bytes(1));
            first.put(bytes(2), bytes(2));
            engine.write(first);

            WriteSet second = new WriteSet();
            second.remove(bytes(1));
            second.put(bytes(1), bytes(9));
            second.put(bytes(2), bytes(9));
            second.remove(bytes(2));
            engine.write(second);

            assertThat(engine.get(bytes(1))).isEqualTo(bytes(9));
            assertThat(engine.get(bytes(2))).isNull();
        }
    }

    @ParameterizedTest
    @EnumSource
    void scanStopsWhenTheVisitorReturnsFalse(Kind kind) {
        try (Engine engine = open(kind)) {
            WriteSet set = new WriteSet();
            for (int i = 0; i < 10; i++) {
                set.put(bytes(i), Bytes.EMPTY);
            }
            engine.write(set);

            List<Bytes> keys = new ArrayList<>();
            engine.scan(
                    bytes(3),
                    bytes(8),
                    (key, _) -> {
                        keys.add(key);
                        return keys.size() < 2;
                    });

            assertThat(keys).containsExactly(bytes(3), bytes(4));
            engine.scan(bytes(8), bytes(3), (key, _) -> keys.add(key));
            assertThat(keys).as("an inverted range is empty").hasSize(2);

            keys.clear();
            engine.scanBack(
                    bytes(3),
                    bytes(8),
                    (key, _) -> {
                        keys.add(key);
                        return keys.size() < 5;
                    });
            engine.scanBack(bytes(8), bytes(3), (key, _) -> keys.add(key));
            assertThat(keys).containsExactly(bytes(7), bytes(6), bytes(5), bytes(4), bytes(3));
        }
    }

    @ParameterizedTest
    @EnumSource
    void writesHaveIncreasingNumbersAndCanBeFlushedInAnyOrder(Kind kind) {
        try (Engine engine = open(kind)) {
            assertThat(engine.lastWrite()).isZero();
            WriteSet set = new WriteSet();
            set.put(bytes(1), bytes(1));

            long first = engine.write(set);
            long second = engine.write(set);
            engine.flush(second);
            engine.flush(first);

            assertThat(first).isLessThan(second);
            assertThat(engine.lastWrite()).isEqualTo(second);
        }
    }

    @ParameterizedTest
    @EnumSource
    void viewDoesNotIncludeLaterWrites(Kind kind) {
        try (Engine engine = open(kind)) {
            // given
            WriteSet set = new WriteSet();
            set.put(bytes(1), bytes(1));
            set.put(bytes(2), bytes(1));
            engine.write(set);

            // when rows are written while a view is open, and another view is opened in between
            try (Engine.View first = engine.view()) {
                overwrite(engine, 2);
                engine.removeRange(bytes(1), bytes(2));
                try (Engine.View second = engine.view()) {
                    overwrite(engine, 9);
                    // then
                    assertThat(rows(first::scan)).isEqualTo("1=1 2=1 ");
                    assertThat(rows(second::scan)).isEqualTo("2=2 3=2 ");
                }
                assertThat(rows(first::scan)).isEqualTo("1=1 2=1 ");
            }
            assertThat(rows(engine::scan)).isEqualTo("1=9 2=9 3=9 ");
        }
    }

    private static void overwrite(Engine engine, int value) {
        for (int i = 0; i <= value; i++) {
            WriteSet set = new WriteSet();
            for (int key = 1; key <= 3; key++) {
                set.put(bytes(key), bytes(i));
            }
            engine.write(set);
        }
    }

    @Test
    void invisibleRowsAreRemovedFromMemory() {
        try (MemoryEngine engine = new MemoryEngine()) {
            try (Engine.View first = engine.view()) {
                overwrite(engine, 50);
                engine.view().close();
                engine.removeRange(bytes(0), bytes(9));
                assertThat(rows(first::scan)).isEmpty();
            }
            assertThat(engine.rowsHeld()).isZero();
        }
    }

    @ParameterizedTest
    @EnumSource
    void removeRangeRemovesOnlyTheRange(Kind kind) {
        try (Engine engine = open(kind)) {
            overwrite(engine, 5);

            long number = engine.removeRange(bytes(2), bytes(3));
            engine.flush(number);

            assertThat(rows(engine::scan)).isEqualTo("1=5 3=5 ");
            assertThat(engine.get(bytes(2))).isNull();
        }
    }

    @ParameterizedTest
    @EnumSource
    void loadedRowsAreFoundInARemovedRange(Kind kind) {
        try (Engine engine = open(kind)) {
            overwrite(engine, 5);
            engine.removeRange(bytes(1), bytes(9));

            try (Engine.Load load = engine.load()) {
                for (int key = 2; key <= 5; key++) {
                    load.add(bytes(key), bytes(7));
                }
                assertThatThrownBy(() -> load.add(bytes(5), bytes(7)))
                        .isInstanceOf(IllegalArgumentException.class);
                load.finish();
            }
            try (Engine.Load empty = engine.load()) {
                empty.finish();
            }

            assertThat(rows(engine::scan)).isEqualTo("2=7 3=7 4=7 5=7 ");
            assertThat(engine.get(bytes(4))).isEqualTo(bytes(7));
        }
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "CRASHABLE") // the test ends its flushes
    void startedFlushMakesTheWriteDurable(Kind kind) {
        try (Engine engine = open(kind)) {
            WriteSet set = new WriteSet();
            set.put(Bytes.utf8("a"), Bytes.utf8("1"));
            long write = engine.write(set);

            engine.startFlush(write);

            Awaitility.await("the flush ends").until(() -> engine.isDurable(write));
        }
    }

    @Test
    void finishedLoadIsDurableAndUnfinishedOneIsDeleted() throws IOException {
        try (Engine engine = RocksEngine.open(directory)) {
            try (Engine.Load load = engine.load()) {
                load.add(bytes(2), bytes(7));
                load.finish();
            }
            Engine.Load unfinished = engine.load();
            unfinished.add(bytes(3), bytes(7));
        }
        try (Engine engine = RocksEngine.open(directory)) {
            assertThat(rows(engine::scan)).isEqualTo("2=7 ");
            try (Stream<Path> left = Files.list(directory.resolve("loads"))) {
                assertThat(left).isEmpty();
            }
        }
    }

    private interface Scan {
        void run(Bytes from, Bytes to, Engine.Visitor visitor);
    }

    private static String rows(Scan scan) {
        StringBuilder rows = new StringBuilder();
        scan.run(
                bytes(0),
                bytes(0xff),
                (key, value) -> {
                    rows.append(key.at(0)).append('=').append(value.at(0)).append(' ');
                    return true;
                });
        return rows.toString();
    }

    private static Bytes bytes(int... values) {
        byte[] bytes = new byte[values.length];
        for (int i = 0; i < values.length; i++) {
            bytes[i] = (byte) values[i];
        }
        return Bytes.wrap(bytes);
    }
}
