package dev.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.internal.lock.EventFutures;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class EventFuturesTest {
    private final CompletableFuture<String> event = new CompletableFuture<>();
    private final EventFutures<String> futures = EventFutures.following(event);

    private void poll(Consumer<CompletableFuture<String>> use) {
        for (int i = 0; i < 5_000; i++) {
            use.accept(futures.next());
        }
    }

    @Test
    void noWayOfPollingKeepsMemory() {
        List<Consumer<CompletableFuture<String>>> uses =
                List.of(
                        future -> future.cancel(false),
                        future -> future.getNow(""),
                        future -> future.orTimeout(1, TimeUnit.DAYS).cancel(false),
                        future -> {
                            CompletableFuture<String> work = new CompletableFuture<>();
                            CompletableFuture<Object> first = CompletableFuture.anyOf(future, work);
                            work.complete("work");
                            assertThat(first).isCompletedWithValue("work");
                        });

        uses.forEach(this::poll);

        assertThat(futures.all().size()).isLessThan(2_500);
        assertThat(event.getNumberOfDependents()).isOne();
    }

    @Test
    void noCallerChangesTheFutureOfAnother() {
        CompletableFuture<String> early = futures.next();
        assertThat(futures.next().cancel(false)).isTrue();
        poll(future -> future.getNow(""));
        CompletableFuture<String> late = futures.next();

        futures.next().cancel(false);
        futures.next().complete("wrong");
        futures.next().completeExceptionally(new IllegalStateException());
        assertThat(futures.next().completeOnTimeout("late", 0, TimeUnit.SECONDS).join())
                .isEqualTo("late");
        assertThatThrownBy(futures.next().orTimeout(0, TimeUnit.SECONDS)::join)
                .hasCauseInstanceOf(TimeoutException.class);
        CompletableFuture<String> derived = futures.next().thenApply(String::strip);
        event.complete("lost");

        assertThat(List.of(early, late, derived, futures.next()))
                .allSatisfy(future -> assertThat(future).isCompletedWithValue("lost"));
    }

    @Test
    void aFailureReachesEveryCaller() {
        CompletableFuture<String> early = futures.next();
        poll(future -> future.getNow(""));
        CompletableFuture<String> late = futures.next();

        event.completeExceptionally(new IllegalStateException());

        assertThat(List.of(early, late, futures.next()))
                .allSatisfy(future ->
                        assertThatThrownBy(() -> future.getNow(""))
                                .hasCauseInstanceOf(IllegalStateException.class));
    }
}
