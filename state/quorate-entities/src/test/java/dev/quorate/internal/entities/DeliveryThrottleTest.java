package dev.quorate.internal.entities;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.entities.DeliveryThrottle.Backlog;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeliveryThrottleTest {
    private final DeliveryThrottle throttle = new DeliveryThrottle();
    private long nowMillis;

    /// The rest after some rounds with a steady rate of writes.
    private long restMillis(int writesPerSecond, Backlog backlog, long deliveryMillis) {
        long restMillis = 100;
        for (int round = 0; round < 3; round++) {
            long millis = restMillis + deliveryMillis;
            for (int i = 0; i < writesPerSecond * millis / 1_000; i++) {
                throttle.wrote(7);
            }
            nowMillis += millis;
            restMillis =
                    TimeUnit.NANOSECONDS.toMillis(
                            throttle.after(
                                    7,
                                    TimeUnit.MILLISECONDS.toNanos(nowMillis),
                                    TimeUnit.MILLISECONDS.toNanos(deliveryMillis),
                                    backlog));
        }
        return restMillis;
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "the backlog of an idle sender drains, 0, LARGE, 40, 10",
        "a single client keeps four fifths of the time, 300, SMALL, 10, 40",
        "a distant conversation is hardly delayed, 10, SMALL, 200, 100",
        "many writes with few messages delay none of them, 10000, SMALL, 40, 100",
        "deliveries catch up with a moderate sender, 1500, LARGE, 40, 100",
        "a burst goes first, 10000, LARGE, 40, 640",
        "a burst stops deliveries for at most a second, 10000, LARGE, 200, 1000",
        "a burst that has filled its outbox needs deliveries, 10000, ALMOST_FULL, 40, 10"
    })
    void thePauseFollowsTheWritesAndTheBacklog(
            String what, int writesPerSecond, Backlog backlog, long deliveryMillis, long expected) {
        assertThat(restMillis(writesPerSecond, backlog, deliveryMillis))
                .as(what)
                .isEqualTo(expected);
    }

    @Test
    void theWritesThatGatherInALongRestDoNotProlongABurst() {
        assertThat(restMillis(10_000, Backlog.LARGE, 40)).isEqualTo(640);

        for (int i = 0; i < 1_000; i++) {
            throttle.wrote(7);
        }
        long endNanos = TimeUnit.MILLISECONDS.toNanos(nowMillis + 680);
        assertThat(throttle.after(7, endNanos, 40_000_000, Backlog.LARGE)).isEqualTo(100_000_000);
    }
}
