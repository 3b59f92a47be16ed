package dev.quorate.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Outcome;
import dev.quorate.api.Outcome.Code;
import dev.quorate.api.Outcome.Retry;
import dev.quorate.api.Outcome.Served;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.raft.RaftConfig;
import dev.quorate.internal.raft.RaftEffect.RoleName;
import dev.quorate.internal.session.KeptResults;
import dev.quorate.internal.session.SessionCommand;
import dev.quorate.internal.session.SessionKey;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import dev.quorate.types.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Outcomes of requests when nodes that work on them fail.
class RequestsTest {
    private static final GroupId G1 = new GroupId(1);

    private final ClusterHarness cluster = new ClusterHarness(3, 4);

    private List<NodeId> others(NodeId node) {
        return cluster.nodes().stream().filter(other -> !other.equals(node)).toList();
    }

    /// Only the open machine tells whether a write is a message, which must become an effect (rule
    /// E1).
    @Test
    void aLeaderAppendsNoWriteBeforeItsMachineIsOpen() {
        cluster.holdLanes();
        cluster.runUntilLed();
        cluster.runMillis(500);
        NodeId leader = cluster.nodeWithRole(G1, RoleName.LEADER);

        Outcome early = cluster.write(leader, G1, "early", Reach.FORWARD);
        cluster.submit(leader, G1, "waiting", Reach.FORWARD);
        cluster.runMillis(1_000); // longer than a request waits for a leader
        cluster.releaseLanes();
        cluster.runMillis(100);

        assertThat(early)
                .isInstanceOf(Outcome.Rejected.class)
                .asString()
                .contains("is being opened");
        assertThat(cluster.applied(leader, G1)).containsExactly("waiting");
    }

    @Test
    void aWriteIsNotRefusedInTheLateTurnInWhichItsMachineOpens() {
        cluster.holdLanes();
        cluster.runUntilLed();
        cluster.runMillis(500);
        NodeId leader = cluster.nodeWithRole(G1, RoleName.LEADER);
        long write = cluster.submit(leader, G1, "waiting", Reach.FORWARD);
        cluster.runMillis(10);

        cluster.releaseLanes();
        cluster.skipMillis(600); // longer than a request waits for a leader
        cluster.runMillis(100);

        assertThat(cluster.outcome(write)).get().isInstanceOf(Outcome.Applied.class);
    }

    @Test
    void aLeaseReadFailsIfTheLeaseEndsMeanwhile() {
        // given a leader with a lease whose state machine is slow to answer
        cluster.runUntilLed();
        cluster.runMillis(500);
        NodeId leader = cluster.nodeWithRole(G1, RoleName.LEADER);
        cluster.holdQueries();
        long read = cluster.ask(leader, G1, new ReadLevel.Lease());
        cluster.runMillis(10);

        // when it answers after the followers were down for longer than the lease
        others(leader).forEach(cluster::crash);
        cluster.runMillis(380);
        cluster.releaseQueries();
        cluster.runMillis(4_000);

        // then another node may have led meanwhile (rule R11)
        assertThat(cluster.outcome(read)).get().isInstanceOf(Outcome.Rejected.class);
    }

    @Test
    void sessionWritesAreRejectedWhenTheMaximumOfResultsIsKept() {
        // given a leader whose state machine reports the maximum number of kept results
        cluster.runUntilLed();
        NodeId leader = cluster.nodeWithRole(G1, RoleName.LEADER);
        reportResults(leader, NodeConfig.NodeLimits.DEFAULT.rememberedMax());

        // then no result is evicted, and further session writes are rejected (rule R20)
        Outcome.Rejected refused = (Outcome.Rejected) cluster.writeOnce(leader, G1, 1);
        assertThat(refused.code()).isEqualTo(Code.OVERLOADED);
        assertThat(refused.sentence()).contains("keeps the results of 100000 session writes");
        reportResults(leader, NodeConfig.NodeLimits.DEFAULT.rememberedMax() - 1);
        assertThat(cluster.writeOnce(leader, G1, 2)).isInstanceOf(Outcome.Applied.class);
    }

