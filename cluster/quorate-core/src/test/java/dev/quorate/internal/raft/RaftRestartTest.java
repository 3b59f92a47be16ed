package dev.quorate.internal.raft;

import static dev.quorate.internal.raft.RaftDriver.N2;
import static dev.quorate.internal.raft.RaftDriver.beat;
import static dev.quorate.internal.raft.RaftDriver.hard;
import static dev.quorate.internal.raft.RaftDriver.restored;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.raft.RaftMessage.AppendRejected;
import dev.quorate.internal.raft.RaftMessage.AppendRequest;
import dev.quorate.internal.raft.Restored.TermStart;
import dev.quorate.types.LogPosition;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A replica that restarts in a term without new entries.
class RaftRestartTest {
    @Test
    void aRestartedFollowerLearnsTheCommitIndexWithoutANewEntry() {
        // given a follower that acknowledged two entries of term 1, and restarted
        Restored restored =
                restored(hard(1, N2), LogPosition.ZERO, List.of(new TermStart(1, 1)), 2, 7);
        RaftDriver follower = new RaftDriver(restored);

        // when the leader, which has nothing left to send, sends a heartbeat
        follower.receive(N2, beat(1, 2, 5, 0)).persistAll();

        // then it asks for a probe, and commits after the answer
        assertThat(follower.raft.commitIndex()).isZero();
        assertThat(follower.sentTo(N2)).contains(new AppendRejected(1, 3, 1, 2, 5));
        follower.receive(N2, new AppendRequest(1, new LogPosition(1, 2), List.of(), 2, 5, 0));
        assertThat(follower.raft.commitIndex()).isEqualTo(2);

        // and does not ask again
        follower.receive(N2, beat(1, 2, 6, 0));
        assertThat(follower.sentTo(N2)).noneMatch(message -> message instanceof AppendRejected);
    }
}
