package dev.quorate.internal.placement;

import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataOutcome;
import dev.quorate.metadata.MetadataState;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.RoutingChange;
import dev.quorate.metadata.TopologyChange;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Plays what would happen to the replicas if nodes left or failed: runs the placement on a copy of
/// the metadata, as if each of its steps succeeded at once.
public final class WhatIf {
    private static final int ROUNDS_MAX = 1_000;

    /// All moves at once: only the result counts, not the time.
    private static final PlacementOptions AT_ONCE =
            new PlacementOptions(PlacementOptions.DEFAULT.metadataMembersMax(), 1 << 20, 1 << 20);

    /// What would happen.
    ///
    /// @param gone the nodes that leave or fail
    /// @param blocked groups that would lose their majority, or whose replicas have nowhere to go
    /// @param moves replicas of data that would be copied to other nodes
    /// @param margin how many voters more the weakest group could lose and keep its majority;
    ///   negative if it has none
    public record Outcome(List<NodeId> gone, List<GroupId> blocked, int moves, int margin) {
        public Outcome {
            gone = List.copyOf(gone);
            blocked = List.copyOf(blocked);
        }
    }

    private final Set<NodeId> gone;
    private final SilentNodes silence;
    private final Set<GroupId> blocked = new TreeSet<>();
    private MetadataState state;
    private int moves;
    private int margin = Integer.MAX_VALUE;

    private WhatIf(MetadataView view, Set<NodeId> lost) {
        state = new MetadataState(view);
        gone = lost;
        silence = SilentNodes.lost(lost);
    }

    /// A node leaves the cluster in good order.
    ///
    /// @param down other nodes that do not answer
    /// @throws IllegalArgumentException if it is not a node, or leaves already
    public static Outcome decommission(MetadataView view, NodeId node, List<NodeId> down) {
        WhatIf future = new WhatIf(view, Set.copyOf(down));
        MetadataState.Step step = future.apply(new TopologyChange.StartDecommission(node));
        if (step.state().view().topology().equals(view.topology())) {
            throw new IllegalArgumentException(
                    step.outcome() instanceof MetadataOutcome.Rejected refused
                            ? node + " cannot leave: " + refused.sentence()
                            : node + " is leaving already");
        }
        for (NodeSteps.Blocker blocker : NodeSteps.blockers(view, node, down)) {
            future.blocked.add(blocker.group().id());
        }
        future.measure();
        future.converge();
        for (GroupInfo group : future.state.view().routing().groups()) {
            if (!group.id().equals(GroupId.METADATA) && group.involves(node)) {
                future.blocked.add(group.id());
            }
        }
        return future.outcome(Set.of(node));
    }

    /// All nodes with this label `zone` fail for ever.
    ///
    /// @param down nodes that do not answer
    /// @throws IllegalArgumentException if there are none
    public static Outcome loseZone(MetadataView view, String zone, List<NodeId> down) {
        Set<NodeId> lost = new TreeSet<>();
        for (NodeInfo node : view.topology().nodes()) {
            if (zone.equals(node.labels().get("zone"))) {
                lost.add(node.id());
            }
        }
        if (lost.isEmpty()) {
            throw new IllegalArgumentException("no node has the label zone=" + zone);
        }
        Set<NodeId> all = new TreeSet<>(lost);
        all.addAll(down);
        WhatIf future = new WhatIf(view, all);
        future.measure();
        future.converge();
        return future.outcome(lost);
    }

    private Outcome outcome(Set<NodeId> leavers) {
        return new Outcome(leavers.stream().sorted().toList(), List.copyOf(blocked), moves, margin);
    }

    private MetadataState.Step apply(MetadataEntry entry) {
        MetadataState.Step step = state.apply(state.index() + 1, state.view().stampMicros(), entry);
        state = step.state();
        return step;
    }

    private void converge() {
        for (int round = 0; round < ROUNDS_MAX; round++) {
            List<PlacementStep> steps = Placement.next(state.view(), silence, AT_ONCE);
            if (steps.isEmpty()) {
                return;
            }
            for (PlacementStep step : steps) {
                GroupInfo before = state.view().routing().group(step.group());
                boolean isCopied =
                        before != null
                                && !step.group().equals(GroupId.METADATA)
                                && !before.members().containsAll(step.members());
                moves += isCopied ? 1 : 0;
            }
            apply(Placement.batch(steps, 0));
            state.view().routing().groups().forEach(this::complete);
            measure();
        }
    }

    /// Completes the move of a group that can commit it.
    private void complete(GroupInfo group) {
        if (!group.isSettled() && margin(group) >= 0) {
            apply(
                    new RoutingChange.ReportConfiguration(
                            group.id(),
                            group.configIndex() + 1,
                            group.members(),
                            List.of(),
                            group.listeners()));
        }
    }

    private void measure() {
        for (GroupInfo group : state.view().routing().groups()) {
            int own = margin(group);
            margin = Math.min(margin, own);
            if (own < 0) {
                blocked.add(group.id());
            }
        }
    }

    private int margin(GroupInfo group) {
        List<Member> voters = group.voters();
        int present =
                (int)
                        voters.stream()
                                .filter(voter -> !gone.contains(voter.node()))
                                .filter(voter -> !group.isQuarantined(voter.replica()))
                                .count();
        return present - (voters.size() / 2 + 1);
    }
}
