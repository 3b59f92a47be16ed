package dev.quorate.internal.lane;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.StateMachine;
import dev.quorate.api.Viewable;
import dev.quorate.internal.core.NodeEffect;
import dev.quorate.internal.read.HeldViews;
import dev.quorate.internal.views.SharedView;
import dev.quorate.types.GroupId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Rule Q4: otherwise a query would read freed memory.
class ClosingMachinesTest {
    @Test
    void aMachineClosesAfterItsReadersAndItsEffectsFollowInOrder() {
        List<Object> events = new ArrayList<>();
        GroupId group = new GroupId(1);
        AutoCloseable content = () -> events.add("view closed");
        StateMachine machine =
                (StateMachine)
                        java.lang.reflect.Proxy.newProxyInstance(
                                getClass().getClassLoader(),
                                new Class<?>[] {StateMachine.class, Viewable.class},
                                (_, _, _) -> content);
        MachineViews views = new MachineViews(machine, new HeldViews(() -> 0));
        SharedView view = views.share((Viewable<?>) machine);
        view.hold(() -> events.add("reader cancelled"));
        assertThat(view.enter()).isTrue();
        ClosingMachines closing = new ClosingMachines();

        closing.close(group, views, () -> events.add("machine closed"));
        assertThat(closing.defers(new NodeEffect.Drop(group))).isTrue();
        assertThat(closing.defers(new NodeEffect.Drop(new GroupId(2)))).isFalse();
        closing.advance((effect, _) -> events.add(effect));
        assertThat(events).containsExactly("reader cancelled");
        assertThat(view.enter()).isFalse();

        view.exit();
        closing.advance((effect, _) -> events.add(effect));
        assertThat(events)
                .containsExactly(
                        "reader cancelled",
                        "view closed",
                        "machine closed",
                        new NodeEffect.Drop(group));
    }
}
