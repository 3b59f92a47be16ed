package dev.quorate.internal.lane;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.MaskedReader;
import dev.quorate.api.StateMachine;
import dev.quorate.api.Viewable;
import dev.quorate.internal.read.GroupQuery;
import dev.quorate.internal.read.HeldViews;
import dev.quorate.internal.read.ViewRequest;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.NodeId;
import dev.quorate.types.SlotSet;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class MachineViewsTest {
    private final List<Integer> closed = new ArrayList<>();
    private int opened;
    private long nanos;
    private final MachineViews views =
            new MachineViews(
                    (StateMachine)
                            Proxy.newProxyInstance(
                                    getClass().getClassLoader(),
                                    new Class<?>[] {StateMachine.class, Viewable.class},
                                    (_, _, _) -> new NumberedView(++opened, closed)),
                    new HeldViews(() -> nanos));

    private record NumberedView(int number, List<Integer> closed)
            implements MaskedReader, AutoCloseable {
        @Override
        public Bytes read(Bytes query, SlotSet mask) {
            return Bytes.utf8(number + " in " + mask);
        }

        @Override
        public void close() {
            closed.add(number);
        }
    }

    private BytesReader ask(ViewRequest request, long nowMicros) {
        nanos = nowMicros * 1_000;
        return new BytesReader(
                views.answer(
                        (ViewRequest) GroupQuery.decode(request.encode()),
                        new StateMachine.QueryContext(0, 0, nowMicros, Long.MAX_VALUE)));
    }

    @Test
    void aViewIsOpenedOnceAndExpiresUnlessItIsRenewed() {
        LongStream.of(1, 1, 2).forEach(snapshot -> ask(new ViewRequest.Open(snapshot), 0));
        ask(new ViewRequest.Renew(1), 5);

        nanos = 10_000_000_000L;
        views.expire();

        assertThat(closed).containsExactly(2);
        assertThat(ask(new ViewRequest.Read(1, SlotSet.of(7), Bytes.EMPTY), 0).list())
                .containsExactly(Bytes.utf8("1 in 7"));
        assertThat(ask(new ViewRequest.Read(2, SlotSet.ALL, Bytes.EMPTY), 0).list()).isEmpty();
    }

    @Test
    void viewsAreLimitedAndClosedWithTheMachine() {
        LongStream.rangeClosed(0, MachineViews.KIND.countMax())
                .forEach(snapshot -> ask(new ViewRequest.Open(snapshot), 0));
        assertThat(closed).containsExactly(1);
        assertThat(views.revoke()).isTrue();
        assertThat(closed).hasSize(opened).doesNotHaveDuplicates();
    }

    @Test
    void nodesCountWhileTheyTakeSnapshots() {
        ask(new ViewRequest.Announce(new NodeId(1)), 0);
        assertThat(ask(new ViewRequest.Announce(new NodeId(2)), 0).i32()).isEqualTo(2);
        assertThat(ask(new ViewRequest.Announce(new NodeId(2)), 60_000_000).i32()).isEqualTo(1);
    }
}
