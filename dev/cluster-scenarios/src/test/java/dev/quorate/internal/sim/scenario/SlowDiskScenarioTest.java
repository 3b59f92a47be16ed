package dev.quorate.internal.sim.scenario;

import static dev.quorate.internal.sim.scenario.ScenarioSetup.G1;
import static dev.quorate.internal.sim.scenario.ScenarioSetup.SECOND;
import static dev.quorate.internal.sim.scenario.ScenarioSetup.busy;
import static dev.quorate.internal.sim.scenario.ScenarioSetup.leader;
import static dev.quorate.internal.sim.scenario.ScenarioSetup.progress;

import dev.quorate.internal.sim.Faults;
import dev.quorate.internal.sim.Simulation;
import dev.quorate.types.NodeId;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Disks that are slow on all nodes: elections take longer, but succeed.
///
/// The next leader is expected within one second plus the time of ten writes, which allows for a
/// split vote, and its first commit after three more.
@Tag("full")
class SlowDiskScenarioTest {
    @ParameterizedTest
    @CsvSource({"3, 480", "3, 1000", "3, 2000", "5, 480", "5, 1000", "5, 2000"})
    void aGroupElectsAndServesWhileEveryDiskIsSlow(int nodes, int forceMillis) {
        Duration force = Duration.ofMillis(forceMillis);
        for (int seed = 1; seed <= 2; seed++) {
            // given
            Simulation sim = busy(seed, nodes).run(SECOND);
            sim.storm(Faults.NONE.withForces(force, force), force.multipliedBy(4));

            // when the leader is cut off
            NodeId old = leader(sim);
            sim.partition(old);

            // then another node leads and commits after a few sequential writes
            sim.runUntil(
                    "another leader, perhaps after a split vote",
                    () -> !sim.leader(G1).orElse(old).equals(old),
                    SECOND.plus(force.multipliedBy(10)));
            sim.runUntil("its first commit", () -> sim.isLed(G1), force.multipliedBy(3));
            progress(sim, 20);
            sim.settle();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {480, 1000, 2000})
    void aClusterIsFoundedWhileEveryDiskIsSlow(int forceMillis) {
        Duration force = Duration.ofMillis(forceMillis);
        for (int seed = 1; seed <= 2; seed++) {
            Simulation sim = new Simulation("scenario", seed, ScenarioSetup.config(3));
            sim.storm(Faults.NONE.withForces(force, force), Duration.ZERO);
            for (long id = 1; id <= 3; id++) {
                sim.restart(new NodeId(id));
            }
            sim.runUntil("a leader", () -> sim.isLed(G1), force.multipliedBy(30));
            sim.settle();
        }
    }
}
