package dev.quorate.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.internal.raft.RaftEffect.RoleName;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Writes with a deadline of two seconds, while the state machines of their group are busy.
class CommittedWritesTest {
    private static final GroupId G1 = new GroupId(1);

    private final ClusterHarness cluster = new ClusterHarness(3, 1);

    @BeforeEach
    void occupyTheStateMachines() {
        cluster.runUntilLed();
        cluster.runMillis(500);
        cluster.holdEntries();
    }

    @ParameterizedTest
    @EnumSource(names = {"LEADER", "FOLLOWER"})
    void aCommittedWriteGetsItsResultAfterItsDeadline(RoleName entersAt) {
        long write = cluster.submitAwaitingResult(cluster.nodeWithRole(G1, entersAt), G1);
        cluster.runMillis(10_000);
        assertThat(cluster.outcome(write)).isEmpty();

        cluster.releaseEntries();
        cluster.runMillis(50);

        assertThat(cluster.outcome(write)).get().isInstanceOf(Outcome.Applied.class);
    }

    @ParameterizedTest
    @EnumSource(names = {"LEADER", "FOLLOWER"})
    void otherCallersKeepTheirDeadline(RoleName entersAt) {
        long write = cluster.submit(cluster.nodeWithRole(G1, entersAt), G1, "a", Reach.FORWARD);
        cluster.runMillis(2_100);

        assertThat(cluster.outcome(write)).get().isInstanceOf(Outcome.Unknown.class);
    }

    @Test
    void aWriteWithoutAMajorityEndsAtItsDeadline() {
        NodeId leader = cluster.nodeWithRole(G1, RoleName.LEADER);
        cluster.cut(leader);
        long write = cluster.submitAwaitingResult(leader, G1);
        cluster.runMillis(2_100);

        assertThat(cluster.outcome(write)).get().isInstanceOf(Outcome.Unknown.class);
    }

    @Test
    void aForwardedWriteEndsWithinThreeSecondsOfItsLastRenewal() {
        NodeId leader = cluster.nodeWithRole(G1, RoleName.LEADER);
        long write = cluster.submitAwaitingResult(cluster.nodeWithRole(G1, RoleName.FOLLOWER), G1);
        cluster.runMillis(5_500);
        assertThat(cluster.outcome(write)).isEmpty();

        cluster.cut(leader);
        cluster.runMillis(3_000);

        assertThat(cluster.outcome(write)).get().isInstanceOf(Outcome.Unknown.class);
    }

    @Test
    void aStateMachineThatHangsEndsTheWriteAfterAMinute() {
        long write = cluster.submitAwaitingResult(cluster.nodeWithRole(G1, RoleName.LEADER), G1);
        cluster.runMillis(61_000);
        assertThat(cluster.outcome(write)).isEmpty();

        cluster.runMillis(1_100);

        assertThat(cluster.outcome(write).orElseThrow())
                .isInstanceOfSatisfying(
                        Outcome.Unknown.class,
                        unknown -> assertThat(unknown.sentence()).contains("not applied in time"));
    }
}
