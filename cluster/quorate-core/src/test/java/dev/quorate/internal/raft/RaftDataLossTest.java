package dev.quorate.internal.raft;

import static dev.quorate.internal.raft.RaftDriver.N2;
import static dev.quorate.internal.raft.RaftDriver.N3;
import static dev.quorate.internal.raft.RaftDriver.beat;
import static dev.quorate.internal.raft.RaftDriver.hard;
import static dev.quorate.internal.raft.RaftDriver.restored;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.raft.RaftMessage.AppendAccepted;
import dev.quorate.internal.raft.RaftMessage.AppendRejected;
import dev.quorate.internal.raft.RaftMessage.DataLost;
import dev.quorate.internal.raft.RaftMessage.Heartbeat;
import dev.quorate.internal.raft.RaftMessage.HeartbeatReply;
import dev.quorate.internal.raft.Restored.TermStart;
import dev.quorate.types.LogPosition;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Followers that have lost acknowledged entries without noticing (rules R7, R25).
class RaftDataLossTest {
    /// The leader of term 1 with entries 1 to 3, all acknowledged by N3.
    private final RaftDriver leader = RaftDriver.fresh().elect().propose("a").propose("b");

    RaftDataLossTest() {
        leader.persistAll();
        leader.receive(N3, new AppendAccepted(1, 3, round()));
    }

    /// The latest heartbeat round that followers must confirm.
    private long round() {
        leader.timeout();
        return leader.sentTo(N3).stream()
                .filter(Heartbeat.class::isInstance)
                .map(message -> ((Heartbeat) message).round())
                .findFirst()
                .orElseThrow();
    }

    @Test
    void aFollowerWithAShorterLogThanAcknowledgedIsReportedAsDamaged() {
        leader.receive(N3, new AppendRejected(1, 2, 1, 1, round()));

        assertThat(leader.sentTo(N3)).containsExactly(new DataLost(1, 3));
    }

    @Test
    void aFollowerWithAnotherEntryThanAcknowledgedIsReportedAsDamaged() {
        leader.receive(N3, new AppendRejected(1, 3, 0, 3, round()));

        assertThat(leader.sentTo(N3)).containsExactly(new DataLost(1, 3));
    }

    @Test
    void theReadOfADamagedFollowerDoesNotConfirmTheLeader() {
        leader.receive(N3, new AppendRejected(1, 2, 1, 1, round()));

        leader.receive(N3, new RaftMessage.ReadIndexRequest(1, 77, false));

        assertThat(leader.sentTo(N3)).noneMatch(RaftMessage.ReadIndexReply.class::isInstance);
    }

    @Test
    void aLateRejectionFromBeforeTheAcknowledgementIsIgnored() {
        RaftDriver other = RaftDriver.fresh().elect().propose("a");
        other.timeout();
        long before = 1;
        other.receive(N3, new AppendAccepted(1, 2, before));

        other.receive(N3, new AppendRejected(1, 1, 0, 0, before));

        assertThat(other.sentTo(N3)).noneMatch(DataLost.class::isInstance);
    }

    @Test
    void aRestartedFollowerWithAllEntriesIsOnlyProbed() {
        leader.receive(N3, new AppendRejected(1, 4, 1, 3, round()));

        assertThat(leader.sentTo(N3)).noneMatch(DataLost.class::isInstance);
        assertThat(leader.sentTo(N3)).hasSize(1);
    }

    @Test
    void aFollowerThatLostDataDoesNotCountForAQuorum() {
        leader.receive(N3, new AppendRejected(1, 2, 1, 1, round()));
        long committed = leader.raft.commitIndex();

        // when it acknowledges an entry again that only the leader has, and answers reads
        leader.propose("c").persistAll();
        leader.receive(N3, new AppendAccepted(1, 4, round()));
        leader.step(new RaftInput.Read(9, false));
        leader.receive(N3, new HeartbeatReply(1, round()));

        assertThat(leader.raft.commitIndex()).isEqualTo(committed);
        assertThat(leader.effects).noneMatch(RaftEffect.ReadReady.class::isInstance);
        // and is informed again while the loss is visible
        leader.receive(N3, new AppendRejected(1, 2, 1, 1, round()));
        assertThat(leader.sentTo(N3)).containsExactly(new DataLost(1, 3));
    }

    @Test
    void aFollowerReportsTheLossThatItsLeaderDetected() {
        RaftDriver follower =
                new RaftDriver(
                        restored(
                                hard(1, N2), LogPosition.ZERO, List.of(new TermStart(1, 1)), 2, 7));
        follower.receive(N2, beat(1, 3, 5, 0));

        follower.receive(N2, new DataLost(1, 3));

        assertThat(follower.effects).hasOnlyElementsOfType(RaftEffect.DataLost.class).hasSize(1);
    }

    @Test
    void aLossReportOfAnEarlierTermIsIgnored() {
        RaftDriver follower = RaftDriver.fresh();
        follower.receive(N3, beat(2, 0, 1, 0));

        follower.receive(N2, new DataLost(1, 3));

        assertThat(follower.effects).noneMatch(RaftEffect.DataLost.class::isInstance);
    }

    @Test
    void aStateMachineAheadOfTheLogRevealsALoss() {
        RaftDriver follower =
                new RaftDriver(
                        restored(
                                hard(1, N2), LogPosition.ZERO, List.of(new TermStart(1, 1)), 2, 7));

        follower.step(new RaftInput.Opened(3));

        assertThat(follower.effects).anyMatch(RaftEffect.DataLost.class::isInstance);
    }
}
