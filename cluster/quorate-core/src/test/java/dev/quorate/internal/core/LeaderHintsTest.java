package dev.quorate.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.internal.core.NodeEffect.LeaderChanged;
import dev.quorate.internal.raft.Credits;
import dev.quorate.internal.raft.RaftEffect.RoleName;
import dev.quorate.internal.raft.RaftMessage;
import dev.quorate.internal.types.Moment;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.ReplicaId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Hints about leaders of groups without a replica on this node: their terms only increase.
class LeaderHintsTest {
    private static final GroupId G1 = new GroupId(1);
    private static final NodeId OLDER = new NodeId(2);
    private static final NodeId NEWER = new NodeId(3);

    private final List<NodeEffect> effects = new ArrayList<>();
    private final Turn turn = new Turn(new Credits(1, 1), null);
    private final LeaderHints hints = new LeaderHints(new NodeId(1), turn);

    @BeforeEach
    void begin() {
        turn.begin(new Moment(0, 0), effects::add);
    }

    private boolean receive(NodeId leader, long term) {
        RaftMessage beat = new RaftMessage.Heartbeat(term, 0, 0, 0, 0);
        return hints.derive(
                leader, new PeerMessage.Raft(G1, new ReplicaId(1), new ReplicaId(2), beat));
    }

    @Test
    void anOlderLeaderIsNotAcceptedAfterABrokenLink() {
        // given the leader of term 6, whose link breaks
        receive(NEWER, 6);
        hints.forget(NEWER);
        assertThat(hints.leaderOf(G1)).isNull();
        assertThat(effects).last().isEqualTo(new LeaderChanged(G1, 6, null));

        // when the leader of term 5 still claims to lead
        boolean news = receive(OLDER, 5);

        // then
        assertThat(news).isFalse();
        assertThat(hints.leaderOf(G1)).isNull();
    }

    @Test
    void aLeaderIsAcceptedAgainInTheSameTerm() {
        // given
        receive(NEWER, 6);
        hints.forget(NEWER);

        // when the link is back
        boolean news = receive(NEWER, 6);

        // then it is reported once
        assertThat(news).isTrue();
        assertThat(hints.leaderOf(G1)).isEqualTo(NEWER);
        assertThat(receive(NEWER, 6)).isFalse();
    }

    @Test
    void aLeaderThatWasKnownBeforeTheReplicaHereEndedIsReportedAgain() {
        // given a claim that arrived before this node deleted its replica
        receive(NEWER, 6);
        hints.ended(G1, 6);
        assertThat(effects).last().isEqualTo(new LeaderChanged(G1, 6, null));

        // when the leader repeats it
        boolean news = receive(NEWER, 6);

        // then
        assertThat(news).isTrue();
        assertThat(effects).last().isEqualTo(new LeaderChanged(G1, 6, NEWER));
    }

    @Test
    void aLinkThatBreaksTwiceIsReportedOnce() {
        receive(NEWER, 6);
        hints.forget(NEWER);
        effects.clear();

        hints.forget(NEWER);

        assertThat(effects).isEmpty();
    }

    @Test
    void theTermOfAHaltedReplicaIsRemembered() {
        // given the leader of a later term, which halts
        ClusterHarness cluster = new ClusterHarness(3, 1);
        cluster.runUntilLed();
        NodeId old = cluster.nodeWithRole(G1, RoleName.LEADER);
        long oldTerm = cluster.term(old, G1);
        List<NodeId> others = cluster.nodes().stream().filter(id -> !id.equals(old)).toList();
        cluster.cut(old);
        cluster.runMillis(5_000);
        NodeId victim = cluster.leader(others.getFirst(), G1);
        NodeId sender = others.get(victim.equals(others.getFirst()) ? 1 : 0);
        long term = cluster.term(victim, G1);
        assertThat(term).isGreaterThan(oldTerm);
        cluster.mayHalt();
        cluster.receiveHeartbeat(victim, sender, G1, term, 0, 0);
        cluster.runMillis(1);
        assertThat(cluster.halts()).hasSize(1);

        // when a heartbeat of the earlier leader arrives
        cluster.receiveHeartbeat(victim, old, G1, oldTerm, 0, 0);

        // then no client is redirected to it
        assertThat(cluster.write(victim, G1, "a", Reach.REDIRECT))
                .isInstanceOfSatisfying(
                        Outcome.Rejected.class, refused -> assertThat(refused.leader()).isNull());
    }
}
