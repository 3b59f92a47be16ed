package dev.quorate.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Outcome;
import dev.quorate.internal.raft.RaftEffect.RoleName;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.NodeState;
import dev.quorate.metadata.TopologyChange;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

/// When the leader of group 0 starts to manage the cluster, and how it proposes steps.
class ClusterControllerTest {
    private static final NodeId N4 = new NodeId(4);

    @Test
    void aNewLeaderProposesNothingBeforeItHasAppliedItsLog() {
        // given a node that has joined, and a leader that crashes before it has acted on that
        ClusterHarness cluster = new ClusterHarness(3, 1);
        cluster.runUntilLed();
        cluster.add(4);
        NodeId first = leader(cluster, cluster.nodes());
        NodeInfo joiner =
                NodeInfo.joining(N4, "links:4", "client:4").withWire(ClusterHarness.VERSIONS);
        assertThat(cluster.propose(first, new TopologyChange.Join(joiner)))
                .isInstanceOf(Outcome.Applied.class);
        List<NodeId> others =
                cluster.nodes().stream().filter(n -> !n.equals(first) && !n.equals(N4)).toList();
        cluster.runUntil(
                "the others to have its state",
                () -> others.stream().allMatch(node -> stateOfJoiner(cluster, node) != null));
        cluster.crash(first);
        assertThat(others).allMatch(node -> stateOfJoiner(cluster, node) == NodeState.JOINING);

        // when the next leader is cut off at the moment of its election
        cluster.runUntil("another leads", () -> others.stream().anyMatch(n -> leads(cluster, n)));
        NodeId next = leader(cluster, others);
        cluster.cut(next);
        long index = lastIndex(cluster, next);

        // then it proposes nothing
        while (leads(cluster, next)) {
            assertThat(lastIndex(cluster, next)).isEqualTo(index);
            cluster.runMillis(1);
        }

        // until its links are restored
        cluster.reconnect(next);
        cluster.runUntil(
                "the node is active",
                () -> stateOfJoiner(cluster, others.getFirst()) == NodeState.ACTIVE);
    }

    @Test
    void aLeaderWaitsForItsProposalBeforeTheNextOne() {
        // given a leader that is cut off as soon as a node has joined
        ClusterHarness cluster = new ClusterHarness(3, 1);
        cluster.runUntilLed();
        cluster.runMillis(1_000);
        cluster.add(4);
        NodeId leader = leader(cluster, cluster.nodes());
        NodeInfo joiner =
                NodeInfo.joining(N4, "links:4", "client:4").withWire(ClusterHarness.VERSIONS);
        assertThat(cluster.propose(leader, new TopologyChange.Join(joiner)))
                .isInstanceOf(Outcome.Applied.class);
        long joined = lastIndex(cluster, leader);
        cluster.cut(leader);

        // when it has proposed the next step
        cluster.runUntil("a step", () -> lastIndex(cluster, leader) > joined);
        long proposed = lastIndex(cluster, leader);

        // then it does not propose it again while it leads
        int ledMillis = 0;
        while (leads(cluster, leader)) {
            assertThat(lastIndex(cluster, leader)).isEqualTo(proposed);
            cluster.runMillis(1);
            ledMillis++;
        }
        assertThat(ledMillis).as("several periods").isGreaterThan(250);
    }

    @Test
    void aLeaderWithAnOutdatedStateRemovesNoLearner() {
        // given a node that is a learner of group 0
        ClusterHarness cluster = ClusterHarness.ofVersion(ClusterVersion.V1, null);
        cluster.runUntilLed();
        long founded = cluster.core(cluster.nodes().getFirst()).view().index();
        cluster.add(4);
        NodeId first = leader(cluster, cluster.nodes());
        NodeInfo joiner =
                NodeInfo.joining(N4, "links:4", "client:4").withWire(ClusterHarness.VERSIONS);
        assertThat(cluster.propose(first, new TopologyChange.Join(joiner)))
                .isInstanceOf(Outcome.Applied.class);
        cluster.runUntil("all is settled", () -> stateOfJoiner(cluster, N4) == NodeState.ACTIVE);
        cluster.runMillis(2_000);

        // when a restarted node leads before it has applied its log again
        NodeId next =
                cluster.nodes().stream()
                        .filter(node -> !node.equals(first) && !node.equals(N4))
                        .findFirst()
                        .orElseThrow();
        cluster.crash(next);
        cluster.node(next).kept = null;
        cluster.node(next).limitReads(founded);
        cluster.restart(next);
        cluster.runMillis(1_000);
        cluster.deliver(first, transfer(next));
        cluster.runUntil("it leads", () -> leads(cluster, next));
        long led = lastIndex(cluster, next);
        cluster.runMillis(300);

        // then it does not remove the learner
        assertThat(cluster.core(next).view().founded()).isTrue();
        assertThat(stateOfJoiner(cluster, next)).isNull();
        assertThat(lastIndex(cluster, next)).isEqualTo(led);
        assertThat(zero(cluster, next).configuration().learners())
                .anyMatch(learner -> learner.node().equals(N4));
        cluster.node(next).limitReads(Long.MAX_VALUE);
        cluster.runUntil(
                "an active new node", () -> stateOfJoiner(cluster, next) == NodeState.ACTIVE);
    }

    private static NodeInput transfer(NodeId to) {
        return new NodeInput.Transfer(77_777, GroupId.METADATA, to, Long.MAX_VALUE / 2);
    }

    private static NodeState stateOfJoiner(ClusterHarness cluster, NodeId seenBy) {
        return cluster.core(seenBy).view().topology().stateOf(N4);
    }

    private static NodeId leader(ClusterHarness cluster, List<NodeId> among) {
        return among.stream().filter(node -> leads(cluster, node)).findFirst().orElseThrow();
    }

    private static boolean leads(ClusterHarness cluster, NodeId node) {
        return zero(cluster, node).role() == RoleName.LEADER;
    }

    private static long lastIndex(ClusterHarness cluster, NodeId node) {
        return zero(cluster, node).last().index();
    }

    private static GroupStatus zero(ClusterHarness cluster, NodeId node) {
        return cluster.core(node).groups().stream()
                .filter(one -> one.group().equals(GroupId.METADATA))
                .findFirst()
                .orElseThrow();
    }
}
