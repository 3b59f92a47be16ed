package dev.quorate.internal.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Outcome;
import dev.quorate.api.Outcome.Code;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;

class MetadataPortTest {
    private static final Duration LONG = Duration.ofMinutes(5);
    private static final Outcome LEADERLESS = rejected(Code.NO_LEADER);
    private static final Outcome REFUSED = rejected(Code.REFUSED);
    private static final Outcome UNKNOWN = new Outcome.Unknown("the leader did not answer");

    @Test
    void aProposalIsRepeatedOnlyWhileThereIsNoLeader() {
        assertThat(firstAnswer(LONG, LEADERLESS, LEADERLESS, REFUSED, LEADERLESS))
                .isEqualTo(REFUSED);
        assertThat(firstAnswer(LONG, LEADERLESS, UNKNOWN, REFUSED)).isEqualTo(UNKNOWN);
        assertThat(firstAnswer(Duration.ZERO, LEADERLESS, REFUSED)).isEqualTo(LEADERLESS);
    }

    private static Outcome firstAnswer(Duration limit, Outcome... answers) {
        Deque<Outcome> left = new ArrayDeque<>(List.of(answers));
        return MetadataPort.untilLed(left::remove, limit, SystemScheduler.INSTANCE);
    }

    private static Outcome rejected(Code code) {
        return new Outcome.Rejected(code, Outcome.Retry.LATER, /* leader= */ null, "a test");
    }
}