    @Test
    void requestsBeyondTheMemoryLimitAreRejected() {
        // given a node with 3000 bytes for requests, which cannot commit any
        ClusterHarness small =
                new ClusterHarness(
                        3,
                        1,
                        new NodeConfig.NodeLimits(1, 1, 0, 100, 3_000, 500_000_000L, 1),
                        RaftConfig.Limits.DEFAULT);
        small.runUntilLed();
        NodeId leader = small.nodeWithRole(G1, RoleName.LEADER);
        others(leader).forEach(small::cut);
        String large = "x".repeat(1_000);

        long second = 0;
        for (int i = 0; i < 2; i++) {
            second = small.submit(leader, G1, large, Reach.FORWARD);
        }
        long third = small.submit(leader, G1, large + large, Reach.FORWARD);
        small.runMillis(1);

        assertThat(small.outcome(second)).isEmpty();
        assertThat(small.outcome(third))
                .get()
                .isInstanceOfSatisfying(
                        Outcome.Rejected.class,
                        refused -> {
                            assertThat(refused.code()).isEqualTo(Code.OVERLOADED);
                            assertThat(refused.sentence()).contains("2 requests of 2000 bytes");
                        });
    }

    private void reportResults(NodeId node, int results) {
        cluster.runMillis(10);
        long applied =
                cluster.core(node).groups().stream()
                        .filter(one -> one.group().equals(G1))
                        .findFirst()
                        .orElseThrow()
                        .appliedIndex();
        cluster.deliver(
                node,
                new NodeInput.Applied(
                        G1,
                        applied,
                        List.of(),
                        Long.MAX_VALUE,
                        new KeptResults(
                                new KeptResults.Usage(results, 0, Long.MAX_VALUE, Long.MAX_VALUE),
                                KeptResults.Usage.NONE)));
        cluster.runMillis(1);
    }

    @Test
    void aLeaseReadIsMarkedAsOne() {
        // given
        cluster.runUntilLed();
        cluster.runMillis(500);
        NodeId leader = cluster.nodeWithRole(G1, RoleName.LEADER);

        // when
        long read = cluster.ask(leader, G1, new ReadLevel.Lease());
        cluster.runMillis(10);

        // then
        Outcome.Applied answer = (Outcome.Applied) cluster.outcome(read).orElseThrow();
        assertThat(answer.served()).isEqualTo(Served.LEASE);
    }

    @Test
    void aWriteThatASnapshotMayIncludeIsUnknown() {
        // given a write in the log of a leader whose followers are down
        cluster.runUntilLed();
        NodeId leader = cluster.nodeWithRole(G1, RoleName.LEADER);
        NodeId next = others(leader).getFirst();
        others(leader).forEach(cluster::crash);
        long write = cluster.submit(leader, G1, "a", Reach.FORWARD);
        cluster.runMillis(5);

        // when another leader sends it a snapshot that ends after the write
        long term = cluster.term(leader, G1) + 10;
        cluster.offerSnapshot(leader, next, G1, term, 100);
        cluster.runMillis(10);

        // then the write is not proposed again, because the snapshot may contain it
        assertThat(cluster.outcome(write))
                .get()
                .isInstanceOfSatisfying(
                        Outcome.Unknown.class,
                        unknown -> assertThat(unknown.sentence()).contains("snapshot"));
    }

    @Test
    void twoStaleHintsDoNotMakeARequestLoop() {
        // given a write that was forwarded to a leader that is down
        cluster.runUntilLed();
        NodeId follower = cluster.nodeWithRole(G1, RoleName.FOLLOWER);
        List<NodeId> gone = others(follower);
        gone.forEach(cluster::crash);
        NodeId target = cluster.leader(follower, G1);
        long write = cluster.submit(follower, G1, "a", Reach.FORWARD);
        cluster.runMillis(1);
        long forwarded = cluster.forwardedIds().getLast();

        // when each of the two other nodes names the other one as leader
        for (int i = 0; i < 20 && cluster.outcome(write).isEmpty(); i++) {
            NodeId other = gone.get(0).equals(target) ? gone.get(1) : gone.get(0);
            cluster.receive(follower, target, new PeerMessage.Answer(forwarded, notLeader(other)));
            cluster.runMillis(1);
            target = other;
        }

        // then the write is rejected, because it was certainly not applied
        assertThat(cluster.outcome(write))
                .get()
                .isInstanceOfSatisfying(
                        Outcome.Rejected.class,
                        refused -> assertThat(refused.code()).isEqualTo(Code.NO_LEADER));
    }

