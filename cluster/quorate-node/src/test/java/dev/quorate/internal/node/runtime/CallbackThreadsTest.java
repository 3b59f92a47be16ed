package dev.quorate.internal.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.node.boundary.NodeBoundary;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class CallbackThreadsTest {

    private final CallbackThreads threads = new CallbackThreads(new NodeBoundary(System::nanoTime));

    @Test
    @Timeout(60)
    void aTaskMayWaitForALaterOne() {
        CountDownLatch all = new CountDownLatch(1_000);

        IntStream.range(0, 1_000)
                .mapToObj(_ ->
                        CompletableFuture.supplyAsync(
                                () -> {
                                    all.countDown();
                                    try {
                                        all.await();
                                        return true;
                                    } catch (InterruptedException _) {
                                        return false;
                                    }
                                },
                                threads))
                .toList()
                .forEach(task -> assertThat(task.join()).isTrue());
    }

    @Test
    @Timeout(60)
    void anInterruptDoesNotReachAnotherTask() {
        IntStream.range(0, 1_000)
                .mapToObj(_ ->
                        CompletableFuture.supplyAsync(
                                () -> {
                                    boolean was = Thread.currentThread().isInterrupted();
                                    Thread.currentThread().interrupt();
                                    return was;
                                },
                                threads))
                .toList()
                .forEach(task -> assertThat(task.join()).isFalse());
    }
}
