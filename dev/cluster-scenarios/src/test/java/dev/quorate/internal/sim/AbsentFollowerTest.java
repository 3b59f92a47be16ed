package dev.quorate.internal.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.raft.RaftConfig.Limits;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A follower that is down costs the group nothing but its vote, and catches up with one snapshot.
@Tag("full")
class AbsentFollowerTest {
    private static final GroupId G1 = new GroupId(1);
    private static final Duration SECOND = Duration.ofSeconds(1);

    @ParameterizedTest
    @ValueSource(longs = {1})
    void snapshotsAreTakenOnlyForReachableFollowers(long seed) {
        // given a group under load with short logs, and a follower that crashes
        Simulation sim =
                new Simulation("absent", seed, config()).startAll().startClients().run(SECOND);
        NodeId leader = sim.leader(G1).orElseThrow();
        NodeId away = new NodeId(leader.value() % 3 + 1);
        sim.crash(away);

        // when the log grows far beyond its end
        sim.run(SECOND.multipliedBy(6));
        long before = taken(sim);
        long committed = sim.committed(G1);
        sim.run(SECOND.multipliedBy(2));
        assertThat(sim.committed(G1)).isGreaterThan(committed + 50);

        // then no snapshot is taken until it is back
        assertThat(taken(sim)).isEqualTo(before);
        sim.restart(away);

        // and a single one is enough, although the log has grown further when it is installed
        sim.run(SECOND.multipliedBy(4));
        assertThat(taken(sim)).isEqualTo(before + 1);
        assertThat(sim.snapshotsInstalled()).isPositive();
        sim.settle();
    }

    private static long taken(Simulation sim) {
        return LongStream.rangeClosed(1, 3)
                .map(id -> sim.node(new NodeId(id)).storage.snapshots.taken())
                .sum();
    }

    private static SimConfig config() {
        Limits some = Limits.DEFAULT;
        return SimConfig.ordinary(3, 1)
                .withClients(4, Duration.ofMillis(10))
                .withRaftLimits(
                        new Limits(
                                some.messageBytes(),
                                some.inflightMessages(),
                                some.inflightBytes(),
                                some.uncommittedBytes(),
                                some.cacheBytes(),
                                some.applyBytes(),
                                some.persistsInFlight(),
                                20,
                                20));
    }
}
