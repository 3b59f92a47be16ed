package dev.quorate.internal.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Processes that pause in the middle of a turn, as during a stop-the-world collection, and
/// continue with the inputs that arrived meanwhile.
class PauseInTurnTest {
    private static final GroupId G1 = new GroupId(1);

    /// A follower's promise must count from the arrival of the message that asks for it. If it
    /// counted from an earlier time, it would end while the leader still relies on it (rule R11).
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void aPromiseGivenAfterAPauseLastsItsFullTime(long seed) {
        SimConfig config = SimConfig.ordinary(3, 1).withClients(6, Duration.ofMillis(5));
        Simulation sim = new Simulation("pause", seed, config).startAll().startClients();
        for (int round = 0; round < 10; round++) {
            sim.runUntil("a leader", () -> sim.isLed(G1), Duration.ofSeconds(20));
            NodeId leader = sim.leader(G1).orElseThrow();
            List<NodeId> others =
                    new ArrayList<>(List.of(new NodeId(1), new NodeId(2), new NodeId(3)));
            others.remove(leader);

            // given a follower that campaigns because it receives nothing from the leader
            sim.cut(leader, others.getLast()).cut(others.getLast(), leader);
            sim.run(Duration.ofMillis(200));
            // when the other follower pauses in a turn, gives its promise, and is then cut off too
            sim.node(others.getFirst()).faults().pauseInTurn(380_000_000L);
            sim.run(Duration.ofMillis(390));
            sim.partition(leader);

            // then two nodes never hold a lease at the same time, which is checked after every step
            sim.run(Duration.ofSeconds(1)).heal().run(Duration.ofSeconds(1));
        }
        assertThat(sim.settle().answered()).isPositive();
    }
}
