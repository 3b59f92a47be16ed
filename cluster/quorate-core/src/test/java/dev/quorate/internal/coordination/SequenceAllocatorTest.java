package dev.quorate.internal.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.coordination.CallResult.Done;
import dev.quorate.internal.coordination.CallResult.Refused;
import dev.quorate.internal.coordination.CoordinatedNodes.Link;
import dev.quorate.internal.coordination.CoordinatedNodes.Started;
import dev.quorate.internal.coordination.CoordinationCall.Next;
import dev.quorate.internal.coordination.CoordinationCall.Take;
import dev.quorate.internal.types.ClusterVersion;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SequenceAllocatorTest {
    private static final Take ONE = new Take("s", 1);
    private final CoordinatedNodes nodes = new CoordinatedNodes(ClusterVersion.V7);

    @Test
    void theCallsOfANodeShareAnEntry() {
        long before = nodes.view().index();
        List<Started> calls = new ArrayList<>();
        for (int i = 0; i < 16; i++) {
            calls.addAll(
                    List.of(
                            nodes.one.start(ONE, 9),
                            nodes.two.start(ONE, 9),
                            nodes.three.start(ONE, 9)));
        }
        assertThat(calls.stream().map(Started::value))
                .doesNotHaveDuplicates()
                .allMatch(number -> number >= 1 && number <= 48);
        assertThat(nodes.view().index() - before).isLessThanOrEqualTo(6);
    }

    @Test
    void aNodeThatLosesEveryRaceGetsItsTurn() {
        Started slow = nodes.two.start(ONE, 2);
        while (slow.result == null) {
            nodes.one.start(ONE, 2);
            nodes.step();
        }
        assertThat(slow.result).isInstanceOf(Done.class);
    }

    @Test
    void numbersWithAnUnknownOutcomeAreNotGivenOut() {
        nodes.one.link = Link.DELAYING;
        Started call = nodes.one.start(ONE, 9);
        long other = nodes.two.done(ONE).value();
        nodes.one.link = Link.UP;
        assertThat(call.value()).isNotEqualTo(other);
    }

    @Test
    void aBlockServesWithoutEntries() {
        assertThat(nodes.one.done(new Next("s")).value()).isEqualTo(1);
        assertThat(nodes.two.done(new Next("s")).value()).isEqualTo(1_001);
        assertThat(nodes.one.start(new Next("s"), 0).result).isEqualTo(new Done(2));
    }

    @Test
    void anExhaustedSequenceRefuses() {
        nodes.one.done(new Take("s", Long.MAX_VALUE));
        assertThat(nodes.one.start(ONE, 9).await()).isInstanceOf(Refused.class);
    }
}
