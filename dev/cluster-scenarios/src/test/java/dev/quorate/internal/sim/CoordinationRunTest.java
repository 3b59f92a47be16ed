package dev.quorate.internal.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.sim.world.SimTrace;
import dev.quorate.internal.sim.world.Variant;
import dev.quorate.internal.types.ClusterVersion;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("full")
class CoordinationRunTest {
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void coordinationKeepsItsInvariants(long seed) {
        Simulation run =
                Scenario.COORDINATION.play(new SeedDraw(seed, Variant.AS_DRAWN, new SimTrace()));

        assertThat(run.newestView().version()).isEqualTo(ClusterVersion.LATEST);
        assertThat(run.newestView().catalogEntriesApplied()).isPositive();
    }
}
