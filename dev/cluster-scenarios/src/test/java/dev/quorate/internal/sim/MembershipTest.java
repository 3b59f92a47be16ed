package dev.quorate.internal.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeState;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Nodes join, leave and are removed, in simulated time.
class MembershipTest {
    private static final NodeId N1 = new NodeId(1);
    private static final NodeId N2 = new NodeId(2);
    private static final NodeId N3 = new NodeId(3);
    private static final NodeId N4 = new NodeId(4);
    private static final Duration SECOND = Duration.ofSeconds(1);

    @Test
    void aNodeThatJoinsUnderLoadGetsReplicas() {
        Simulation sim = cluster(1, 3, 6).startClients();

        NodeId joined = sim.join();
        sim.awaitPlacement();

        MetadataView view = sim.newestView();
        assertThat(view.topology().stateOf(joined)).isEqualTo(NodeState.ACTIVE);
        assertThat(groups(view, joined)).isBetween(4L, 5L);
        assertThat(zero(view).listeners()).hasSize(1);
    }

    @Test
    void aNodeThatJoinsAfterCompactionGetsGroupZeroAsASnapshot() {
        // given a group 0 whose log has been compacted
        SimConfig config = SimConfig.ordinary(3, 1).withCompactionAfter(1);
        Simulation sim = new Simulation("late", 2, config).startAll();
        for (int joiners = 0; joiners < 2; joiners++) {
            sim.join();
            sim.awaitPlacement();
        }

        NodeId last = sim.join();
        sim.awaitPlacement();

        assertThat(sim.newestView().topology().stateOf(last)).isEqualTo(NodeState.ACTIVE);
        assertThat(sim.fetched(last, GroupId.METADATA)).isPositive();
        // and a restarted node continues from its stored state, because the log no longer starts at
        // index 1
        for (NodeId id : List.of(N1, N2, N3, last)) {
            sim.crash(id).restart(id);
        }
        sim.awaitPlacement();
    }

    @Test
    void aFounderCanLeaveUnderLoad() {
        Simulation sim = cluster(3, 4, 6).startClients();

        sim.leave(N1).awaitPlacement();

        MetadataView view = sim.newestView();
        assertThat(view.topology().stateOf(N1)).isEqualTo(NodeState.REMOVED);
        assertThat(view.routing().groups()).noneMatch(group -> group.involves(N1));
        assertThat(zero(view).members()).hasSize(3);
    }

    @Test
    void aNodeLeavesOnlyWhenAnotherCanTakeItsReplicas() {
        // given three nodes and three replicas of each group
        Simulation sim = cluster(4, 3, 2).startClients();
        sim.leave(N3).run(SECOND.multipliedBy(10));
        assertThat(sim.newestView().topology().stateOf(N3)).isEqualTo(NodeState.DRAINING);
        assertThat(groups(sim.newestView(), N3)).isEqualTo(2);

        // when a fourth node joins
        sim.join();
        sim.awaitPlacement();

        assertThat(sim.newestView().topology().stateOf(N3)).isEqualTo(NodeState.REMOVED);
    }

    @Test
    void theReplicasOfASilentNodeAreReplacedAndItMayReturn() {
        // given a cluster that replaces replicas of a node after five seconds of silence
        SimConfig config = SimConfig.ordinary(4, 4).withReplicas(3);
        Simulation sim =
                new Simulation("lost", 5, config)
                        .replaceSilentNodesAfter(SECOND.multipliedBy(5))
                        .startAll();
        sim.startClients().run(SECOND);

        // when a node crashes
        sim.crash(N2);
        sim.runUntil(
                "every group to replace its replica",
                () ->
                        sim.newestView().routing().groups().stream()
                                .skip(1)
                                .noneMatch(group -> group.involves(N2)),
                SECOND.multipliedBy(60));

        // then it still belongs to the cluster, and gets replicas again after its return
        assertThat(sim.newestView().topology().stateOf(N2)).isEqualTo(NodeState.ACTIVE);
        sim.restart(N2).awaitPlacement();
        assertThat(groups(sim.newestView(), N2)).isBetween(2L, 4L);
    }

    @Test
    void aCrashedNodeIsRemovedAndAnotherGetsItsReplicas() {
        Simulation sim = cluster(6, 3, 3).startClients();
        sim.crash(N3).retire(N3);
        NodeId spare = sim.join();

        sim.remove(N3).awaitPlacement();

        MetadataView view = sim.newestView();
        assertThat(view.topology().stateOf(N3)).isEqualTo(NodeState.REMOVED);
        assertThat(groups(view, spare)).isEqualTo(3);
    }

    /// Rule R22: without tickets, two nodes that find no peer would found two clusters.
    @Test
    void fiveNodesStartedInAnyOrderFormOneClusterAndAWipedOneFoundsNothing() {
        for (int first = 1; first <= 5; first++) {
            SimConfig config = SimConfig.ordinary(5, 3).withReplicas(3);
            Simulation sim = new Simulation("order", 60 + first, config);
            for (int i = 0; i < 5; i++) {
                sim.restart(new NodeId(1 + (first + 2 * i) % 5)).run(Duration.ofMillis(40));
            }
            sim.settle();
            assertThat(sim.newestView().topology().nodes()).hasSize(5);
            // a node with a wiped disk belongs to no cluster until it joins again
            sim.wipe(N1).restart(N1).run(SECOND.multipliedBy(3)).requireOutsideCluster(N1);
        }
    }

