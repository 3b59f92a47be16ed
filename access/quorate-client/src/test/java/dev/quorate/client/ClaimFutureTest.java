package dev.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class ClaimFutureTest {
    private final ClaimFuture<String> lock = new ClaimFuture<>();

    @Test
    void itIsAbandonedWhenTheEndsOfAllItsChainsHaveEnded() {
        assertThat(lock.isAbandoned()).isFalse();
        CompletableFuture<Void> one =
                lock.orTimeout(1, TimeUnit.DAYS).thenApply(String::strip).thenAccept(_ -> {});
        CompletableFuture<Void> other = lock.thenRunAsync(() -> {});

        assertThatThrownBy(one.orTimeout(0, TimeUnit.SECONDS)::join)
                .hasCauseInstanceOf(TimeoutException.class);
        assertThat(lock.isAbandoned()).isFalse();
        other.cancel(false);

        assertThat(lock.isAbandoned()).isTrue();
    }

    @Test
    void theEndOfACopyLeavesIt() {
        lock.copy().cancel(false);

        assertThat(lock.isAbandoned()).isFalse();
    }
}
