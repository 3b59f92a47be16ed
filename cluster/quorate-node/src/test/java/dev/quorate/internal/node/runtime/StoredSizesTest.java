package dev.quorate.internal.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.StateMachine;
import dev.quorate.api.StateMachineFactory;
import dev.quorate.internal.boundary.UserCode;
import dev.quorate.internal.placement.NodeLoad;
import dev.quorate.node.ClusterView;
import dev.quorate.types.ClusterId;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Sizes are measured by the lanes, for the groups with a replica on the node.
class StoredSizesTest {
    private static final NodeId SELF = new NodeId(1);
    private static final GroupId G1 = new GroupId(1);
    private static final GroupId G2 = new GroupId(2);
    private static final GroupId ELSEWHERE = new GroupId(3);
    private static final GroupId BROKEN = new GroupId(4);

    private final StoredSizes sizes = new StoredSizes(new Machines(), 2, UserCode.UNREPORTED);

    /// Each vShard has a hundred times its number.
    private static final class Machines implements StateMachineFactory {
        @Override
        public StateMachine open(GroupId group) {
            throw new AssertionError("only sizes are asked for");
        }

        @Override
        public List<Long> storedBytes(GroupId group, List<VShardId> vshards) {
            if (group.equals(BROKEN)) {
                throw new IllegalStateException("the storage of " + group + " has failed");
            }
            return vshards.stream().map(vshard -> 100L * vshard.value()).toList();
        }
    }

    private static ClusterView view() {
        return new ClusterView(
                new ClusterId(1, 2),
                SELF,
                1,
                List.of(),
                List.of(
                        group(G1, SELF),
                        group(G2, SELF),
                        group(ELSEWHERE, new NodeId(2)),
                        group(BROKEN, SELF)),
                List.of(G1, G2, ELSEWHERE, G1, BROKEN));
    }

    private static ClusterView.Group group(GroupId id, NodeId replica) {
        return new ClusterView.Group(id, List.of(replica), replica, 1);
    }

    private static NodeLoad.Stored stored(int vshard) {
        return new NodeLoad.Stored(new VShardId(vshard), 100L * vshard);
    }

    @Test
    void sizesAreCompleteWhenEachLaneHasMeasuredItsGroups() {
        sizes.measure(0);
        sizes.measure(1);
        assertThat(sizes.take()).as("not asked for").isEmpty();

        sizes.ask(view());
        sizes.measure(1);
        assertThat(sizes.take()).as("one lane is missing").isEmpty();

        sizes.measure(0);
        assertThat(sizes.take()).containsExactlyInAnyOrder(stored(0), stored(1), stored(3));
        assertThat(sizes.take()).as("taken before").isEmpty();
    }
}