    private static Outcome notLeader(NodeId leader) {
        return new Outcome.Rejected(
                Code.NOT_LEADER, Retry.REDIRECT, leader, leader + " leads " + G1);
    }

    @Test
    void onlyTheNodeThatWorksOnARequestMayAnswerIt() {
        // given a write that was forwarded to a leader that is down
        cluster.runUntilLed();
        NodeId follower = cluster.nodeWithRole(G1, RoleName.FOLLOWER);
        NodeId leader = cluster.leader(follower, G1);
        others(follower).forEach(cluster::crash);
        long write = cluster.submit(follower, G1, "a", Reach.FORWARD);
        cluster.runMillis(1);
        long forwarded = cluster.forwardedIds().getLast();
        Outcome applied =
                new Outcome.Applied(G1, new LogPosition(1, 9), 9, Served.WRITTEN, Bytes.EMPTY);

        // when another node answers
        NodeId outsider =
                others(follower).stream()
                        .filter(node -> !node.equals(leader))
                        .findFirst()
                        .orElseThrow();
        cluster.receive(follower, outsider, new PeerMessage.Answer(forwarded, applied));
        cluster.runMillis(1);

        // then the answer is ignored; one from the leader is accepted
        assertThat(cluster.outcome(write)).isEmpty();
        cluster.receive(follower, leader, new PeerMessage.Answer(forwarded, applied));
        cluster.runMillis(1);
        assertThat(cluster.outcome(write)).contains(applied);
    }

    @Test
    void anUnsentRequestIsRejectedAtOnceAsRetryable() {
        // given a write that is forwarded to the leader
        cluster.runUntilLed();
        NodeId follower = cluster.nodeWithRole(G1, RoleName.FOLLOWER);
        NodeId leader = cluster.leader(follower, G1);
        others(follower).forEach(cluster::crash);
        long write = cluster.submit(follower, G1, "a", Reach.FORWARD);
        cluster.runMillis(1);

        // when the link has no room for it
        long forwarded = cluster.forwardedIds().getLast();
        cluster.deliver(follower, new NodeInput.NotSent(leader, forwarded, true));
        cluster.runMillis(1);

        // then the client is told at once that it can retry
        assertThat(cluster.outcome(write))
                .get()
                .isInstanceOfSatisfying(
                        Outcome.Rejected.class,
                        refused -> {
                            assertThat(refused.code()).isEqualTo(Code.OVERLOADED);
                            assertThat(refused.retry()).isEqualTo(Retry.LATER);
                        });
    }

    @Test
    void anUnsentRequestGoesToTheNextLeader() {
        // given a write that a follower could not send because its link had failed
        cluster.runUntilLed();
        NodeId follower = cluster.nodeWithRole(G1, RoleName.FOLLOWER);
        NodeId leader = cluster.leader(follower, G1);
        cluster.crash(leader);
        long write = cluster.submit(follower, G1, "a", Reach.FORWARD);
        cluster.runMillis(1);
        long forwarded = cluster.forwardedIds().getLast();
        cluster.deliver(follower, new NodeInput.NotSent(leader, forwarded, false));
        cluster.linkDown(follower, leader);

        // when there is another leader
        cluster.runMillis(2_000);

        // then its outcome is known
        assertThat(cluster.outcome(write))
                .get()
                .isInstanceOfAny(Outcome.Applied.class, Outcome.Rejected.class);
    }

