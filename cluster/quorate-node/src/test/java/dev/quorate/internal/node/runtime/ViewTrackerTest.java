package dev.quorate.internal.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.metadata.ClientChange;
import dev.quorate.metadata.Founding;
import dev.quorate.metadata.MetadataState;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.VersionRange;
import dev.quorate.types.ClusterId;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ViewTrackerTest {
    private static final GroupId G1 = new GroupId(1);

    @Test
    void theViewFollowsChangesOfLeaders() {
        ClusterId cluster = new ClusterId(1, 2);
        ViewTracker view = new ViewTracker(cluster, new NodeId(1));
        List<NodeInfo> nodes =
                List.of(
                        NodeInfo.joining(new NodeId(1), "10.0.0.1:9000", ""),
                        NodeInfo.joining(new NodeId(2), "10.0.0.2:9000", ""));
        MetadataState founded =
                MetadataState.EMPTY.apply(1, 1, Founding.batch(cluster, nodes, 2, 2)).state();
        view.metadataChanged(founded.view());
        view.publish();
        assertThat(leaderOfG1(view)).isNull();

        view.leaderChanged(G1, 1, new NodeId(1));
        view.publish();
        assertThat(leaderOfG1(view)).isEqualTo(new NodeId(1));

        view.leaderChanged(G1, 2, new NodeId(2));
        view.publish();
        assertThat(leaderOfG1(view)).isEqualTo(new NodeId(2));
        assertThat(view.view().groups()).hasSize(3);
    }

    private static @Nullable NodeId leaderOfG1(ViewTracker view) {
        return Objects.requireNonNull(view.view().group(G1)).leader();
    }

    @Test
    void aGroupThatGoesOnIsNoTroubleAnyMore() {
        ViewTracker view = new ViewTracker(new ClusterId(1, 2), new NodeId(1));

        view.groupStopped(G1, "its state machine has failed");
        assertThat(view.trouble())
                .isEqualTo(
                        "1 groups have stopped on this node, first g1: its state machine has"
                                + " failed");

        view.groupRestored(G1);
        assertThat(view.trouble()).doesNotContain("stopped");
    }

    @Test
    void aClientSessionChangesOnlyTheEpoch() {
        ClusterId cluster = new ClusterId(1, 2);
        ViewTracker view = new ViewTracker(cluster, new NodeId(1));
        NodeInfo node =
                NodeInfo.joining(new NodeId(1), "10.0.0.1:9000", "")
                        .withWire(new VersionRange(ClusterVersion.V1, ClusterVersion.LATEST));
        MetadataState founded =
                MetadataState.EMPTY
                        .apply(1, 1, Founding.batch(cluster, List.of(node), 2, 1))
                        .state();
        view.metadataChanged(founded.view());
        assertThat(view.publish()).isTrue();

        view.metadataChanged(
                founded.apply(2, 2, new ClientChange.Open("shop", 7, 15_000_000)).state().view());
        assertThat(view.publish()).isFalse();
        assertThat(view.view().epoch()).isEqualTo(2);
    }
}
