package dev.quorate.internal.raft;

import static dev.quorate.internal.raft.RaftDriver.N2;
import static dev.quorate.internal.raft.RaftDriver.N3;
import static dev.quorate.internal.raft.RaftDriver.append;
import static dev.quorate.internal.raft.RaftDriver.beat;
import static dev.quorate.internal.raft.RaftDriver.entry;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.raft.RaftMessage.AppendAccepted;
import dev.quorate.internal.raft.RaftMessage.Heartbeat;
import dev.quorate.internal.raft.RaftMessage.HeartbeatReply;
import dev.quorate.types.LogPosition;
import dev.quorate.types.Member;
import org.junit.jupiter.api.Test;

/// The work that a busy group leaves out (ADR 29).
class RaftLoadTest {

    private static final RaftInput READ = new RaftInput.Read(42, false);

    private final RaftDriver leader = RaftDriver.fresh().elect();

    @Test
    void appendsReplaceFourOfFiveHeartbeatsOnceTheGroupIsBusy() {
        assertThat(heartbeatsAmongTwenty(() -> write(N2, N3))).isEqualTo(2 + 3);
    }

    @Test
    void allHeartbeatsAreSentWhileAFollowerDoesNotAcknowledge() {
        assertThat(heartbeatsAmongTwenty(() -> write(N2))).isEqualTo(20);
    }

    @Test
    void allHeartbeatsAreSentWhileTheLeaseIsInUse() {
        assertThat(
                        heartbeatsAmongTwenty(() -> {
                            write(N2, N3);
                            var _ = leader.raft.holdsLease(leader.now(), 1);
                        }))
                .isEqualTo(20);
    }

    @Test
    void frequentReadsAskOnlyTheFastestFollowerUntilItIsSilent() {
        leader.step(READ)
                .receive(N3, new HeartbeatReply(1, 1))
                .receive(N2, new HeartbeatReply(1, 1));

        leader.step(READ);
        assertThat(leader.sentTo(N3)).containsExactly(beat(1, 1, 2, 0));
        assertThat(leader.sentTo(N2)).isEmpty();

        leader.nowMillis += 20;
        leader.step(READ);
        assertThat(leader.sentTo(N2)).containsExactly(beat(1, 1, 3, 0));
        leader.receive(N2, new HeartbeatReply(1, 3));
        assertThat(leader.effects).filteredOn(RaftEffect.ReadReady.class::isInstance).hasSize(2);
    }

    @Test
    void aReadSendsANewCommitIndexToAllFollowers() {
        leader.step(READ).receive(N3, new HeartbeatReply(1, 1));
        write(N3);

        leader.step(READ);

        assertThat(leader.sentTo(N2)).containsExactly(beat(1, 2, 2, 0));
    }

    @Test
    void anUnusedFollowerAppliesAtAHeartbeatOrWhenItHasManyEntries() {
        RaftDriver follower = RaftDriver.fresh();
        follower.mayDeferApply = true;
        follower.receive(N2, append(1, LogPosition.ZERO, 1, entry(1, 1, "a"))).persistAll();
        assertThat(follower.applied()).isEmpty();

        assertThat(follower.receive(N2, beat(1, 1, 1, 0)).applied()).containsExactly(1L);
        follower.step(new RaftInput.Applied(1));

        int applied = 0;
        for (long index = 2; index <= 65; index++) {
            assertThat(applied).isZero();
            follower.receive(
                    N2, append(1, new LogPosition(1, index - 1), index, entry(1, index, "a")));
            applied = follower.applied().size();
            follower.persistAll();
        }
        assertThat(follower.raft.commitIndex()).isEqualTo(65);
        assertThat(applied).isEqualTo(63);
    }

    /// Runs something shortly before each of twenty heartbeats, and counts those that are sent.
    private long heartbeatsAmongTwenty(Runnable before) {
        leader.timeout()
                .receive(N2, new HeartbeatReply(1, 1))
                .receive(N3, new HeartbeatReply(1, 1));
        leader.step(new RaftInput.Applied(1));
        long sent = 0;
        for (int i = 0; i < 20; i++) {
            leader.nowMillis += 80;
            before.run();
            sent +=
                    leader.timeout().sentTo(N2).stream()
                            .filter(Heartbeat.class::isInstance)
                            .count();
        }
        return sent;
    }

    private void write(Member... acknowledging) {
        leader.propose("a").persistAll();
        for (Member follower : acknowledging) {
            leader.receive(follower, new AppendAccepted(1, leader.raft.lastPosition().index(), 1));
        }
    }
}
