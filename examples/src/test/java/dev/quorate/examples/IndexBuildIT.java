package dev.quorate.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An index is added to three processes by a rollout, under load and through `kill -9`.
///
/// The system property `index.entities` sets their number.
@Tag("full")
class IndexBuildIT {
    private static final int FEW = 10_000;
    private static final int MANY = Integer.getInteger("index.entities", 50_000);
    private static final int LAG_ROWS = 200;
    private static final int BUILD_HEAP_MIB = 48;
    private static final Duration LIMIT = Duration.ofMinutes(15);

    @TempDir Path directory;
    private final List<ExampleProcess> nodes = new ArrayList<>();

    @AfterEach
    void stop() {
        nodes.forEach(ExampleProcess::kill);
    }

    @Test
    void aLookupReadsAsFewRowsAmongManyEntitiesAsAmongFew() throws Exception {
        Path indexed = Files.createFile(directory.resolve("indexed"));
        nodes.addAll(ExampleProcess.startThree(IndexedCustomers.class, directory, 17_480));
        ExampleProcess first = nodes.getFirst();
        first.execute("fill 0 " + FEW);
        first.execute("load " + FEW);
        long amongFew = rowsOfALookup();

        Files.delete(indexed);
        nodes.forEach(ExampleProcess::kill);
        ExampleProcess.startAll(nodes);
        first.execute("fill " + FEW + " " + MANY);
        long heapBefore = Long.parseLong(nodes.get(1).execute("heap"));
        Files.createFile(indexed);
        restart(first);
        first.execute("load " + MANY);
        List<Long> heaps = new ArrayList<>();
        restart(nodes.get(2));
        Path held = Files.createFile(directory.resolve("held"));
        restart(nodes.get(1));
        await().atMost(LIMIT).until(() -> nodes.get(1).execute("held").equals("true"));
        heaps.add(Long.parseLong(nodes.get(1).execute("heap")));
        awaitWrites();
        Files.delete(held);
        restart(nodes.get(1));
        await().atMost(LIMIT)
                .pollInterval(Duration.ofSeconds(2))
                .until(() -> {
                    heaps.add(Long.parseLong(nodes.get(1).execute("heap")));
                    return usesIndex() && first.execute("building").equals("false");
                });
        long amongMany = rowsOfALookup();

        System.out.println(
                "rows of a lookup: "
                        + amongFew
                        + " and "
                        + amongMany
                        + "; MiB of heap: "
                        + heapBefore
                        + " before, then "
                        + heaps
                        + "; writes: "
                        + first.execute("writes"));
        // a lookup also reads the entities that its index has not reached, whose number varies
        assertThat(amongMany).isLessThan(2 * amongFew + LAG_ROWS);
        assertThat(heaps).allMatch(heap -> heap < heapBefore + BUILD_HEAP_MIB);
        assertThat(first.execute("failures")).isEqualTo("[]");
    }

    private static void restart(ExampleProcess node) throws IOException {
        node.kill();
        ExampleProcess.startAll(List.of(node));
    }

    private String[] lookUp() throws IOException {
        String[] reply = nodes.getFirst().execute("lookup 42@0").split(" ", -1);
        assertThat(reply[0]).isEqualTo("c42");
        return reply;
    }

    private boolean usesIndex() throws IOException {
        return lookUp()[1].equals("true");
    }

    private void awaitWrites() throws IOException {
        long due = Long.parseLong(nodes.getFirst().execute("writes")) + 5;
        await().atMost(LIMIT)
                .pollInterval(Duration.ofMillis(20))
                .until(() -> Long.parseLong(nodes.getFirst().execute("writes")) >= due);
    }

    /// The mean of many lookups, with writes between them.
    private long rowsOfALookup() throws IOException {
        await().atMost(LIMIT).until(this::usesIndex);
        long rows = 0;
        for (int i = 0; i < 80; i++) {
            awaitWrites();
            long read = Long.parseLong(lookUp()[2]);
            // the first half lets the indexes catch up with the filling
            rows += i < 40 ? 0 : read;
        }
        return rows / 40;
    }
}
