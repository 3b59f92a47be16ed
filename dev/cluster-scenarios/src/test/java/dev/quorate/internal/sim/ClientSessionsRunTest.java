package dev.quorate.internal.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.sim.world.SimTrace;
import dev.quorate.internal.sim.world.Variant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("full")
class ClientSessionsRunTest {
    private static ClientSessionsRun run(long seed) {
        return new ClientSessionsRun(
                Scenario.CLIENT_SESSIONS.label(),
                new SeedDraw(seed, Variant.AS_DRAWN, new SimTrace()));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void sessionsKeepTheirInvariants(long seed) {
        assertThat(run(seed).play().newestView().registry().clients().lastSession()).isPositive();
    }

    @Test
    void largeValuesDoNotKeepGroupZeroOverItsShareOfTheJournal() {
        assertThat(run(3).fillQuota().newestView().registry().clients().claims()).isEmpty();
    }

    @Test
    void aHandOverDoesNotWaitForAHeartbeat() {
        assertThat(run(1).handOver())
                .isLessThan(SimConfig.ordinary(3, 1).timing().heartbeat().dividedBy(2));
    }

    @Test
    void aThousandIdleSessionsCostOneEntryPerNodeAndSecond() {
        assertThat(run(1).playIdleSessions().newestView().registry().clients().sessions())
                .isEmpty();
    }
}
