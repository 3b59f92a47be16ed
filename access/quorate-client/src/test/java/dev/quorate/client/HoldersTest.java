package dev.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.lock.Holders;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/// Whom an orderly end waits for (rule C10).
class HoldersTest {
    private final Holders holders = new Holders();

    private record Held(boolean isShared, CompletableFuture<Void> lost) implements Holders.Claim {
        @Override
        public boolean isLost() {
            return lost.isDone();
        }

        @Override
        public boolean isFirst() {
            return !isLost();
        }

        @Override
        public boolean isWatched() {
            return true;
        }

        @Override
        public CompletableFuture<?> reportLoss() {
            lost.complete(null);
            return lost;
        }
    }

    private Held take(boolean isShared) {
        Held held = new Held(isShared, new CompletableFuture<>());
        assertThat(holders.add(held, Thread.currentThread())).isTrue();
        return held;
    }

    @Test
    void aLockThatOnlyTheClosingThreadHasUsedIsReportedAndReleased() {
        Held held = take(false);

        assertThat(holders.stop(Duration.ZERO)).isTrue();
        assertThat(held.isLost()).isTrue();
        assertThat(holders.add(held, null)).isFalse();
    }

    @Test
    void aLockThatAnotherThreadStillUsesIsNotReleased() {
        take(true);

        assertThat(holders.stop(Duration.ZERO)).isFalse();
    }
}
