package dev.quorate.internal.raft;

import static dev.quorate.internal.raft.RaftDriver.N2;
import static dev.quorate.internal.raft.RaftDriver.N3;
import static dev.quorate.internal.raft.RaftDriver.beat;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.raft.RaftEffect.RoleName;
import dev.quorate.internal.raft.RaftMessage.HeartbeatReply;
import org.junit.jupiter.api.Test;

/// Processes that do not run for a while, as on a busy machine, are no reason for an election.
class RaftPauseTest {
    private final RaftDriver driver = RaftDriver.fresh();

    @Test
    void aFollowerThatWasPausedWaitsForTheMessagesInItsSockets() {
        // given a leader, and a pause of this process beyond the timeout
        driver.receive(N2, beat(1, 0, 0, 0)).persistAll();
        driver.nowMillis = driver.raft.nextDeadlineNanos() / 1_000_000 + 300;

        // when it runs again
        driver.step(new RaftInput.Wakeup());

        // then it waits for a heartbeat interval before it starts an election
        assertThat(driver.raft.role()).isEqualTo(RoleName.FOLLOWER);
        assertThat(driver.raft.nextDeadlineNanos() / 1_000_000 - driver.nowMillis).isEqualTo(100);
        driver.timeout();
        assertThat(driver.raft.role()).isEqualTo(RoleName.PRE_CANDIDATE);
    }

    @Test
    void aLeaderThatWasPausedAsksItsFollowersBeforeItStepsDown() {
        // given a leader whose followers answered its last check
        driver.elect();
        for (int beats = 0; beats < 10; beats++) {
            driver.timeout();
            driver.receive(N3, new HeartbeatReply(1, 0));
        }

        // when it does not run for several election timeouts
        driver.nowMillis += 3_000;
        driver.step(new RaftInput.Wakeup());
        driver.timeout();

        // then it leads on
        assertThat(driver.raft.isLeader()).isTrue();
        driver.receive(N3, new HeartbeatReply(1, 0));
        for (int beats = 0; beats < 3; beats++) {
            driver.timeout();
        }
        assertThat(driver.raft.isLeader()).isTrue();
    }

    @Test
    void theElectionTimeoutIsLongerThanTheLatestPausesOfTheLeader() {
        // given
        driver.receive(N2, beat(1, 0, 0, 0));
        assertThat(timeoutMillis()).isBetween(400L, 800L);

        // when a message of the leader is late
        driver.nowMillis += 390;
        driver.receive(N2, beat(1, 0, 0, 0));

        // then the next one may be later
        assertThat(timeoutMillis()).isBetween(780L, 1_180L);

        // and after half a minute without a pause, it is as before
        for (int i = 0; i < 310; i++) {
            driver.nowMillis += 100;
            driver.receive(N2, beat(1, 0, 0, 0));
        }
        assertThat(timeoutMillis()).isBetween(400L, 800L);
    }

    private long timeoutMillis() {
        return driver.raft.nextDeadlineNanos() / 1_000_000 - driver.nowMillis;
    }
}
