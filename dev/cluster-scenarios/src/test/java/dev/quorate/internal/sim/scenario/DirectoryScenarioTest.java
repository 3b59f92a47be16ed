package dev.quorate.internal.sim.scenario;

import static dev.quorate.internal.sim.scenario.ScenarioSetup.G1;
import static dev.quorate.internal.sim.scenario.ScenarioSetup.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.sim.SimConfig;
import dev.quorate.internal.sim.Simulation;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Rules R17 and R24: group 0 is the directory of all groups, equal on all nodes, and an outdated
/// copy changes nothing.
class DirectoryScenarioTest {
    private static final NodeId N1 = new NodeId(1);
    private static final NodeId N2 = new NodeId(2);
    private static final NodeId N3 = new NodeId(3);
    private static final NodeId N4 = new NodeId(4);

    /// R17. A node receives nothing from group 0 while a group moves, and then leads that group.
    ///
    /// Rule R17: a write may be appended behind the end of a move.
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void aLeaderWithAnOldDirectoryChangesNothing(long seed) {
        // given a group that has moved from n3 to n4, which n2 does not know
        Simulation sim = ScenarioSetup.quiet(seed, SimConfig.ordinary(4, 1)).place(G1, N1, N2, N3);
        sim.transfer(G1, N1).run(SECOND.multipliedBy(2));
        sim.dropMessages(GroupId.METADATA, N2).place(G1, N1, N4, N2).run(SECOND.multipliedBy(2));

        // when n2 leads the group
        sim.transfer(G1, N2);
        sim.runUntil(
                "n2 to lead",
                () -> sim.isLed(G1) && sim.leader(G1).orElseThrow().equals(N2),
                SECOND.multipliedBy(10));
        long committed = sim.committed(G1);
        sim.run(SECOND.multipliedBy(3).dividedBy(2)); // it would hand over after two

        // then it does not add the replicas again that its outdated directory still contains
        assertThat(sim.committed(G1)).isEqualTo(committed);
        sim.heal().settle();
    }

    /// R24. Placements, reports and rejected entries, with crashes in between. The states are
    /// compared at the end.
    ///
    /// Rule R24: a check before the proposal would race with other proposals.
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void theDirectoryIsEqualOnAllNodes(long seed) {
        Simulation sim =
                ScenarioSetup.founded(seed, SimConfig.ordinary(4, 3))
                        .moveReplicas(SECOND.dividedBy(2))
                        .startClients();
        for (NodeId node : List.of(N1, N2, N3, N4)) {
            sim.run(SECOND).crash(node).run(SECOND).restart(node);
        }
        sim.settle();
    }
}