    @Test
    void aClockThatIsAYearAheadDoesNotPreventAJoin() {
        // given a follower with a clock that is a year ahead (rule R14)
        Simulation sim = cluster(8, 3, 2).startClients();
        sim.jumpClock(N2, Duration.ofDays(365));

        NodeId joined = sim.join();
        sim.awaitPlacement();

        assertThat(sim.newestView().topology().stateOf(joined)).isEqualTo(NodeState.ACTIVE);
    }

    @Test
    void anAbandonedJoinLeavesNoReplica() {
        Simulation sim = cluster(9, 3, 2).startClients();
        NodeId joiner = sim.join();
        sim.runUntil(
                "the start of the join",
                () -> sim.newestView().topology().node(joiner) != null,
                SECOND.multipliedBy(10));
        sim.crash(joiner).retire(joiner);

        sim.leave(joiner).awaitPlacement();

        MetadataView view = sim.newestView();
        assertThat(view.topology().stateOf(joiner)).isEqualTo(NodeState.REMOVED);
        assertThat(zero(view).listeners()).isEmpty();
        assertThat(joiner).isEqualTo(N4);
    }

    @Test
    void groupZeroKeepsAnOddNumberOfVotersWhileNodesJoinAndLeave() {
        Simulation sim = cluster(10, 3, 2);
        List<Integer> sizes = new ArrayList<>();
        for (int joiners = 0; joiners < 3; joiners++) {
            sim.join();
            sim.awaitPlacement();
            sizes.add(zero(sim.newestView()).members().size());
        }
        assertThat(sizes).containsExactly(3, 5, 5);
        sim.leave(N1).awaitPlacement();
        assertThat(zero(sim.newestView()).members()).hasSize(5);
        sim.leave(N2).awaitPlacement();
        assertThat(zero(sim.newestView()).members()).hasSize(3);
    }

    @Test
    void aFounderThatRestartsAloneLeadsNoGroup() {
        Simulation sim = cluster(11, 3, 2);
        sim.join();
        sim.join();
        sim.awaitPlacement();
        for (long id = 1; id <= 5; id++) {
            sim.crash(new NodeId(id));
        }
        // reads of earlier data would need no leader
        long answered =
                sim.useProfile(new ClientProfile(0.2, 0.4, 0.2, /* weak= */ 0, 0.5))
                        .startClients()
                        .answered();

        sim.restart(N1).run(SECOND.multipliedBy(10));

        assertThat(sim.leader(GroupId.METADATA)).isEmpty();
        assertThat(sim.answered()).isEqualTo(answered);
        sim.awaitPlacement();
    }

    @ParameterizedTest(name = "seed {0}, {1} of them down")
    @CsvSource({"12, 0", "13, 0", "14, 1", "15, 1", "16, 1"})
    void concurrentRemovalsAreSerializedAndKeepEveryMajority(long seed, int dead) {
        // given one group on nodes 1, 2 and 3, and two more nodes
        Simulation sim = cluster(seed, 5, 1).startClients();
        if (dead > 0) {
            sim.crash(N2).retire(N2);
        }

        // when two operators remove one node each, independently of each other
        sim.remove(N2).remove(N3);
        sim.runUntil(
                "both removals",
                () -> {
                    requireMajorities(sim.newestView());
                    return gone(sim, N2) && gone(sim, N3);
                },
                SECOND.multipliedBy(120));
        sim.awaitPlacement();

        // then
        assertThat(sim.node(N3).isRetired()).isTrue();
    }

    @Test
    void aNodeRemovedDuringAPartitionStopsWhenItReconnects() {
        Simulation sim = cluster(23, 4, 3).startClients();
        sim.partition(N4).run(SECOND.multipliedBy(3));

        sim.remove(N4);
        sim.runUntil("its removal", () -> gone(sim, N4), SECOND.multipliedBy(60));
        assertThat(sim.node(N4).isRetired()).as("stopped before it is reconnected").isFalse();
        sim.heal();

        sim.runUntil("it to stop", () -> sim.node(N4).isRetired(), SECOND.multipliedBy(10));
        sim.awaitPlacement();
    }

    @Test
    void aNodeRemovedWhileItWasDownStopsAtItsNextStart() {
        Simulation sim = cluster(14, 4, 3).startClients();
        sim.crash(N4);
        sim.remove(N4);
        sim.runUntil("its removal", () -> gone(sim, N4), SECOND.multipliedBy(60));

        sim.restart(N4);

        sim.runUntil("it to stop", () -> sim.node(N4).isRetired(), SECOND.multipliedBy(10));
        sim.awaitPlacement();
    }

    private static boolean gone(Simulation sim, NodeId node) {
        return sim.newestView().topology().stateOf(node) == NodeState.REMOVED;
    }

    /// Checks that no group has lost its majority through removals.
    private static void requireMajorities(MetadataView view) {
        for (GroupInfo group : view.routing().groups()) {
            long denied =
                    group.voters().stream().filter(voter -> view.isRevoked(voter.node())).count();
            assertThat(2 * denied).as("%s", group).isLessThan(group.voters().size());
        }
    }

    private static Simulation cluster(long seed, int nodes, int groups) {
        SimConfig config = SimConfig.ordinary(nodes, groups).withReplicas(3);
        return new Simulation("membership-stories", seed, config).startAll().run(SECOND);
    }

    private static long groups(MetadataView view, NodeId node) {
        return view.routing().groups().stream()
                .filter(group -> !group.id().equals(GroupId.METADATA))
                .filter(group -> group.memberOn(node) != null)
                .count();
    }

    private static GroupInfo zero(MetadataView view) {
        return Objects.requireNonNull(view.routing().group(GroupId.METADATA));
    }
}
