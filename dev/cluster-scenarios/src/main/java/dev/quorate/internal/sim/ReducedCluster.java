package dev.quorate.internal.sim;

import dev.quorate.internal.placement.NodeSteps;
import dev.quorate.internal.placement.Placement;
import dev.quorate.internal.placement.PlacementOptions;
import dev.quorate.internal.placement.PlacementStep;
import dev.quorate.internal.placement.SilentNodes;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataOutcome;
import dev.quorate.metadata.MetadataState;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.RoutingChange;
import dev.quorate.metadata.TopologyChange;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/// A cluster with the real rules of group 0 and the real placement, in which Raft is reduced to "a
/// connected majority of a group's voters commits".
final class ReducedCluster {
    final ClusterId id;
    final List<Bytes> founderKeys;
    private MetadataState state = MetadataState.EMPTY;
    private long configIndex;
    private long idleIndex;
    private Set<NodeId> idleWith = Set.of();

    /// Applies the founding entry without the vShards, which take most of the time.
    ReducedCluster(ClusterId id, List<Bytes> founderKeys, MetadataEntry.Batch founding) {
        this.id = id;
        this.founderKeys = founderKeys;
        List<MetadataEntry> entries =
                founding.entries().stream()
                        .filter(entry -> !(entry instanceof RoutingChange.ReassignVShard))
                        .toList();
        if (!apply(new MetadataEntry.Batch(entries))) {
            throw new IllegalStateException("the founding entry was rejected");
        }
    }

    MetadataView view() {
        return state.view();
    }

    /// Applies the entry; false if it is rejected.
    boolean apply(MetadataEntry entry) {
        MetadataState.Step step = state.apply(state.index() + 1, state.index() + 1, entry);
        state = step.state();
        return !(step.outcome() instanceof MetadataOutcome.Rejected);
    }

    boolean commitsWith(Predicate<NodeId> nodes) {
        return isMajority(
                Objects.requireNonNull(view().routing().group(GroupId.METADATA)).voters(), nodes);
    }

    static boolean isMajority(List<Member> voters, Predicate<NodeId> nodes) {
        return 2 * voters.stream().filter(voter -> nodes.test(voter.node())).count()
                > voters.size();
    }

    /// Lets connected nodes register their start, complete moves, and plan the next ones.
    void advance(Set<NodeId> connected) {
        if (idleIndex == state.index() && idleWith.equals(connected)) {
            return;
        }
        long before = state.index();
        Set<NodeId> silent = new TreeSet<>();
        for (NodeInfo node : view().topology().nodes()) {
            if (!connected.contains(node.id())) {
                silent.add(node.id());
            } else if (node.incarnation() == 0) {
                apply(new TopologyChange.Rejoin(node.withIncarnation(1)));
            }
        }
        view().routing().groups().forEach(group -> reconfigure(group, connected));
        List<PlacementStep> steps =
                Placement.next(
                        view(),
                        new SilentNodes(silent, silent, Set.of()),
                        PlacementOptions.DEFAULT);
        List<TopologyChange> changes = NodeSteps.next(view(), steps, connected);
        steps.forEach(step -> apply(step.entry()));
        changes.forEach(this::apply);
        if (state.index() == before) {
            idleIndex = before;
            idleWith = connected;
        }
    }

    private void reconfigure(GroupInfo group, Set<NodeId> connected) {
        boolean differs =
                !Set.copyOf(group.voters()).equals(Set.copyOf(group.members()))
                        || !Set.copyOf(group.learners()).equals(Set.copyOf(group.listeners()));
        boolean haveArrived =
                group.members().stream()
                        .allMatch(one ->
                                group.voters().contains(one) || connected.contains(one.node()));
        if (differs
                && haveArrived
                && isMajority(group.voters(), connected::contains)
                && isMajority(group.members(), connected::contains)) {
            apply(
                    new RoutingChange.ReportConfiguration(
                            group.id(),
                            ++configIndex,
                            group.members(),
                            List.of(),
                            group.listeners()));
        }
    }
}
