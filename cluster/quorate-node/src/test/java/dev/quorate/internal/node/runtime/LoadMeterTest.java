package dev.quorate.internal.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.placement.NodeLoad;
import dev.quorate.node.NodeDurations;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// A node's load, as it is reported every few seconds.
class LoadMeterTest {
    private static final long SECOND = 1_000_000_000;
    private static final GroupId G1 = new GroupId(1);
    private static final GroupId G2 = new GroupId(2);

    private final List<GroupId> owners = Collections.nCopies(VShardId.COUNT, G1);
    private final LoadMeter meter = new LoadMeter(0);

    private NodeLoad due(long nowNanos, Map<GroupId, Long> worked, long forces) {
        return meter.due(
                nowNanos,
                owners,
                worked,
                new NodeDurations.Histogram(List.of(forces), forces * 2_000_000));
    }

    @Test
    void countsTheBytesOfSmallRequests() {
        for (int i = 0; i < 1_000; i++) {
            meter.answered(new VShardId(7), true, 60, 400_000);
        }

        assertThat(due(10 * SECOND, Map.of(), 0).vshards())
                .containsExactly(new NodeLoad.VShard(new VShardId(7), 100, 0, 6_000));
    }

    @Test
    void countsPerSecondAndStartsAgainAfterEachReport() {
        for (int i = 0; i < 100; i++) {
            meter.answered(new VShardId(7), i % 2 == 0, 2048, i < 90 ? 400_000 : 9_000_000);
        }

        assertThat(due(4 * SECOND, Map.of(), 0)).isNull();
        NodeLoad load = due(10 * SECOND, Map.of(G2, SECOND), 3);

        assertThat(load.vshards())
                .containsExactly(new NodeLoad.VShard(new VShardId(7), 5, 5, 20 << 10));
        assertThat(load.groups())
                .containsExactly(
                        new NodeLoad.Group(G1, 0, 10_000), new NodeLoad.Group(G2, 100_000, 0));
        assertThat(load.forceMicros()).isEqualTo(2_000);

        NodeLoad idle = due(20 * SECOND, Map.of(G2, SECOND), 3);
        assertThat(idle.vshards()).isEmpty();
        assertThat(idle.groups()).containsExactly(new NodeLoad.Group(G2, 0, 0));
    }

    @Test
    void sizesAreMeasuredOnceAMinuteAndForANewLeaderOfGroupZero() {
        LoadMeter sized = new LoadMeter(0);
        assertThat(IntStream.range(0, 14).filter(_ -> sized.areSizesDue(1))).containsExactly(0, 12);

        assertThat(sized.areSizesDue(2)).isTrue();
        assertThat(sized.areSizesDue(2)).isFalse();
    }
}
