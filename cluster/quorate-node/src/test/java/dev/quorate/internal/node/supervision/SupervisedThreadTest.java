package dev.quorate.internal.node.supervision;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.internal.node.supervision.SupervisedThread.RestartPolicy;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class SupervisedThreadTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final RestartPolicy SHORT =
            new RestartPolicy(Duration.ofNanos(1), Duration.ofNanos(8), Duration.ofHours(1));

    @Test
    void workThatFailsIsBegunAnew() {
        AtomicInteger begun = new AtomicInteger();
        CountDownLatch end = new CountDownLatch(1);
        SupervisedThread thread =
                new SupervisedThread(
                        "worker",
                        SHORT,
                        () -> {
                            if (begun.incrementAndGet() <= 5) {
                                throw new IllegalStateException("not yet");
                            }
                            end.await();
                        });

        thread.start();
        await().atMost(PATIENCE).until(() -> begun.get() == 6 && thread.trouble().isEmpty());
        end.countDown();
        thread.join();

        assertThat(thread.restarts()).isEqualTo(5);
        assertThat(begun).hasValue(6);
    }

    @Test
    void aLongPauseEndsWhenTheThreadIsStopped() {
        SupervisedThread thread =
                new SupervisedThread(
                        "worker",
                        new RestartPolicy(
                                Duration.ofDays(1), Duration.ofDays(1), Duration.ofDays(1)),
                        () -> {
                            throw new IllegalStateException("never");
                        });

        thread.start();
        await().atMost(PATIENCE).until(() -> thread.restarts() == 1);
        await().atMost(PATIENCE).until(() -> thread.trouble().contains("never"));
        thread.join();
    }
}
