package dev.quorate.internal.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.types.Moment;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/// Two clocks that are read one after the other.
class NodeClockTest {
    private static final long PAUSE_NANOS = Duration.ofSeconds(3).toNanos();

    @Test
    void aPauseBetweenTheTwoReadingsIsNoJumpOfTheWallClock() {
        // given a thread that stands still twice after it has read the first clock
        AtomicLong nanos = new AtomicLong(1_000);
        AtomicInteger readings = new AtomicInteger();
        NodeClock clock =
                new NodeClock(
                        nanos::get,
                        () -> {
                            if (readings.incrementAndGet() <= 2) {
                                nanos.addAndGet(PAUSE_NANOS);
                            }
                            return Instant.EPOCH.plusNanos(nanos.get());
                        });

        Moment now = clock.now();

        assertThat(now.nanos()).isEqualTo(1_000 + 2 * PAUSE_NANOS);
        assertThat(now.wallMicros()).isEqualTo(now.nanos() / 1_000);
    }
}
