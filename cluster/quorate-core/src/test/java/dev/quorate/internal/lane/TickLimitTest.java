package dev.quorate.internal.lane;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.boundary.UserCode;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class TickLimitTest {
    private final List<String> log = new ArrayList<>();
    private final TickLimit limit = new TickLimit(UserCode.of((event, _) -> log.add(event)));

    @Test
    void aTimerThatStaysGetsOneTickASecondUntilItAdvances() {
        for (int tick = 1; tick < TickLimit.STALLS_MAX; tick++) {
            limit.ticked(100);
            assertThat(limit.dueMicros(5)).isEqualTo(5);
        }
        limit.ticked(200);
        limit.ticked(300);
        assertThat(limit.dueMicros(5)).isEqualTo(1_000_300);
        assertThat(limit.dueMicros(6)).isEqualTo(6);
        assertThat(log).hasSize(1);
    }
}
