package dev.quorate.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.admin.ClientListener;
import dev.quorate.node.ClusterView;
import dev.quorate.node.Lifecycle;
import dev.quorate.types.ClusterId;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// When a load balancer may send requests to a node.
class ReadinessTest {
    private static final NodeId SELF = new NodeId(1);
    private static final Lifecycle READY = new Lifecycle.Ready(3);

    @ParameterizedTest
    @EnumSource(
            value = ClientListener.State.class,
            names = {"NONE", "OPEN"})
    void nodeThatKnowsAllLeadersIsReady(ClientListener.State listener) {
        assertThat(Readiness.of(view(SELF, SELF, SELF), READY, listener))
                .isEqualTo(new Readiness(true, null));
    }

    @Test
    void oneGroupWithoutALeaderDoesNotTakeTheNodeOutOfService() {
        Lifecycle degraded = new Lifecycle.Degraded("1 groups of this node have no known leader");

        assertThat(Readiness.of(view(SELF, null, SELF), degraded, ClientListener.State.OPEN))
                .isEqualTo(new Readiness(true, "1 group has no known leader: 1"));
    }

    @Test
    void nodeThatReachesNoGroupIsNotReady() {
        assertThat(Readiness.of(view(SELF, null, null), READY, ClientListener.State.OPEN))
                .isEqualTo(new Readiness(false, "2 groups have no known leader: 1, 2"));
    }

    @Test
    void emptyGroupsDoNotCount() {
        assertThat(
                        Readiness.of(
                                viewWithOwners(1, SELF, null, SELF),
                                READY,
                                ClientListener.State.OPEN))
                .isEqualTo(new Readiness(false, "1 group has no known leader: 1"));
        assertThat(
                        Readiness.of(
                                viewWithOwners(1, SELF, SELF, null),
                                READY,
                                ClientListener.State.OPEN))
                .isEqualTo(new Readiness(true, null));
    }

    @Test
    void troubleThatStopsNoGroupIsNamed() {
        Lifecycle slow = new Lifecycle.Degraded("the disk is slow");

        assertThat(Readiness.of(view(SELF, SELF), slow, ClientListener.State.OPEN))
                .isEqualTo(new Readiness(true, "the disk is slow"));
    }

    @Test
    void restartedNodeIsReadyAsSoonAsItsListenerIsOpen() {
        Lifecycle restarting = new Lifecycle.Restarting();
        ClusterView view = view(SELF, null, SELF);

        assertThat(Readiness.of(view, restarting, ClientListener.State.STARTING))
                .isEqualTo(new Readiness(false, "restarting"));
        assertThat(Readiness.of(view, restarting, ClientListener.State.NONE).ready()).isFalse();
        assertThat(Readiness.of(view, restarting, ClientListener.State.OPEN).ready()).isTrue();
        assertThat(Readiness.of(view, READY, ClientListener.State.STARTING))
                .isEqualTo(new Readiness(false, "the Redis listener is starting"));
    }

    @Test
    void nodeThatEndsIsNotReady() {
        ClusterView view = view(SELF, SELF);

        assertThat(Readiness.of(view, new Lifecycle.Draining(), ClientListener.State.OPEN))
                .isEqualTo(new Readiness(false, "draining"));
        assertThat(Readiness.of(view, new Lifecycle.Failed("no disk"), ClientListener.State.OPEN))
                .isEqualTo(new Readiness(false, "failed: no disk"));
    }

    /// @param leaders of the groups 0, 1, …; null for a group without a leader
    private static ClusterView view(@Nullable NodeId... leaders) {
        return viewWithOwners(leaders.length - 1, leaders);
    }

    /// @param owners how many of the groups own vShards
    private static ClusterView viewWithOwners(int owners, @Nullable NodeId... leaders) {
        List<ClusterView.Group> groups = new ArrayList<>();
        for (int i = 0; i < leaders.length; i++) {
            groups.add(new ClusterView.Group(new GroupId(i), List.of(SELF), leaders[i], 1));
        }
        return new ClusterView(
                new ClusterId(1, 1),
                SELF,
                1,
                List.of(),
                groups,
                IntStream.range(0, VShardId.COUNT)
                        .mapToObj(v -> new GroupId(1 + v % owners))
                        .toList());
    }
}
