package dev.quorate.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.placement.ClusterLoad;
import dev.quorate.internal.placement.NodeLoad;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Each node's load reaches the leader of group 0, and no other node.
class LoadReportsTest {
    private static final VShardId V = new VShardId(5);

    private final ClusterHarness cluster = new ClusterHarness(3, 1);

    @Test
    void onlyTheLeaderOfGroupZeroKnowsTheLoad() {
        cluster.runUntilLed();
        NodeId leader = cluster.leader(cluster.nodes().getFirst(), GroupId.METADATA);
        report();
        cluster.runMillis(5_000);
        // a node may not have reported yet
        assertThat(load(leader).isKnown()).isFalse();
        cluster.runMillis(2_000);
        report();

        cluster.runUntil("the reports", () -> load(leader).nodes().size() == 3);

        assertThat(load(leader).weights()[V.value()]).isEqualTo(4 * 600);
        assertThat(cluster.nodes()).filteredOn(node -> load(node).isKnown()).containsOnly(leader);
    }

    @Test
    void sizesOfVShardsReachTheLeaderOfGroupZero() {
        cluster.runUntilLed();
        NodeId leader = cluster.leader(cluster.nodes().getFirst(), GroupId.METADATA);
        for (NodeId node : cluster.nodes()) {
            // replicas differ by what they have not compacted
            NodeLoad.Stored size = new NodeLoad.Stored(V, 100 * node.value());
            cluster.deliver(
                    node,
                    new NodeInput.LoadMeasured(
                            new NodeLoad(List.of(), List.of(), 0, List.of(size))));
        }
        cluster.runMillis(7_000);
        report();

        cluster.runUntil("the reports", () -> load(leader).nodes().size() == 3);
        assertThat(load(leader).stored()).isEqualTo(Map.of(V, 300L));
    }

    @Test
    void aGroupIsColdAfterHalfAnHourWithLittleWork() {
        LoadReports reports = new LoadReports();
        for (int second = 0; second <= 3_600; second += 5) {
            // the second group works once, after half an hour
            long micros = second == 1_800 ? 60_000 : 1_000;
            NodeLoad load =
                    new NodeLoad(
                            List.of(),
                            List.of(
                                    new NodeLoad.Group(new GroupId(1), 1_000, 0),
                                    new NodeLoad.Group(new GroupId(2), micros, 0)),
                            0);
            reports.add(new NodeId(1), load, second * 1_000_000_000L);
            Set<GroupId> expected =
                    switch (second / 1_800) {
                        case 0 -> Set.of();
                        case 1 -> Set.of(new GroupId(1));
                        default -> Set.of(new GroupId(1), new GroupId(2));
                    };
            assertThat(reports.current().cold()).as("after %d s", second).isEqualTo(expected);
        }
        reports.clear();
        assertThat(reports.current().cold()).isEmpty();
    }

    @Test
    void aLoadThatBeginsIsNotSteadyUntilAllNodesHaveSeenIt() {
        LoadReports reports = new LoadReports();
        long[] perSecond = {0, 0, 0};
        for (int second = 0; second < 60; second++) {
            // clients come after 20 s, and each node reports every five seconds
            int node = second % 5;
            if (node < 3) {
                perSecond[node] = Math.clamp((second - 20) * 2_000L, 0, 10_000);
                NodeLoad.VShard one = new NodeLoad.VShard(V, perSecond[node], 0, 0);
                NodeLoad load = new NodeLoad(List.of(one), List.of(), 0);
                reports.add(new NodeId(1 + node), load, second * 1_000_000_000L);
            }
            long most = Arrays.stream(perSecond).max().orElse(0);
            long least = Arrays.stream(perSecond).min().orElse(0);
            if (reports.current().isSteady()) {
                assertThat(2 * least).as("after %d s", second).isGreaterThanOrEqualTo(most);
            } else {
                assertThat(second).isNotIn(10, 19, 35, 59);
            }
        }
    }

    private void report() {
        for (NodeId node : cluster.nodes()) {
            NodeLoad.VShard one = new NodeLoad.VShard(V, 100 * node.value(), 0, 0);
            cluster.deliver(
                    node, new NodeInput.LoadMeasured(new NodeLoad(List.of(one), List.of(), 0)));
        }
    }

    private ClusterLoad load(NodeId node) {
        return cluster.core(node).load();
    }
}
