package dev.quorate.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.client.ClientEntity;
import dev.quorate.client.ClientWatch;
import dev.quorate.client.QuorateClient;
import dev.quorate.client.RemoteLock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A client beside three real processes that are killed, and restarted one by one.
@Tag("full")
class ClientFailoverIT {
    private static final int KEYS = 32;

    private static final Duration LIMIT = Duration.ofMinutes(4);

    @TempDir Path directory;
    private final AtomicBoolean isLoading = new AtomicBoolean(true);
    private final AtomicLong added = new AtomicLong();

    @Test
    void everyIncrementCountsOnceAndARollingRestartLosesNoLock() throws Exception {
        int port = ExamplesIT.freePorts();
        List<ExampleProcess> nodes =
                ExampleProcess.startThree(ServedCounter.class, directory, port);
        try (QuorateClient client =
                QuorateClient.builder(
                                ServedCounter.address(port, 1), ServedCounter.address(port, 2))
                        .deadline(Duration.ofMinutes(1))
                        .session(Duration.ofMinutes(1))
                        .connect()) {
            List<Long> watched = new CopyOnWriteArrayList<>();
            ClientWatch watch =
                    client.entity("counter", "0")
                            .watch(event -> watched.add(event.reply(Long.class).orElseThrow()));
            List<CompletableFuture<Long>> loops =
                    IntStream.range(0, KEYS)
                            .mapToObj(key -> count(client.entity("counter", "" + key)))
                            .toList();
            RemoteLock lock = client.lock("report");

            for (ExampleProcess node : nodes) {
                awaitProgress(loops);
                assertThat(node.executeOnce("stop")).isEqualTo("stopped");
                node.kill();
                ExampleProcess.startAll(List.of(node));
            }
            assertThat(lock.isHeld()).isTrue();
            for (ExampleProcess node : nodes.subList(0, 2)) {
                awaitProgress(loops);
                node.kill();
                awaitProgress(loops);
                ExampleProcess.startAll(List.of(node));
            }
            isLoading.set(false);

            for (int key = 0; key < KEYS; key++) {
                long acknowledged = loops.get(key).join();
                assertThat(client.entity("counter", "" + key).ask(new Counter.Add(0)))
                        .isEqualTo(acknowledged);
            }
            assertThat(ServedCounter.visit(ServedCounter.address(port, 3))).isEqualTo(1);
            // a watch may also end, if no replica has kept the changes across its restart
            await().atMost(LIMIT)
                    .until(() ->
                            watch.ended().isDone() || watched.size() > loops.getFirst().join());
            assertThat(watched.stream().limit(loops.getFirst().join()))
                    .isNotEmpty()
                    .containsExactlyElementsOf(
                            LongStream.rangeClosed(
                                            1, Math.min(watched.size(), loops.getFirst().join()))
                                    .boxed()
                                    .toList());
            System.out.println(
                    added + " increments, " + watched.size() + " events; " + client.stats());
        } finally {
            nodes.forEach(ExampleProcess::kill);
        }
    }

    /// Increments until the load ends; each reply must be the one before plus one.
    private CompletableFuture<Long> count(ClientEntity counter) {
        CompletableFuture<Long> last = new CompletableFuture<>();
        Thread.startVirtualThread(() -> {
            try {
                long count = 0;
                while (isLoading.get()) {
                    assertThat(counter.ask(new Counter.Add(1))).isEqualTo(++count);
                    added.incrementAndGet();
                }
                last.complete(count);
            } catch (RuntimeException | AssertionError failure) {
                last.completeExceptionally(failure);
            }
        });
        return last;
    }

    private void awaitProgress(List<CompletableFuture<Long>> loops) {
        long enough = added.get() + 1_000;
        await().atMost(LIMIT)
                .until(() ->
                        added.get() > enough || loops.stream().anyMatch(CompletableFuture::isDone));
        loops.stream().filter(CompletableFuture::isDone).forEach(CompletableFuture::join);
    }
}
