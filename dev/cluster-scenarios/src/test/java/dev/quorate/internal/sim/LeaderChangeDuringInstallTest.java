package dev.quorate.internal.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.raft.RaftConfig.Limits;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The leader crashes while a follower installs its snapshot. The follower completes the
/// installation and gets the remaining entries from the next leader's log, not from a second
/// snapshot.
class LeaderChangeDuringInstallTest {
    private static final GroupId G1 = new GroupId(1);
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final List<NodeId> NODES = List.of(new NodeId(1), new NodeId(2), new NodeId(3));

    @ParameterizedTest
    // in the last two the follower returns just after the leader has given it up
    @ValueSource(longs = {1, 2, 3, 4, 226, 319})
    void oneSnapshotIsEnough(long seed) {
        // given a follower that needs a snapshot
        SimConfig config =
                SimConfig.ordinary(3, 1)
                        .withClients(6, Duration.ofMillis(5))
                        .withRaftLimits(Limits.DEFAULT.withLog(10, 10));
        Simulation sim =
                new Simulation("leader-change-during-install", seed, config)
                        .startAll()
                        .startClients()
                        .run(SECOND);
        NodeId leader = sim.leader(G1).orElseThrow();
        NodeId behind = NODES.stream().filter(id -> !id.equals(leader)).findFirst().orElseThrow();
        sim.partition(behind);
        long goal = sim.committed(G1) + 60;
        sim.runUntil("progress", () -> sim.committed(G1) >= goal, SECOND.multipliedBy(20));
        sim.stopClients().run(SECOND);

        // when the leader crashes after the follower has fetched it, during an installation on a
        // slow disk
        Duration force = Duration.ofMillis(700);
        sim.heal().storm(Faults.NONE.withForces(force, force), Duration.ZERO);
        sim.runUntil("a fetch", () -> sim.fetched(behind, G1) > 0, SECOND.multipliedBy(20));
        sim.run(Duration.ofMillis(350)).crash(leader);
        sim.runUntil("the next leader", () -> sim.isLed(G1), SECOND.multipliedBy(30));
        sim.run(SECOND.multipliedBy(5)).settle();

        // then
        assertThat(sim.fetched(behind, G1)).isEqualTo(1);
    }
}
