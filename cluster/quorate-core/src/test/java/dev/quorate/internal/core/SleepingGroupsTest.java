package dev.quorate.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.internal.raft.RaftEffect.RoleName;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Checks rule R13.
class SleepingGroupsTest {
    private static final int GROUPS = 5;
    private static final GroupId G1 = new GroupId(1);
    private static final int IDLE_MILLIS = 8_000;

    private final ClusterHarness cluster = new ClusterHarness(3, GROUPS);

    @BeforeEach
    void start() {
        cluster.runUntilLed();
        cluster.write(cluster.nodes().getFirst(), G1, "a", Reach.FORWARD);
    }

    /// Number of replicas on a node whose group sleeps.
    private long asleep(NodeId node) {
        return cluster.core(node).groups().stream().filter(GroupStatus::asleep).count();
    }

    @Test
    void idleGroupsSleepButGroupZeroDoesNot() {
        assertThat(cluster.nodes()).allMatch(node -> asleep(node) == 0);

        cluster.runMillis(IDLE_MILLIS);

        assertThat(cluster.nodes()).allMatch(node -> asleep(node) == GROUPS);
    }

    @Test
    void groupsWithoutRequestsSleepSoonAfterTheirElection() {
        cluster.runMillis(1_500);

        // the other one is not idle yet
        assertThat(cluster.nodes()).allMatch(node -> asleep(node) == GROUPS - 1);
    }

    @Test
    void idleNodesNeedAPacketPerHeartbeatIntervalAndDirection() {
        cluster.runMillis(IDLE_MILLIS);
        long before = cluster.packets();

        cluster.runMillis(10_000);

        long directions = 6;
        long intervals = 100;
        assertThat(cluster.packets() - before)
                .isBetween(directions * intervals / 2, directions * intervals * 5 / 4);
    }

    @Test
    void aWriteWakesOnlyItsGroupAndSucceedsAtOnce() {
        cluster.runMillis(IDLE_MILLIS);
        NodeId leader = cluster.nodeWithRole(G1, RoleName.LEADER);
        NodeId follower = cluster.nodeWithRole(G1, RoleName.FOLLOWER);
        long before = cluster.now().nanos();

        Outcome outcome = cluster.write(follower, G1, "b", Reach.FORWARD);

        assertThat(outcome).isInstanceOf(Outcome.Applied.class);
        assertThat(cluster.now().nanos() - before).isLessThan(50_000_000);
        assertThat(asleep(leader)).isEqualTo(GROUPS - 1);
        cluster.runMillis(IDLE_MILLIS);
        assertThat(cluster.nodes()).allMatch(node -> asleep(node) == GROUPS);
        assertThat(cluster.applied(follower, G1)).containsExactly("a", "b");
    }

    @Test
    void aReadOnAFollowerWakesTheGroup() {
        cluster.runMillis(IDLE_MILLIS);

        Outcome outcome = cluster.read(cluster.nodeWithRole(G1, RoleName.FOLLOWER), G1);

        assertThat(outcome).isInstanceOf(Outcome.Applied.class);
    }

    @Test
    void groupsOfADeadNodeGetAnotherLeaderWithoutAnyRequest() {
        // given
        cluster.runMillis(IDLE_MILLIS);
        NodeId leader = cluster.nodeWithRole(G1, RoleName.LEADER);

        // when
        cluster.crash(leader);
        cluster.runMillis(4_000);

        // then
        assertThat(cluster.nodeWithRole(G1, RoleName.LEADER)).isNotEqualTo(leader);
        // and no group sleeps while one of its members is down
        cluster.runMillis(IDLE_MILLIS);
        assertThat(cluster.nodes())
                .filteredOn(node -> !node.equals(leader))
                .allMatch(node -> asleep(node) == 0);
    }
}
