package dev.quorate.internal.sim.scenario;

import static dev.quorate.internal.sim.scenario.ScenarioSetup.G1;
import static dev.quorate.internal.sim.scenario.ScenarioSetup.SECOND;
import static dev.quorate.internal.sim.scenario.ScenarioSetup.busy;
import static dev.quorate.internal.sim.scenario.ScenarioSetup.founded;
import static dev.quorate.internal.sim.scenario.ScenarioSetup.leader;
import static dev.quorate.internal.sim.scenario.ScenarioSetup.others;
import static dev.quorate.internal.sim.scenario.ScenarioSetup.progress;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.sim.FaultKind;
import dev.quorate.internal.sim.Faults;
import dev.quorate.internal.sim.Simulation;
import dev.quorate.types.NodeId;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Rules R6 and R7: a replica that was removed or has lost data never acts again.
@Tag("full")
class IdentityScenarioTest {
    private static final NodeId N1 = new NodeId(1);
    private static final NodeId N2 = new NodeId(2);
    private static final NodeId N3 = new NodeId(3);
    private static final NodeId N4 = new NodeId(4);

    /// R6. Two checks run at every step: a replica votes once per term, also across restarts, and a
    /// removed replica does not act.
    ///
    /// Rule R6: a replica that is removed and added again, or recreated empty by a late message,
    /// would vote twice in a term.
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void aReplicaRemovedAndReaddedVotesOncePerTerm(long seed) {
        Simulation sim = founded(seed, ScenarioSetup.config(5).withReplicas(3)).startClients();
        // given late and repeated messages, and elections
        Faults late =
                Faults.NONE
                        .with(FaultKind.LATE, 0.1)
                        .with(FaultKind.REPEAT, 0.1)
                        .with(FaultKind.CRASH, 0.1);
        long before = sim.replicasEver(G1);
        for (int round = 0; round < 3; round++) {
            // when the group's replica on n3 is removed and added again
            sim.heal().place(G1, N1, N2, N3).run(SECOND.multipliedBy(2));
            sim.place(G1, N1, N2, N4).run(SECOND.multipliedBy(2));
            sim.storm(late, SECOND.multipliedBy(2));
        }
        sim.settle();
        // then it has a new id each time
        assertThat(sim.replicasEver(G1)).isGreaterThanOrEqualTo(before + 4);
    }

    /// R7.
    ///
    /// Rule R7: the earlier acknowledgements of a replica that lost data no longer hold.
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void aVoterThatLostItsNewestWritesNeverVotesAgain(long seed) {
        Simulation sim = busy(seed, 3).run(SECOND).stopClients().run(SECOND);
        NodeId damaged = others(3, leader(sim)).getFirst();
        sim.loseNewestFile(damaged).restart(damaged).startClients();

        // when the leader crashes too: the two other replicas could elect a leader without its
        // entries
        NodeId old = leader(sim);
        long committed = sim.committed(G1);
        sim.crash(old).run(SECOND.multipliedBy(10));

        // then there is no leader until it is back
        assertThat(sim.committed(G1)).isEqualTo(committed);
        sim.restart(old);
        progress(sim, 10);
        sim.settle();
    }

    /// R7, R25. A node that starts with an old copy of its directory has lost votes and
    /// acknowledgements and cannot detect it. The other nodes can.
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void aNodeWithARestoredDirectoryIsRejected(long seed) {
        Simulation sim = busy(seed, 3).run(SECOND);
        NodeId leader = leader(sim);
        NodeId old = seed % 2 == 0 ? leader : others(3, leader).getFirst();

        sim.rollBack(old, SECOND.multipliedBy(5)).run(SECOND.multipliedBy(12));

        assertThat(sim.isRetired(old)).isTrue();
        progress(sim, 30);
        sim.settle();
        assertThat(sim.canServe(G1)).isTrue();
    }

    /// R7. Two of three replicas have lost their data, so the group must not serve.
    @Test
    void aGroupThatLostItsMajorityDoesNotServe() {
        Simulation sim = busy(7, 3).run(SECOND).stopClients().run(SECOND);
        long committed = sim.committed(G1);
        List<NodeId> wiped = List.of(N1, N2);
        wiped.forEach(damaged -> sim.wipe(damaged).restart(damaged));
        assertThat(sim.canServe(G1)).isFalse();

        sim.startClients().run(SECOND.multipliedBy(20));

        assertThat(sim.committed(G1)).isEqualTo(committed);
        sim.settle();
    }
}
