package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.client.QuorateClient;
import dev.quorate.lock.FencedLock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// A lock for which the soak's clients compete. It must never have two holders, and its tokens must
/// rise.
final class SoakLock {
    final AtomicInteger grants = new AtomicInteger();
    private final SoakCalls calls;
    private @Nullable FencedLock last;

    SoakLock(SoakCalls calls) {
        this.calls = calls;
    }

    /// Does the work under the lock, unless that stays taken.
    void tryWith(QuorateClient client, Runnable work) throws InterruptedException {
        Optional<? extends FencedLock> taken;
        try {
            taken = client.tryLock("audit", Duration.ofSeconds(5));
        } catch (RuntimeException failure) {
            calls.tolerate(failure);
            return;
        }
        if (taken.isPresent()) {
            try (FencedLock lock = taken.get()) {
                granted(lock);
                work.run();
            }
        }
    }

    private synchronized void granted(FencedLock lock) {
        if (!lock.isHeld()) {
            return;
        }
        if (last != null) {
            assertThat(last.isHeld())
                    .as("tokens %d and %d are both held", last.token(), lock.token())
                    .isFalse();
            assertThat(lock.token()).isGreaterThan(last.token());
        }
        last = lock;
        grants.incrementAndGet();
    }
}
