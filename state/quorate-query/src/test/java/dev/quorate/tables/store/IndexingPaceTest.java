package dev.quorate.tables.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Outcome;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.internal.node.runtime.SystemScheduler;
import dev.quorate.internal.service.ServiceAnswer;
import dev.quorate.node.Quorate;
import dev.quorate.query.GatherOperation;
import dev.quorate.tables.Column;
import dev.quorate.tables.Row;
import dev.quorate.tables.Table;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import dev.quorate.types.VShardId;
import dev.quorate.types.VShardSet;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IndexingPaceTest {
    private static final Table VECTORS =
            Table.of("vectors", Column.vector("v", 16, Column.Search.EUCLIDEAN));
    private static final int ROWS = 20_000;

    private final Random random = new Random(1);

    /// Acknowledges at once, and indexes only while the writer waits.
    private static final class SlowIndex implements TablePort {
        private final long nanosPerByte;
        private long backlogNanos;
        private long longestNanos;
        private int waits;

        SlowIndex(long nanosPerByte) {
            this.nanosPerByte = nanosPerByte;
        }

        @Override
        public CompletableFuture<Outcome> submit(VShardId vshard, Bytes command) {
            backlogNanos += nanosPerByte * command.length();
            longestNanos = Math.max(longestNanos, backlogNanos);
            return CompletableFuture.completedFuture(
                    new Outcome.Applied(
                            new GroupId(1),
                            new LogPosition(1, 1),
                            1,
                            Outcome.Served.WRITTEN,
                            new ServiceAnswer.Value(Bytes.EMPTY).encode()));
        }

        @Override
        public long awaitIndexed() {
            long waited = backlogNanos;
            backlogNanos = 0;
            waits++;
            return waited;
        }

        @Override
        public Scheduler scheduler() {
            return SystemScheduler.INSTANCE;
        }

        @Override
        public VShardSet vshards() {
            return VShardSet.ALL;
        }

        @Override
        public <Q, P> P gather(
                GatherOperation<TableView, Q, P> operation, Q request, Duration deadline) {
            throw new AssertionError("the table is declared");
        }
    }

    private Row row(String key) {
        float[] vector = new float[16];
        IntStream.range(0, 16).forEach(at -> vector[at] = random.nextFloat());
        return VECTORS.row(key, (Object) vector);
    }

    private void load(SlowIndex index, int rowsPerCall) {
        IndexingPace pace = new IndexingPace(index);
        for (int first = 0; first < ROWS; first += rowsPerCall) {
            Map<String, Bytes> rows = new LinkedHashMap<>();
            IntStream.range(first, first + rowsPerCall)
                    .forEach(i -> rows.put("v" + i, row("v" + i).values().encode()));
            new TableWrite(index, new TableCatalog(index), pace, VECTORS).put(rows);
        }
    }

    @ParameterizedTest
    @CsvSource({"20000", "1000", "10"})
    void readersNeverFindALongBacklog(int rowsPerCall) {
        SlowIndex index = new SlowIndex(4_000);

        load(index, rowsPerCall);

        assertThat(index.longestNanos).isLessThan(2 * IndexingPace.BACKLOG_NANOS);
    }

    @Test
    void aFastIndexRarelyStopsTheWriter() {
        SlowIndex index = new SlowIndex(1);

        load(index, ROWS);

        assertThat(index.waits).isBetween(1, 5);
    }

    @Test
    void theRowsOfARoundAreIndexedWhenItsWriteReturns(@TempDir Path directory) {
        try (Quorate node =
                Quorate.startSingle(
                        directory.resolve("node"), Tables.in(directory.resolve("tables")))) {
            new TableClient(node)
                    .put(
                            VECTORS,
                            IntStream.range(0, 2_000).mapToObj(i -> row("{one}" + i)).toList());

            assertThat(
                            node.queries()
                                    .callEach(
                                            List.of(node.view().self()),
                                            new IndexingBacklog(),
                                            Bytes.EMPTY)
                                    .values())
                    .containsExactly(0L);
        }
    }
}
