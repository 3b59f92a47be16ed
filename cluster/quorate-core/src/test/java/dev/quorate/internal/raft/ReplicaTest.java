package dev.quorate.internal.raft;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.internal.types.Moment;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// Checks that a replica makes on its own, whatever the other classes request.
class ReplicaTest {
    private final Replica replica =
            new Replica(
                    new RaftConfig(
                            RaftDriver.N1,
                            RaftDriver.THREE,
                            RaftDriver.N1.replica(),
                            RaftDriver.TIMING,
                            RaftConfig.Limits.DEFAULT),
                    new Random(7),
                    new Moment(0, 0),
                    Restored.NOTHING);

    @Test
    void thereIsOneVotePerTermForAnyRequest() {
        replica.campaignIn(1);

        assertThatThrownBy(() -> replica.voteFor(RaftDriver.N2.replica()))
                .isInstanceOf(InvariantBroken.class)
                .hasMessageContaining("second vote in term 1");
        assertThatCode(() -> replica.campaignIn(2)).doesNotThrowAnyException();
    }
}
