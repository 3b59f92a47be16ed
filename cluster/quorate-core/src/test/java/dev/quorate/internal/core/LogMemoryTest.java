package dev.quorate.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.internal.raft.RaftConfig;
import dev.quorate.internal.raft.RaftEffect.RoleName;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import org.junit.jupiter.api.Test;

/// Memory that the logs of all groups on a node may use together.
class LogMemoryTest {
    private static final GroupId BUSY = new GroupId(1);
    private static final int GROUPS = 8;
    private static final int WRITE_BYTES = 1_000;

    @Test
    void oneBusyGroupMayUseTheWholeLimit() {
        ClusterHarness cluster = clusterWithLogMemory(10 * WRITE_BYTES);
        NodeId leader = cluster.nodeWithRole(BUSY, RoleName.LEADER);

        write(cluster, leader, BUSY, 8);

        assertThat(cluster.node(leader).core.logMemoryBytes()).isGreaterThan(8 * WRITE_BYTES);
    }

    @Test
    void theLimitAppliesToAllGroupsTogether() {
        ClusterHarness cluster = clusterWithLogMemory(10 * WRITE_BYTES);

        for (int group = 1; group <= GROUPS; group++) {
            GroupId id = new GroupId(group);
            write(cluster, cluster.nodeWithRole(id, RoleName.LEADER), id, 8);
        }

        cluster.runMillis(200);
        for (NodeId node : cluster.nodes()) {
            assertThat(cluster.node(node).core.logMemoryBytes()).isLessThan(10 * WRITE_BYTES);
        }
        NodeId leader = cluster.nodeWithRole(BUSY, RoleName.LEADER);
        assertThat(cluster.applied(leader, BUSY)).hasSize(8);
    }

    private static ClusterHarness clusterWithLogMemory(long bytes) {
        NodeConfig.NodeLimits some = NodeConfig.NodeLimits.DEFAULT;
        ClusterHarness cluster =
                new ClusterHarness(
                        3,
                        GROUPS,
                        new NodeConfig.NodeLimits(
                                some.journalCredits(),
                                some.applyCredits(),
                                bytes,
                                some.requestsMax(),
                                some.requestBytesMax(),
                                some.leaderWaitNanos(),
                                some.rememberedMax()),
                        new RaftConfig.Limits(
                                256 << 10,
                                64,
                                4 << 20,
                                16 << 20,
                                /* cacheBytes= */ 16 << 20,
                                1 << 20,
                                4,
                                4096,
                                100_000));
        cluster.runUntilLed();
        return cluster;
    }

    private static void write(ClusterHarness cluster, NodeId node, GroupId group, int times) {
        for (int i = 0; i < times; i++) {
            String large = i + "x".repeat(WRITE_BYTES);
            assertThat(cluster.write(node, group, large, Reach.FORWARD))
                    .isInstanceOf(Outcome.Applied.class);
        }
    }
}
