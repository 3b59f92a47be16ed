package dev.quorate.internal.raft;

import static dev.quorate.internal.raft.RaftDriver.N2;
import static dev.quorate.internal.raft.RaftDriver.N3;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.raft.RaftMessage.FollowerStatus;
import dev.quorate.internal.raft.RaftMessage.HeartbeatReply;
import dev.quorate.internal.raft.RaftMessage.TimeoutNow;
import org.junit.jupiter.api.Test;

/// A silent follower has reported no problem; it must not be preferred as the next leader for that.
class SilentSuccessorTest {
    @Test
    void aRetiringLeaderPrefersAnAnsweringFollowerWithoutSpace() {
        // given a follower without disk space, and one that has been silent for a while
        RaftDriver leader = RaftDriver.fresh().elect();
        leader.receive(N3, new HeartbeatReply(1, 1));
        for (int i = 0; i < 10; i++) {
            leader.timeout();
            leader.receive(N2, new HeartbeatReply(1, 0));
            leader.receive(N2, new FollowerStatus(1, 0, true, true));
        }

        // when
        leader.step(new RaftInput.Retire());

        // then
        assertThat(leader.sentTo(N2)).contains(new TimeoutNow(1));
    }
}
