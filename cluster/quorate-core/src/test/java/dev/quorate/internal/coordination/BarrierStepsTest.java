package dev.quorate.internal.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.coordination.CallResult.Done;
import dev.quorate.internal.coordination.CallResult.Missed;
import dev.quorate.internal.coordination.CoordinatedNodes.Link;
import dev.quorate.internal.coordination.CoordinatedNodes.Started;
import dev.quorate.internal.coordination.CoordinationCall.AwaitBarrier;
import dev.quorate.internal.types.ClusterVersion;
import org.junit.jupiter.api.Test;

class BarrierStepsTest {
    private static final AwaitBarrier PAIR = new AwaitBarrier("b", 2);
    private final CoordinatedNodes nodes = new CoordinatedNodes(ClusterVersion.V7);

    @Test
    void aPassedBarrierLeavesNothing() {
        Started first = nodes.one.start(PAIR, 9);
        nodes.two.done(PAIR);
        assertThat(first.await()).isInstanceOf(Done.class);
        nodes.run(1);
        assertThat(nodes.view().registry().values()).isEmpty();
    }

    /// The arrival of a second client, whose opening entry is kept back.
    private Started arriveSlowly() {
        Started second = nodes.two.start(PAIR, 5);
        while (nodes.view().registry().values().size() < 2) {
            nodes.step();
        }
        nodes.two.link = Link.SLOW;
        return second;
    }

    @Test
    void aClientThatHasGivenUpDoesNotCount() {
        Started first = nodes.one.start(PAIR, 1);
        nodes.run(0.5);
        Started second = arriveSlowly();
        assertThat(first.await()).isInstanceOf(Missed.class);
        nodes.two.deliver();
        nodes.two.link = Link.UP;
        assertThat(second.await()).isInstanceOf(Missed.class);
    }

    @Test
    void aClientThatWasCountedPassesDespiteItsLimit() {
        Started first = nodes.one.start(PAIR, 1);
        nodes.run(0.5);
        nodes.one.frozen = nodes.view();
        nodes.two.done(PAIR);
        nodes.run(1);
        nodes.one.frozen = null;
        assertThat(first.await()).isInstanceOf(Done.class);
    }

    @Test
    void anotherClientOpensIfTheLastOneDoesNot() {
        Started first = nodes.one.start(PAIR, 5);
        nodes.run(0.5);
        arriveSlowly();
        assertThat(first.await()).isInstanceOf(Done.class);
    }
}
