package dev.quorate.internal.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.raft.RaftConfig.Limits;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A state machine that stops does not stop the other groups of its node (rule R9).
///
/// Rule R9: one faulty group must not stop the node.
class StoppedStateMachineTest {
    private static final GroupId G1 = new GroupId(1);
    private static final Duration SECOND = Duration.ofSeconds(1);

    @ParameterizedTest
    @CsvSource({"1, 100", "2, 3", "3, 3"})
    void aStoppedReplicaTransfersLeadershipAndIsRestoredByASnapshot(long seed, int groups) {
        // given groups with short logs, some of them under load
        SimConfig config = config(groups);
        Simulation sim =
                new Simulation("stopped-group", seed, config).startAll().startClients().run(SECOND);
        NodeId stopped = sim.leader(G1).orElseThrow();
        long snapshots = sim.snapshotsInstalled();

        // when the state machine of one group stops on the leader's node
        sim.node(stopped).lanes().poison(G1);
        sim.runUntil(
                "another leader",
                () -> sim.leader(G1).filter(leader -> !leader.equals(stopped)).isPresent(),
                SECOND.multipliedBy(20));

        // then the other groups make progress, and so does this one with another leader
        for (int group = 1; group <= Math.min(groups, config.load().keys()); group++) {
            GroupId one = new GroupId(group);
            long goal = sim.committed(one) + 20;
            sim.runUntil(
                    one + " to make progress",
                    () -> sim.committed(one) >= goal,
                    SECOND.multipliedBy(20));
        }

        // and the stopped replica accepts no more entries until a snapshot restores it
        sim.runUntil(
                "a snapshot to restore it",
                () -> sim.snapshotsInstalled() > snapshots,
                SECOND.multipliedBy(180));
        assertThat(sim.leader(G1)).isPresent();
        sim.settle();
    }

    private static SimConfig config(int groups) {
        return SimConfig.ordinary(3, groups)
                .withClients(12, Duration.ofMillis(20))
                .withRaftLimits(Limits.DEFAULT.withLog(20, 20));
    }
}
