package dev.quorate.internal.remote;

import static dev.quorate.internal.remote.SenderWindows.RUNNING_MAX;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.node.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SenderWindowsTest {
    private static final long COUNTED_NANOS = 1_000_000_000;

    private final List<Runnable> timers = new ArrayList<>();
    private final List<CompletableFuture<Boolean>> started = new ArrayList<>();
    private long nowNanos;

    private final Scheduler scheduler =
            new Scheduler() {

                @Override
                public long nanos() {
                    return nowNanos;
                }

                @Override
                public long wallMicros() {
                    return 0;
                }

                @Override
                public long randomId() {
                    return 1;
                }

                @Override
                public void after(long delayNanos, Runnable action) {
                    timers.add(action);
                }

                @Override
                public <T> T get(CompletableFuture<T> future, Duration limit) {
                    return future.resultNow();
                }

                @Override
                public <T> T join(CompletableFuture<T> future) {
                    return future.resultNow();
                }
            };
    private final SenderWindows windows =
            new SenderWindows(scheduler, Runnable::run, COUNTED_NANOS);

    private void submit(String sender, int count) {
        for (int i = 0; i < count; i++) {
            CompletableFuture<Boolean> end = new CompletableFuture<>();
            var _ =
                    windows.submit(
                            sender,
                            List.of("from " + i, "hot"),
                            /* yields= */ false,
                            () -> {
                                started.add(end);
                                return end;
                            });
        }
    }

    @Test
    void aBurstWaitsForItsOwnTransactionsAndHoldsUpNoOtherSender() {
        submit("burst", 2 * RUNNING_MAX);
        assertThat(started).hasSize(RUNNING_MAX);

        submit("other", 1);
        started.getFirst().complete(true);

        assertThat(started).hasSize(RUNNING_MAX + 2);
    }

    @Test
    void anotherKeyOvertakesTheBacklogOfOne() {
        submit("burst", 4 * RUNNING_MAX);
        CompletableFuture<Boolean> other = new CompletableFuture<>();
        var _ =
                windows.submit(
                        "burst",
                        List.of("other"),
                        /* yields= */ true,
                        () -> {
                            started.add(other);
                            return other;
                        });

        started.get(0).complete(true);
        started.get(1).complete(true);

        assertThat(started).hasSize(RUNNING_MAX + 2).last().isSameAs(other);
    }

    @Test
    void aCallYieldsWhileAnyOfItsKeysHasABacklog() {
        submit("burst", SenderWindows.BACKLOG_MIN);
        List<String> keys = List.of("new", "hot");

        assertThat(windows.submit("burst", keys, /* yields= */ true, CompletableFuture::new))
                .contains("hot");
        assertThat(windows.submit("other", keys, /* yields= */ true, CompletableFuture::new))
                .isEmpty();
        started.getFirst().complete(true);
        assertThat(windows.submit("burst", keys, /* yields= */ true, CompletableFuture::new))
                .isEmpty();
    }

    @Test
    void transactionsThatAreStuckStopCounting() {
        submit("burst", 3 * RUNNING_MAX);

        for (int windowsStarted = 2; windowsStarted <= 3; windowsStarted++) {
            nowNanos += COUNTED_NANOS;
            timers.removeLast().run();
            assertThat(started).hasSize(windowsStarted * RUNNING_MAX);
        }
        assertThat(timers).isEmpty();
    }
}
