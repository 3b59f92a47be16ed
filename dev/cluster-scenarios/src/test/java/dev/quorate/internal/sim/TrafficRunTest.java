package dev.quorate.internal.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import dev.quorate.internal.sim.TrafficRun.Count;
import dev.quorate.internal.sim.TrafficRun.Counts;
import dev.quorate.internal.sim.TrafficRun.Setup;
import dev.quorate.internal.sim.cluster.TrafficMeter.Scope;
import dev.quorate.internal.wire.FrameType;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Which traffic of a node stays the same when the cluster doubles.
class TrafficRunTest {
    private static final int WRITES = 20;
    private static final int SECONDS = 3;

    // from ten nodes on, each asks the maximum number of peers for their clocks
    private static final Counts SMALL = play(10);
    private static final Counts LARGE = play(20);

    @Test
    void replicationPerWriteDoesNotGrowWithTheNodes() {
        assertThat(LARGE.loaded().writes()).isCloseTo(20L * WRITES * SECONDS, withinPercentage(2));
        assertThat(perWrite(LARGE.loaded()))
                .as("at least an append and its acknowledgement for each follower")
                .isGreaterThanOrEqualTo(4)
                .isCloseTo(perWrite(SMALL.loaded()), withinPercentage(10));
    }

    @Test
    void anIdleNodeWatchesABoundedNumberOfPeers() {
        for (FrameType type :
                List.of(FrameType.CLOCK_REQUEST, FrameType.SUPPORT, FrameType.GOSSIP)) {
            assertThat(perNode(LARGE.idle(), type))
                    .as("%s", type)
                    .isPositive()
                    .isLessThan(1.25 * perNode(SMALL.idle(), type));
        }
    }

    private static Counts play(int nodes) {
        return new TrafficRun(new Setup(nodes, 2, WRITES, SECONDS, 1)).play();
    }

    private static double perWrite(Count count) {
        return (double) count.sent().frames(kind -> kind.scope() == Scope.DATA) / count.writes();
    }

    private static double perNode(Count count, FrameType type) {
        return (double) count.sent().frames(kind -> kind.type() == type) / count.setup().nodes();
    }
}
