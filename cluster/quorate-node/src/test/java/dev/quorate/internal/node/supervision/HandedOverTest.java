package dev.quorate.internal.node.supervision;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.node.ClusterView;
import dev.quorate.node.ClusterView.Group;
import dev.quorate.node.ClusterView.Node;
import dev.quorate.node.ClusterView.Reach;
import dev.quorate.types.ClusterId;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class HandedOverTest {
    private static final NodeId SELF = new NodeId(1);
    private static final NodeId OTHER = new NodeId(2);

    private final HandedOver handedOver = new HandedOver();

    @Test
    void aGroupWaitsUntilAnotherNodeLeadsIt() {
        assertThat(handedOver.isComplete(view(SELF, true))).isFalse();
        assertThat(handedOver.isComplete(view(null, true))).isFalse();
        assertThat(handedOver.isComplete(view(OTHER, true))).isTrue();
    }

    @Test
    void nothingWaitsForAGroupThatNoOtherNodeCanLead() {
        assertThat(handedOver.isComplete(view(SELF, false))).isTrue();
    }

    @Test
    void aGroupThatOthersHaveLedIsNotWaitedFor() {
        assertThat(handedOver.isComplete(view(OTHER, true))).isTrue();
        assertThat(handedOver.isComplete(view(null, true))).isTrue();
    }

    private static ClusterView view(@Nullable NodeId leader, boolean isLinked) {
        return new ClusterView(
                new ClusterId(1, 2),
                SELF,
                1,
                List.of(
                        new Node(SELF, "active", "a:1", "", true, Reach.ALIVE),
                        new Node(OTHER, "active", "b:1", "", isLinked, Reach.ALIVE)),
                List.of(new Group(new GroupId(1), List.of(SELF, OTHER), leader, 1)),
                List.of());
    }
}
