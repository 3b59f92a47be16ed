package dev.quorate.internal.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.ReadLevel;
import dev.quorate.internal.node.ServedCluster;
import dev.quorate.node.Lifecycle;
import dev.quorate.node.Quorate;
import dev.quorate.node.Registers;
import dev.quorate.node.Shards;
import dev.quorate.node.Trio;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Code of the caller that runs when a request is complete.
class CallbacksTest {
    private static final byte[] KEY = "k".getBytes(StandardCharsets.UTF_8);
    private static final byte[] WRITE = "k=1".getBytes(StandardCharsets.UTF_8);

    @TempDir Path directory;

    @Test
    void aCallbackMayBlockOnTheNextRequest() {
        try (Quorate node = Quorate.startSingle(directory, group -> new Registers())) {
            byte[] answer =
                    node.shards()
                            .write(KEY, WRITE)
                            .thenApply(_ ->
                                    node.shards().read(KEY, KEY, ReadLevel.LINEARIZABLE).join())
                            .join();
            assertThat(answer).asString().isEqualTo("1");
        }
    }

    @Test
    void callbacksRunWhereTheCallerWantsThem() throws InterruptedException {
        ExecutorService mine =
                Executors.newSingleThreadExecutor(task -> new Thread(task, "my callbacks"));
        try (Quorate node = Quorate.startSingle(directory, group -> new Registers())) {
            Shards shards = node.completingOn(mine).shards();
            CompletableFuture<String> thread =
                    shards.write(KEY, WRITE).thenApply(_ -> Thread.currentThread().getName());
            assertThat(thread.join()).isIn("my callbacks", Thread.currentThread().getName());

            // a request is answered even if the executor is gone
            mine.shutdown();
            assertThat(shards.write(KEY, WRITE).join()).asString().isEqualTo("1");
        }
    }

    @Test
    @Tag("full")
    void aReactorThatACallbackBlocksIsVisible() {
        CountDownLatch over = new CountDownLatch(1);
        try (Quorate node = Quorate.startSingle(directory, group -> new Registers())) {
            // given a caller whose executor blocks the reactor
            ServedCluster direct =
                    node.internal()
                            .completingOn(callback -> {
                                await(over);
                                callback.run();
                            });
            CompletableFuture<byte[]> blocked = direct.shards().write(KEY, WRITE);
            Trio.patiently()
                    .until(
                            () -> node.lifecycle().describe(),
                            state -> state.contains("CallbacksTest.await"));
            assertThat(node.lifecycle()).isInstanceOf(Lifecycle.Degraded.class);

            // when
            over.countDown();

            // then
            blocked.join();
            Trio.patiently().until(() -> node.lifecycle() instanceof Lifecycle.Ready);
        } finally {
            over.countDown();
        }
    }

    private static void await(CountDownLatch over) {
        try {
            over.await();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
