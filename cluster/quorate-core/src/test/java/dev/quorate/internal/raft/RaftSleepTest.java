package dev.quorate.internal.raft;

import static dev.quorate.internal.raft.RaftDriver.N2;
import static dev.quorate.internal.raft.RaftDriver.N3;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.raft.RaftMessage.AppendAccepted;
import dev.quorate.internal.raft.RaftMessage.HeartbeatReply;
import dev.quorate.internal.raft.RaftMessage.SleepAgreed;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A leader that waits for the last follower's agreement to sleep.
///
/// Checks rule R13.
class RaftSleepTest {
    private static final SleepAgreed AGREED = new SleepAgreed(1, 1);

    private final RaftDriver leader = RaftDriver.fresh().elect();

    @BeforeEach
    void askToSleep() {
        leader.step(new RaftInput.Applied(1));
        leader.receive(N3, new AppendAccepted(1, 1, 0));
        for (int round = 1; round <= 5; round++) {
            leader.timeout().persistAll();
            leader.receive(N2, new HeartbeatReply(1, round));
            leader.receive(N3, new HeartbeatReply(1, round));
        }
        leader.step(new RaftInput.Sleep(1, 0));
        leader.receive(N2, AGREED);
    }

    @Test
    void itSleepsWhenAllHaveAgreed() {
        assertThat(leader.raft.isAsleep()).isFalse();

        leader.receive(N3, AGREED);

        assertThat(leader.raft.isAsleep()).isTrue();
    }

    @Test
    void aWakeUpBeforeTheLastAgreementIsNotLost() {
        leader.step(new RaftInput.Awake());

        leader.receive(N3, AGREED);

        assertThat(leader.raft.isAsleep()).isFalse();
        assertThat(leader.timeout().sentTo(N2))
                .hasAtLeastOneElementOfType(RaftMessage.Heartbeat.class);
    }
}
