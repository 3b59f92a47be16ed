package dev.quorate.internal.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ComputingThreadsTest {
    private final List<Runnable> started = new ArrayList<>();
    private final List<Runnable> checks = new ArrayList<>();

    private final ComputingThreads threads =
            new ComputingThreads(2, started::add, checks::add, _ -> 0);

    @Test
    void aFurtherTaskWaitsUntilOneHasEndedAndGetsItsThread() {
        List<Integer> order = new ArrayList<>();
        IntStream.range(0, 5).forEach(number -> threads.execute(1, () -> order.add(number)));
        checks.removeLast().run();
        assertThat(started).hasSize(2);

        started.getFirst().run();
        assertThat(order).containsExactly(0, 2, 3, 4);
        assertThat(started).hasSize(2);
    }

    @Test
    void aTaskThatWaitsForTheClusterMakesRoomAtOnce() {
        ComputingThreads one = new ComputingThreads(1, started::add, _ -> {}, _ -> 0);
        List<Integer> sizes = new ArrayList<>();
        one.execute(
                1,
                () -> {
                    sizes.add(started.size());
                    one.pause();
                    sizes.add(started.size());
                });
        one.execute(1, () -> {});
        started.getFirst().run();
        assertThat(sizes).containsExactly(1, 2);
    }

    @Test
    void tasksThatBlockHoldBackNoOther() {
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        AtomicInteger begun = new AtomicInteger();
        ComputingThreads real =
                new ComputingThreads(
                        2,
                        task -> Thread.ofPlatform().daemon().start(task),
                        CompletableFuture.delayedExecutor(1, TimeUnit.MILLISECONDS),
                        _ -> 0);
        for (int i = 0; i < 50; i++) {
            real.execute(
                    1,
                    () -> {
                        begun.incrementAndGet();
                        released.join();
                    });
        }
        await().atMost(Duration.ofMinutes(1)).until(() -> begun.get() == 50);
        released.complete(true);
    }

    @Test
    void aTaskThatHasComputedForLongHoldsBackNoOther() {
        AtomicLong cpuNanos = new AtomicLong();
        ComputingThreads one =
                new ComputingThreads(1, started::add, checks::add, _ -> cpuNanos.get());
        one.execute(
                1,
                () -> {
                    cpuNanos.set(ComputingThreads.COUNTED_NANOS);
                    one.execute(1, () -> {});
                    cpuNanos.set(started.size());
                });
        started.getFirst().run();
        assertThat(cpuNanos).hasValue(2);
    }

    @Test
    void aTaskThatHasBlockedWaitsForAPlaceAgain() {
        ComputingThreads one = new ComputingThreads(1, started::add, _ -> {}, _ -> 0);
        CompletableFuture<Boolean> read = new CompletableFuture<>();
        CompletableFuture<Boolean> resumed = new CompletableFuture<>();
        one.execute(
                1,
                () -> {
                    read.join();
                    one.resume();
                    resumed.complete(true);
                });
        Thread first = Thread.ofPlatform().daemon().start(started.getFirst());
        await().until(() -> first.getState() == Thread.State.WAITING);
        one.execute(1, () -> {});
        read.complete(true);
        await().until(() ->
                Stream.of(first.getStackTrace())
                        .anyMatch(frame -> frame.getMethodName().equals("acquireUninterruptibly")));
        assertThat(resumed).isNotDone();

        started.getLast().run();
        assertThat(resumed.join()).isTrue();
    }

    @Test
    void callersTakeTurns() {
        List<Integer> order = new ArrayList<>();
        IntStream.range(0, 100)
                .forEach(number -> threads.execute(number == 50 ? 2 : 1, () -> order.add(number)));
        started.getFirst().run();
        assertThat(order).startsWith(0, 2, 50, 3);
    }
}
