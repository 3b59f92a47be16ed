package dev.quorate.internal.sim.scenario;

import static dev.quorate.internal.sim.scenario.ScenarioSetup.G1;
import static dev.quorate.internal.sim.scenario.ScenarioSetup.SECOND;
import static dev.quorate.internal.sim.scenario.ScenarioSetup.busy;
import static dev.quorate.internal.sim.scenario.ScenarioSetup.founded;
import static dev.quorate.internal.sim.scenario.ScenarioSetup.leader;
import static dev.quorate.internal.sim.scenario.ScenarioSetup.others;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Outcome.Served;
import dev.quorate.internal.sim.ClientProfile;
import dev.quorate.internal.sim.FaultKind;
import dev.quorate.internal.sim.Faults;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.SimConfig;
import dev.quorate.internal.sim.Simulation;
import dev.quorate.types.NodeId;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What clients can rely on (rules R10, R20): no write is lost or applied twice, and the cluster
/// makes progress.
@Tag("full")
class ClientScenarioTest {
    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void transferUnderLoadLosesAndDuplicatesNothing(long seed) {
        Simulation sim =
                busy(seed, 3).useProfile(ClientProfile.ORDINARY.withListsOnly(0)).run(SECOND);
        int moved = 0;
        for (int round = 0; round < 20; round++) {
            NodeId old = leader(sim);
            sim.transfer(G1, others(3, old).get(round % 2)).run(Duration.ofMillis(200));
            moved += leader(sim).equals(old) ? 0 : 1;
        }
        // reads every list and compares it with the acknowledged appends
        sim.settle();
        assertThat(moved).as("transfers that took place").isGreaterThan(10);
    }

    /// R20.
    ///
    /// Rule R20: without the kept result, a retry would apply the write again.
    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void retriesOverLeaderChangeSnapshotAndRestartApplyOnce(long seed) {
        ClientProfile retrying = ClientProfile.ORDINARY.withListsOnly(1).withReads(0.1, 0);
        Simulation sim =
                founded(seed, ScenarioSetup.withShortLogs(3)).useProfile(retrying).startClients();
        for (int round = 0; round < 6; round++) {
            // given a replica that was restored from a snapshot and then leads
            NodeId behind = others(3, leader(sim)).get(round % 2);
            sim.partition(behind).run(SECOND.multipliedBy(2)).heal().run(SECOND);
            sim.transfer(G1, behind).run(Duration.ofMillis(200));
            // and leaders that crash with unsent answers
            NodeId old = leader(sim);
            sim.crash(old).run(SECOND).restart(old);
        }
        sim.storm(Faults.NONE.with(FaultKind.CRASH, 0.5), SECOND.multipliedBy(5));
        sim.settle();
        assertThat(sim.served(Served.REPEATED)).as("retries").isPositive();
        assertThat(sim.snapshotsInstalled()).isPositive();
    }

    /// R10. With room for one element in every queue, full queues must not wait for each other.
    ///
    /// Rule R10: without reserved room for results, full queues would wait for each other.
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void aLoadedClusterMakesProgressWithEveryLimitAtOne(long seed) {
        SimConfig tiny = SimConfig.tiny(new Prng(seed)).withClients(20, Duration.ofMillis(1));
        Simulation sim = founded(seed, tiny).startClients().run(SECOND.multipliedBy(3));
        long answered = sim.answered();
        sim.run(SECOND.multipliedBy(10));
        assertThat(sim.answered()).isGreaterThan(answered + 20);
        sim.settle();
    }
}
