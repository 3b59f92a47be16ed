package dev.quorate.internal.rows.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.api.StorageFull;
import dev.quorate.internal.machine.GoneBack;
import dev.quorate.types.Bytes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RowBufferTest {
    /// After random operations of groups that share memory, each has the same rows as a map,
    /// wherever they are, whenever writes in the background happen, and also if the engine refuses
    /// some.
    @Test
    void answersLikeAMap() {
        for (long seed = 1; seed <= 500; seed++) {
            Random random = new Random(seed);
            CacheMemory memory = new CacheMemory(random.nextInt(1 << random.nextInt(8, 16)));
            List<Group> groups = List.of(new Group(memory), new Group(memory));
            for (int step = 0; step < 400; step++) {
                Group group = groups.get(random.nextInt(groups.size()));
                try {
                    act(group, random, "seed " + seed + ", step " + step);
                } catch (StorageFull _) {
                    // the operation has changed nothing
                }
            }
            for (Group group : groups) {
                group.engine.fullAfter(Long.MAX_VALUE);
                group.buffer.flush(group.buffer.lastWrite());
                assertThat(rows(group.engine, key(0), key(99), Integer.MAX_VALUE))
                        .as("seed %s", seed)
                        .isEqualTo(List.copyOf(group.expected.entrySet()));
                group.buffer.close();
            }
            assertThat(memory.usedBytes()).as("seed %s", seed).isZero();
        }
    }

    private static final class Group {
        final CrashableEngine engine = new CrashableEngine();
        final NavigableMap<Bytes, Bytes> expected = new TreeMap<>(RowOrder.UNSIGNED);
        final List<Runnable> background = new ArrayList<>();
        final RowBuffer buffer;

        Group(CacheMemory memory) {
            engine.runInBackground(background::add);
            buffer = new RowBuffer(engine, memory);
        }
    }

    private void act(Group group, Random random, String where) {
        RowBuffer buffer = group.buffer;
        NavigableMap<Bytes, Bytes> expected = group.expected;
        Bytes from = key(random);
        Bytes to = key(random);
        switch (random.nextInt(40)) {
            case 0 -> {
                if (RowOrder.UNSIGNED.compare(from, to) < 0) {
                    buffer.removeRange(from, to);
                    expected.subMap(from, to).clear();
                }
            }
            case 1 ->
                    assertThat(rows(buffer, from, to, random.nextInt(1, 12)))
                            .as(where)
                            .isEqualTo(firstOf(part(expected, from, to)));
            case 2 ->
                    assertThat(rowsBack(buffer, from, to, random.nextInt(1, 12)))
                            .as(where)
                            .isEqualTo(firstOf(part(expected, from, to).descendingMap()));
            case 3, 4 -> group.engine.fullAfter(random.nextInt(3) == 0 ? 0 : Long.MAX_VALUE);
            case 5, 6, 7 -> group.background.forEach(Runnable::run);
            case 8 -> buffer.writeOut();
            default -> {
                if (random.nextBoolean()) {
                    NavigableMap<Bytes, Bytes> next = new TreeMap<>(expected);
                    buffer.write(change(random, next));
                    expected.clear();
                    expected.putAll(next);
                }
                assertThat(buffer.get(from)).as(where).isEqualTo(expected.get(from));
            }
        }
    }

    @Test
    void groupsOnSeveralThreadsReadTheirOwnWritesWithinTheMemory(@TempDir Path directory) {
        int bytesMax = 4 << 20;
        CacheMemory memory = new CacheMemory(bytesMax);
        try (Engine engine = RocksEngine.open(directory);
                ExecutorService threads = Executors.newCachedThreadPool()) {
            IntStream.range(0, 4)
                    .mapToObj(group ->
                            CompletableFuture.runAsync(
                                    () -> {
                                        Random random = new Random(group);
                                        RowBuffer buffer = new RowBuffer(engine, memory);
                                        Map<Bytes, Bytes> expected = new HashMap<>();
                                        for (int step = 0; step < 10_000; step++) {
                                            Bytes key =
                                                    Bytes.utf8(group + ":" + random.nextInt(2_000));
                                            assertThat(buffer.get(key))
                                                    .isEqualTo(expected.get(key));
                                            expected.put(
                                                    key,
                                                    Bytes.utf8(
                                                            (step + " ")
                                                                    .repeat(random.nextInt(400))));
                                            WriteSet set = new WriteSet();
                                            set.put(key, expected.get(key));
                                            buffer.write(set);
                                            assertThat(memory.usedBytes())
                                                    .isLessThan(3L * bytesMax);
                                        }
                                        buffer.close();
                                    },
                                    threads))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    @Test
    void aRowThatChangesOftenIsWrittenOnce() {
        MemoryEngine engine = new MemoryEngine();
        RowBuffer buffer = new RowBuffer(engine, new CacheMemory(4_000));
        for (int i = 0; i < 1_000; i++) {
            buffer.write(one(1));
        }
        buffer.flush(buffer.lastWrite());

        assertThat(engine.lastWrite()).isOne();
    }

    private int most;

    private List<Map.Entry<Bytes, Bytes>> rows(Engine engine, Bytes from, Bytes to, int max) {
        most = max;
        List<Map.Entry<Bytes, Bytes>> rows = new ArrayList<>();
        engine.scan(
                from,
                to,
                (key, value) -> {
                    rows.add(Map.entry(key, value));
                    return rows.size() < max;
                });
        return rows;
    }

    private List<Map.Entry<Bytes, Bytes>> rowsBack(Engine engine, Bytes from, Bytes to, int max) {
        most = max;
        List<Map.Entry<Bytes, Bytes>> rows = new ArrayList<>();
        engine.scanBack(
                from,
                to,
                (key, value) -> {
                    rows.add(Map.entry(key, value));
                    return rows.size() < max;
                });
        return rows;
    }

    private static NavigableMap<Bytes, Bytes> part(
            NavigableMap<Bytes, Bytes> rows, Bytes from, Bytes to) {
        return RowOrder.UNSIGNED.compare(from, to) < 0
                ? rows.subMap(from, true, to, false)
                : new TreeMap<>(RowOrder.UNSIGNED);
    }

    /// The rows that the last scan should have visited, if it had to visit all of these.
    private List<Map.Entry<Bytes, Bytes>> firstOf(NavigableMap<Bytes, Bytes> rows) {
        return rows.entrySet().stream()
                .limit(most)
                .map(row -> Map.entry(row.getKey(), row.getValue()))
                .toList();
    }

    private static WriteSet change(Random random, NavigableMap<Bytes, Bytes> expected) {
        WriteSet set = new WriteSet();
        for (int i = random.nextInt(8); i >= 0; i--) {
            Bytes key = key(random);
            if (random.nextInt(3) == 0) {
                set.remove(key);
                expected.remove(key);
            } else {
                Bytes value = Bytes.wrap(new byte[random.nextInt(30)]);
                set.put(key, value);
                expected.put(key, value);
            }
        }
        return set;
    }

    private static Bytes key(Random random) {
        return key(random.nextInt(40));
    }

    private static Bytes key(int number) {
        return Bytes.utf8("%02d".formatted(number));
    }

    private static WriteSet one(int number) {
        WriteSet set = new WriteSet();
        set.put(key(number), key(number));
        return set;
    }

    @Test
    void aBusyGroupUsesTheMemoryThatIdleOnesDoNotNeed() {
        // given: memory for a few dozen rows, which groups that are idle now have filled
        MemoryEngine engine = new MemoryEngine();
        CacheMemory memory = new CacheMemory(4_800);
        for (int i = 0; i < 99; i++) {
            engine.write(one(i));
        }
        List<RowBuffer> groups = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            groups.add(new RowBuffer(engine, memory));
            for (int row = 0; row < 10; row++) {
                assertThat(groups.getLast().get(key(row))).isNotNull();
            }
        }
        RowBuffer busy = groups.getFirst();
        for (int i = 0; i < 100; i++) {
            assertThat(busy.get(key(i % 10))).isEqualTo(key(i % 10));
        }

        // when the rows change where the group does not see it
        WriteSet behind = new WriteSet();
        for (int i = 0; i < 10; i++) {
            behind.remove(key(i));
        }
        engine.write(behind);

        // then it reads all of them from the cache
        for (int i = 0; i < 10; i++) {
            assertThat(busy.get(key(i))).as("row %s", i).isEqualTo(key(i));
        }
    }

    @Test
    void aClosedBufferLeavesNothingToTheNextOneOfTheSameGroup() {
        MemoryEngine engine = new MemoryEngine();
        CacheMemory memory = new CacheMemory(4_000);
        RowBuffer first = new RowBuffer(engine, memory);
        first.write(one(1));
        assertThat(first.get(key(1))).isEqualTo(key(1));

        first.close();

        assertThat(new RowBuffer(engine, memory).get(key(1))).isNull();
    }

    @Test
    void whatAFullEngineRefusesRemainsReadable() {
        // given
        CrashableEngine engine = new CrashableEngine();
        RowBuffer buffer = new RowBuffer(engine, new CacheMemory(0));
        engine.fullAfter(0);
        buffer.write(one(1));

        // when
        assertThatThrownBy(() -> buffer.write(one(2))).isInstanceOf(StorageFull.class);

        // then nothing of the second write is there
        assertThat(buffer.get(key(1))).isEqualTo(key(1));
        assertThat(buffer.get(key(2))).isNull();

        // and when there is room again
        engine.fullAfter(Long.MAX_VALUE);
        buffer.write(one(2));
        buffer.flush(buffer.lastWrite());
        assertThat(rows(engine, key(0), key(99), 9)).hasSize(2);
    }

    @Test
    void refusesToContinueAfterLostWrites() {
        CrashableEngine engine = new CrashableEngine();
        RowBuffer buffer = new RowBuffer(engine, new CacheMemory(1_000));
        buffer.write(one(1));
        buffer.view().close(); // passes the row to the engine
        buffer.write(one(2));

        engine.loseUnflushedWrites();

        assertThatThrownBy(() -> buffer.requireKept(buffer.lastWrite()))
                .isInstanceOf(GoneBack.class);
        assertThatThrownBy(() -> buffer.flush(buffer.lastWrite())).isInstanceOf(GoneBack.class);
        assertThatThrownBy(buffer::view).isInstanceOf(GoneBack.class);
    }
}
