package dev.quorate.internal.sim.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Outcome.Code;
import dev.quorate.internal.sim.ClientProfile;
import dev.quorate.internal.sim.Simulation;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.types.NodeId;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A cluster with two builds, of which only the newer one supports all commands.
///
/// Checks rule R24.
class UpgradeScenarioTest {
    private static final int OLD = ClusterVersion.OLDEST_SERVED;
    private static final int NEW = ClusterVersion.LATEST;

    /// Clients of upgraded nodes send the new command at once. It is rejected until all nodes
    /// support it, so that no replica receives a command that it cannot apply.
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void nodesAreUpgradedOneByOneAndOneIsDowngradedForAWhile(long seed) {
        Simulation sim =
                new Simulation("scenario", seed, ScenarioSetup.config(3), OLD)
                        .startAll()
                        .startClients()
                        .useProfile(ClientProfile.ORDINARY);
        Duration pause = Duration.ofSeconds(2);
        sim.install(new NodeId(1), NEW).run(pause).install(new NodeId(2), NEW).run(pause);
        long refused = sim.refused(Code.UNSUPPORTED);
        assertThat(refused).isPositive();

        sim.install(new NodeId(1), OLD).run(pause);
        sim.install(new NodeId(3), NEW).run(pause).install(new NodeId(1), NEW).run(pause);

        // all nodes support the new version now
        long before = sim.refused(Code.UNSUPPORTED);
        sim.run(pause);
        assertThat(sim.refused(Code.UNSUPPORTED)).isEqualTo(before);
        sim.settle();
    }
}
