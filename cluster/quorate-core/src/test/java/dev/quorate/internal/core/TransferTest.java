package dev.quorate.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Outcome;
import dev.quorate.api.Outcome.Code;
import dev.quorate.api.Outcome.Retry;
import dev.quorate.api.Reach;
import dev.quorate.internal.raft.RaftEffect.RoleName;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import org.junit.jupiter.api.Test;

/// Transfers of leadership on request.
class TransferTest {
    private static final GroupId G1 = new GroupId(1);
    private static final long REQUEST = 77_777;

    @Test
    void leadershipIsNotTransferredToAnUnresponsiveNode() {
        // given a group with a voter that has been down for a while
        ClusterHarness cluster = new ClusterHarness(3, 1);
        cluster.runUntilLed();
        NodeId leader = cluster.nodeWithRole(G1, RoleName.LEADER);
        NodeId dead =
                cluster.nodes().stream().filter(n -> !n.equals(leader)).findFirst().orElseThrow();
        cluster.crash(dead);
        cluster.runMillis(2_000);

        // when
        cluster.deliver(leader, new NodeInput.Transfer(REQUEST, G1, dead, Long.MAX_VALUE / 2));
        cluster.runMillis(1);

        // then it is rejected at once, and writes continue
        assertThat(cluster.outcome(REQUEST).orElseThrow())
                .isEqualTo(
                        new Outcome.Rejected(
                                Code.REFUSED,
                                Retry.LATER,
                                null,
                                dead + " does not answer " + leader + ", which leads g1"));
        long write = cluster.submit(leader, G1, "a", Reach.HERE);
        cluster.runMillis(20);
        assertThat(cluster.outcome(write)).containsInstanceOf(Outcome.Applied.class);
    }

    @Test
    void aWriteThatComesBackToTheNewLeaderIsProposedThere() {
        ClusterHarness cluster = new ClusterHarness(3, 1);
        cluster.runUntilLed();
        cluster.runMillis(500);
        NodeId leader = cluster.nodeWithRole(G1, RoleName.LEADER);
        NodeId next =
                cluster.nodes().stream().filter(n -> !n.equals(leader)).findFirst().orElseThrow();

        // when its node forwards it to a leader that is handing over to that node
        cluster.deliver(leader, new NodeInput.Transfer(REQUEST, G1, next, Long.MAX_VALUE / 2));
        long write = cluster.submit(next, G1, "a", Reach.FORWARD);
        cluster.runMillis(100);

        // then
        assertThat(cluster.nodeWithRole(G1, RoleName.LEADER)).isEqualTo(next);
        assertThat(cluster.outcome(write)).containsInstanceOf(Outcome.Applied.class);
    }
}
