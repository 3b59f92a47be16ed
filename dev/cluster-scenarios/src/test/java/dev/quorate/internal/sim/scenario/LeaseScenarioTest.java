package dev.quorate.internal.sim.scenario;

import static dev.quorate.internal.sim.scenario.ScenarioSetup.SECOND;
import static dev.quorate.internal.sim.scenario.ScenarioSetup.busy;
import static dev.quorate.internal.sim.scenario.ScenarioSetup.founded;
import static dev.quorate.internal.sim.scenario.ScenarioSetup.leader;
import static dev.quorate.internal.sim.scenario.ScenarioSetup.nextLeader;
import static dev.quorate.internal.sim.scenario.ScenarioSetup.others;
import static dev.quorate.internal.sim.scenario.ScenarioSetup.progress;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Outcome.Served;
import dev.quorate.internal.sim.ClientProfile;
import dev.quorate.internal.sim.Simulation;
import dev.quorate.internal.sim.Violation.SafetyViolation;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Rule R11: a lease never lasts longer than the promises of the followers behind it.
///
/// Rule R11: a deposed leader must not serve reads.
@Tag("full")
class LeaseScenarioTest {
    private static final ClientProfile LEASES = ClientProfile.ORDINARY.withReads(0.7, 1);
    private static final long BOUND_PPM = 50_000;
    private static final long WILD_PPM = 2_000_000;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void aPartitionedOldLeaderNeverServesAStaleLeaseRead(long seed) {
        Simulation sim = partitionLeaders(seed, LEASES, -BOUND_PPM, BOUND_PPM);
        assertThat(sim.served(Served.LEASE)).isGreaterThan(50);
    }

    /// The control experiment: with clocks beyond the bound the same scenario shows stale reads. So
    /// the test above does read from old leaders at the right times.
    @Test
    void leaseReadsAreStaleBeyondTheDriftBound() {
        int stale = 0;
        for (long seed = 1; seed <= 6; seed++) {
            try {
                partitionLeaders(seed, LEASES, 0, WILD_PPM);
            } catch (SafetyViolation violation) {
                assertThat(violation).hasMessageContaining("not linearizable");
                stale++;
            }
        }
        assertThat(stale).as("seeds that showed a stale read").isPositive();
    }

    /// Linearizable reads do not depend on clocks: the same runs in which leases fail.
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void linearizableReadsDoNotDependOnClocks(long seed) {
        Simulation sim =
                partitionLeaders(seed, ClientProfile.ORDINARY.withReads(0.7, 0), 0, WILD_PPM);
        assertThat(sim.served(Served.LINEARIZABLE)).isGreaterThan(50);
        assertThat(sim.served(Served.LEASE)).isZero();
    }

    /// Cuts off the leader several times, with the given clock speeds. [Simulation#settle] checks
    /// the histories.
    private static Simulation partitionLeaders(
            long seed, ClientProfile profile, long oldPpm, long othersPpm) {
        Simulation sim =
                founded(seed, ScenarioSetup.config(3).withClients(12, Duration.ofMillis(5)))
                        .useProfile(profile)
                        .startClients()
                        .run(SECOND);
        for (int round = 0; round < 4; round++) {
            NodeId old = leader(sim);
            sim.drift(old, oldPpm);
            others(3, old).forEach(other -> sim.drift(other, othersPpm));
            sim.run(SECOND);
            NodeId still = leader(sim);
            sim.partition(still);
            nextLeader(sim, still);
            sim.run(SECOND).heal();
            progress(sim, 5);
        }
        return sim.settle();
    }

    @ParameterizedTest
    @ValueSource(longs = {11, 12, 13})
    void aRestartedVoterDoesNotBreakALeaseItConfirmed(long seed) {
        Simulation sim = busy(seed, 3).useProfile(LEASES).run(SECOND);
        for (int round = 0; round < 4; round++) {
            // when the leader is cut off and the others restart within the time of their promises
            NodeId old = leader(sim);
            sim.partition(old);
            List<NodeId> others = others(3, old);
            others.forEach(sim::crash);
            sim.run(Duration.ofMillis(1));
            others.forEach(sim::restart);

            // then they elect a leader, but only after the old leader's lease has ended
            nextLeader(sim, old);
            progress(sim, 5);
            sim.heal();
        }
        // [Simulation#settle] checks the histories
        sim.settle();
        assertThat(sim.served(Served.LEASE)).isGreaterThan(50);
    }

    @ParameterizedTest
    @ValueSource(longs = {21, 22, 23})
    void aLeaderDoesNotUseItsLeaseAfterASuspension(long seed) {
        Simulation sim = busy(seed, 3).useProfile(LEASES).run(SECOND);
        for (int round = 0; round < 4; round++) {
            NodeId old = leader(sim);
            sim.suspend(old, SECOND.multipliedBy(3));
            nextLeader(sim, old);
            progress(sim, 5);
            sim.run(SECOND.multipliedBy(3));
        }
        sim.settle();
        assertThat(sim.served(Served.LEASE)).isGreaterThan(50);
    }

    @ParameterizedTest
    @ValueSource(longs = {31, 32, 33})
    void aLeaderDoesNotUseItsLeaseAfterATransfer(long seed) {
        Simulation sim = busy(seed, 3).useProfile(LEASES).run(SECOND);
        for (int round = 0; round < 10; round++) {
            NodeId old = leader(sim);
            sim.transfer(ScenarioSetup.G1, others(3, old).get(round % 2));
            sim.run(Duration.ofMillis(300));
        }
        sim.settle();
        assertThat(sim.served(Served.LEASE)).isGreaterThan(50);
    }
}
