package dev.quorate.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.internal.raft.RaftEffect.RoleName;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A state machine that loses undurable commands while its process keeps running.
class LostCommandsTest {
    private static final GroupId G1 = new GroupId(1);

    @Test
    void durableCommandsWithoutAResultAreUnknownAndNotProposedAgain() {
        // given a state machine that loses a part of one batch, and has made the rest durable
        ClusterHarness cluster = new ClusterHarness(3, 1);
        cluster.runUntilLed();
        NodeId leader = cluster.nodeWithRole(G1, RoleName.LEADER);
        cluster.node(leader).loseCommandsAfter(3);

        // when
        List<Long> writes = new ArrayList<>();
        for (String command : List.of("a", "b", "c", "d", "e")) {
            writes.add(cluster.submit(leader, G1, command, Reach.FORWARD));
        }
        cluster.runMillis(1_000);

        // then the outcome of the durable part is unknown, and the other writes are applied
        assertThat(writes.subList(0, 3))
                .allSatisfy(write ->
                        assertThat(cluster.outcome(write))
                                .containsInstanceOf(Outcome.Unknown.class));
        assertThat(writes.subList(3, 5))
                .allSatisfy(write ->
                        assertThat(cluster.outcome(write))
                                .containsInstanceOf(Outcome.Applied.class));
        for (NodeId node : cluster.nodes()) {
            assertThat(cluster.applied(node, G1)).containsExactly("a", "b", "c", "d", "e");
        }
    }
}
