package dev.quorate.internal.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.internal.raft.HardState;
import dev.quorate.internal.raft.RaftEffect.RoleName;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A replica that breaks an invariant halts with a dump of its state. Other replicas continue.
class HaltTest {
    private static final GroupId G1 = new GroupId(1);
    private static final GroupId G2 = new GroupId(2);

    private final ClusterHarness cluster = new ClusterHarness(3, 2);

    @BeforeEach
    void lead() {
        cluster.runUntilLed();
        cluster.mayHalt();
    }

    @Test
    void aBrokenInvariantHaltsOneReplicaWithADump() {
        NodeId victim = cluster.nodeWithRole(G1, RoleName.LEADER);

        receiveFromAnotherLeader(victim);

        // then only that replica halts, and reports why
        assertThat(cluster.halts()).hasSize(1);
        assertThat(cluster.halts().getFirst().dump())
                .contains("so does this replica", "Raft[", "commit=");
        assertThat(status(victim, G1).trouble()).isEqualTo(cluster.halts().getFirst().dump());
        assertThat(status(victim, G1).role()).isEqualTo(RoleName.FOLLOWER);
        assertThat(status(victim, G2).trouble()).isNull();
        assertServes(victim, G2);
    }

    @Test
    void theGroupContinuesOnOtherNodes() {
        NodeId victim = cluster.nodeWithRole(G1, RoleName.LEADER);

        receiveFromAnotherLeader(victim);
        cluster.runMillis(3_000);

        // then the node knows the new leader and forwards or redirects its clients
        NodeId next = cluster.nodeWithRole(G1, RoleName.LEADER);
        assertThat(next).isNotEqualTo(victim);
        assertServes(victim, G1);
        assertThat(cluster.read(victim, G1)).isInstanceOf(Outcome.Applied.class);
        assertThat(cluster.write(victim, G1, "b", Reach.REDIRECT))
                .isInstanceOfSatisfying(
                        Outcome.Rejected.class,
                        refused -> assertThat(refused.leader()).isEqualTo(next));
        assertThat(cluster.applied(victim, G1)).isEmpty();
    }

    @Test
    void aWriteInProgressAtAHaltedLeaderIsUnknown() {
        NodeId victim = cluster.nodeWithRole(G1, RoleName.LEADER);
        cluster.nodes().stream().filter(node -> !node.equals(victim)).forEach(cluster::cut);
        long write = cluster.submit(victim, G1, "a", Reach.FORWARD);
        cluster.runMillis(5);

        receiveFromAnotherLeader(victim);

        assertThat(cluster.outcome(write)).get().isInstanceOf(Outcome.Unknown.class);
    }

    @Test
    void anyExceptionOfAReplicaHaltsIt() {
        // given an impossible input from a lane: a snapshot without a digest
        NodeId victim = cluster.nodeWithRole(G1, RoleName.LEADER);
        GroupStatus before = status(victim, G1);

        cluster.deliver(victim, new NodeInput.SnapshotTaken(G1, before.last(), 1, 1, Bytes.EMPTY));
        cluster.runMillis(1);

        assertThat(status(victim, G1).trouble()).contains("digest", "SnapshotMeta", "Raft[");
        assertServes(victim, G2);
    }

    @Test
    void aBrokenInvariantAtAStartHaltsOneReplica() {
        // given a journal that has lost a term without noticing
        NodeId victim = cluster.nodeWithRole(G1, RoleName.FOLLOWER);
        cluster.crash(victim);
        cluster.node(victim).hardStates.put(G1, HardState.INITIAL);

        cluster.restart(victim);
        cluster.runMillis(3_000);

        assertThat(cluster.halts()).hasSize(1);
        assertThat(status(victim, G1).trouble()).contains("log ends in term");
        assertThat(status(victim, G2).trouble()).isNull();
        assertServes(victim, G1);
        assertServes(victim, G2);
    }

    @Test
    void anExceptionOfTheShellHaltsNoReplica() {
        NodeId node = cluster.nodeWithRole(G1, RoleName.LEADER);
        NodeEffects broken =
                effect -> {
                    if (effect instanceof NodeEffect.WriteLog) {
                        throw new IllegalStateException("the lane is closed");
                    }
                };
        NodeInput write =
                new NodeInput.Write(
                        -1, G1, Bytes.utf8("a"), cluster.now().nanos() * 2, Reach.FORWARD);
        cluster.core(node).step(cluster.now(), write, effect -> {});

        assertThatThrownBy(() -> cluster.core(node).flush(cluster.now(), broken))
                .hasMessage("the lane is closed");
        assertThat(status(node, G1).trouble()).isNull();
    }

    /// Delivers a heartbeat of another leader in the term in which `victim` leads.
    private void receiveFromAnotherLeader(NodeId victim) {
        NodeId sender =
                cluster.nodes().stream()
                        .filter(node -> !node.equals(victim))
                        .findFirst()
                        .orElseThrow();
        cluster.receiveHeartbeat(victim, sender, G1, cluster.term(victim, G1), 0, 0);
        cluster.runMillis(1);
    }

    private void assertServes(NodeId at, GroupId group) {
        assertThat(cluster.write(at, group, "a", Reach.FORWARD))
                .isInstanceOf(Outcome.Applied.class);
    }

    private GroupStatus status(NodeId at, GroupId group) {
        return cluster.core(at).groups().stream()
                .filter(one -> one.group().equals(group))
                .findFirst()
                .orElseThrow();
    }
}
