package dev.quorate.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Outcome;
import dev.quorate.api.Outcome.Code;
import dev.quorate.api.Outcome.Retry;
import dev.quorate.api.Reach;
import dev.quorate.api.StateMachineFactory;
import dev.quorate.internal.raft.RaftEffect.RoleName;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.TopologyChange;
import dev.quorate.metadata.VersionRange;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Commands that only newer builds support, while a cluster is upgraded node by node.
class CommandVersionsTest {
    private static final GroupId G1 = new GroupId(1);
    private final ClusterHarness cluster = new ClusterHarness(3, 1);

    private static int newBuild(Bytes command) {
        return command.toUtf8().startsWith("new") ? ClusterVersion.V8 : 1;
    }

    private static int oldBuild(Bytes command) {
        return newBuild(command) == 1 ? 1 : StateMachineFactory.UNKNOWN_VERSION;
    }

    @BeforeEach
    void lead() {
        cluster.runUntilLed();
    }

    @Test
    void newCommandsAreRejectedUntilTheUpgradeIsFinalized() {
        // given a cluster with the old build on its last node
        NodeId last = cluster.nodes().getLast();
        for (NodeId node : cluster.nodes()) {
            cluster.builds.put(
                    node,
                    node.equals(last)
                            ? CommandVersionsTest::oldBuild
                            : CommandVersionsTest::newBuild);
            if (!node.equals(last)) {
                upgraded(node);
            }
        }

        // when, then
        assertThat(cluster.write(cluster.nodes().getFirst(), G1, "new a", Reach.FORWARD))
                .isEqualTo(
                        new Outcome.Rejected(
                                Code.UNSUPPORTED,
                                Retry.LATER,
                                null,
                                "the command may be used from cluster version 8 on, and the cluster"
                                        + " is at "
                                        + cluster.core(last).view().version()
                                        + ": not every node could apply it before the upgrade is"
                                        + " finalized"));

        // until the last node is upgraded
        cluster.builds.put(last, CommandVersionsTest::newBuild);
        upgraded(last);
        cluster.runUntil(
                "the upgrade is finalized",
                () ->
                        cluster.nodes().stream()
                                .allMatch(node ->
                                        cluster.core(node).view().version() == ClusterVersion.V8));
        assertThat(cluster.write(last, G1, "new a", Reach.FORWARD))
                .isInstanceOf(Outcome.Applied.class);
    }

    @Test
    void aLeaderRejectsForwardedCommandsThatItsBuildDoesNotSupport() {
        // given a leader with an old build, and a node that accepts every command
        NodeId leader = cluster.nodeWithRole(G1, RoleName.LEADER);
        NodeId other =
                cluster.nodes().stream().filter(n -> !n.equals(leader)).findFirst().orElseThrow();
        cluster.builds.put(leader, CommandVersionsTest::oldBuild);

        assertThat(cluster.write(other, G1, "new a", Reach.FORWARD))
                .isInstanceOfSatisfying(
                        Outcome.Rejected.class,
                        refused -> {
                            assertThat(refused.code()).isEqualTo(Code.UNSUPPORTED);
                            assertThat(refused.sentence()).contains("build does not support");
                        });
        assertThat(cluster.applied(leader, G1)).isEmpty();
    }

    @Test
    void aLeaderThatSeesTheNewVersionLateAcceptsForwardedCommands() {
        NodeId leader = cluster.nodeWithRole(G1, RoleName.LEADER);
        NodeId other =
                cluster.nodes().stream().filter(n -> !n.equals(leader)).findFirst().orElseThrow();
        cluster.builds.put(leader, CommandVersionsTest::newBuild);

        assertThat(cluster.write(leader, G1, "new a", Reach.FORWARD))
                .isInstanceOf(Outcome.Rejected.class);
        assertThat(cluster.write(other, G1, "new a", Reach.FORWARD))
                .isInstanceOf(Outcome.Applied.class);
    }

    private void upgraded(NodeId node) {
        NodeInfo known = cluster.core(node).view().topology().node(node);
        assertThat(
                        cluster.propose(
                                node,
                                new TopologyChange.Rejoin(
                                        known.withIncarnation(known.incarnation() + 1)
                                                .withWire(new VersionRange(1, ClusterVersion.V8)))))
                .isInstanceOf(Outcome.Applied.class);
    }
}