    @Test
    void aSessionWriteIsRepeatedAndNeverReportedAsNotApplied() {
        // given a session write that was forwarded when the link failed
        cluster.runUntilLed();
        NodeId follower = cluster.nodeWithRole(G1, RoleName.FOLLOWER);
        NodeId leader = cluster.leader(follower, G1);
        others(follower).forEach(cluster::crash);
        long write = 1_000;
        cluster.deliver(follower, sessionWrite(write));
        cluster.runMillis(1);
        int sent = cluster.forwardedIds().size();
        cluster.linkDown(follower, leader);
        cluster.runMillis(1);
        assertThat(cluster.outcome(write)).isEmpty();

        // when the link is restored, the write is sent again; then the link fails permanently
        cluster.deliver(follower, new NodeInput.LinkChanged(leader, true));
        cluster.runMillis(1);
        assertThat(cluster.forwardedIds()).hasSize(sent + 1);
        cluster.linkDown(follower, leader);
        cluster.runMillis(3_000);

        // then its outcome is unknown
        assertThat(cluster.outcome(write)).get().isInstanceOf(Outcome.Unknown.class);
    }

    @Test
    void aReplyWaitsForARouteToItsOrigin() {
        // given a request from a node to which the leader has no route yet
        cluster.runUntilLed();
        NodeId follower = cluster.nodeWithRole(G1, RoleName.FOLLOWER);
        NodeId leader = cluster.leader(follower, G1);
        cluster.linkDown(leader, follower);
        long write = cluster.submit(follower, G1, "a", Reach.FORWARD);
        cluster.runMillis(50);
        assertThat(cluster.outcome(write)).isEmpty();

        // when it has one
        cluster.deliver(leader, new NodeInput.LinkChanged(follower, true));
        cluster.runMillis(5);

        // then the reply arrives
        assertThat(cluster.outcome(write)).get().isInstanceOf(Outcome.Applied.class);
    }

    @Test
    void requestsToAKilledLeaderAreSentToItsSuccessor() {
        // given requests to a leader that has crashed, whose link still seems to work
        cluster.runUntilLed();
        NodeId follower = cluster.nodeWithRole(G1, RoleName.FOLLOWER);
        cluster.crash(cluster.leader(follower, G1));
        long write = 1_000;
        cluster.deliver(follower, sessionWrite(write));
        long read = cluster.ask(follower, G1, ReadLevel.LINEARIZABLE);

        // when there is another leader
        cluster.runMillis(2_000);

        // then it has served them
        assertThat(cluster.outcome(write)).get().isInstanceOf(Outcome.Applied.class);
        assertThat(cluster.outcome(read)).get().isInstanceOf(Outcome.Applied.class);
    }

    private NodeInput sessionWrite(long id) {
        long wallMicros = cluster.wallMicros();
        SessionKey key = new SessionKey(1, 2, 3, id, wallMicros + 60_000_000);
        return new NodeInput.SessionWrite(
                id,
                G1,
                new SessionCommand(key, Bytes.utf8("a")).encode(),
                wallMicros * 1_000 + 10_000_000_000L,
                Reach.FORWARD);
    }

    @Test
    void aCancelledRequestIsCancelledOnTheOtherNode() {
        // given a read that waits for the state machine of another node
        cluster.runUntilLed();
        NodeId follower = cluster.nodeWithRole(G1, RoleName.FOLLOWER);
        cluster.holdQueries();
        long read = cluster.ask(follower, G1, ReadLevel.LINEARIZABLE);
        cluster.runMillis(50);
        cluster.startTrace();

        // when the client cancels it
        cluster.deliver(follower, new NodeInput.Cancel(read));
        cluster.runMillis(5);
        cluster.releaseQueries();
        cluster.runMillis(50);

        // then neither node sends an answer
        assertThat(cluster.trace())
                .anyMatch(line -> line.contains("Cancel to "))
                .noneMatch(line -> line.contains("-> Answer ") || line.contains("-> Reply "));
        assertThat(cluster.outcome(read)).isEmpty();
    }
}
