package dev.quorate.node;

import dev.quorate.api.Outcome;
import dev.quorate.internal.machine.CauseWords;
import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.internal.metadata.Majorities;
import dev.quorate.internal.node.identity.GroupZero;
import dev.quorate.internal.placement.NodeSteps;
import dev.quorate.internal.placement.Placement;
import dev.quorate.internal.placement.ReplicaMoves;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataEntry.DenyNode;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.MigrationStateTable;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.NodeState;
import dev.quorate.metadata.RegistryChange;
import dev.quorate.metadata.RegistryKey;
import dev.quorate.metadata.RegistryValue;
import dev.quorate.metadata.TopologyChange;
import dev.quorate.node.ClusterView.Reach;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Operators' changes to the cluster's nodes. The leader of group 0 carries them out. Thread-safe;
/// methods that change something wait for group 0.
public final class Membership {
    private static final String RECOVER =
            "Start the missing nodes. If a majority is permanently lost, stop the others and run"
                    + " `quorate recover`.";

    private static final Duration APPLIED_WAIT = Duration.ofSeconds(5);
    private static final int NAMED_MAX = 5;

    /// Its version changes with the labels of any node, and when one begins to leave.
    private static final RegistryKey LABELS = new RegistryKey("labels", "nodes", "");

    private final GroupZero groupZero;
    private final Supplier<ClusterView> seen;

    public Membership(GroupZero groupZero, Supplier<ClusterView> seen) {
        this.groupZero = groupZero;
        this.seen = seen;
    }

    /// One node of the cluster.
    ///
    /// @param state its state in the topology, as one word
    /// @param reach its state in the failure detector
    /// @param groups number of groups that have a replica on it or assigned to it
    /// @param leads number of groups that it leads
    public record Standing(
            NodeId id,
            String state,
            Reach reach,
            boolean linkUp,
            String links,
            String client,
            String admin,
            int groups,
            int leads) {}

    /// Whether an operation that may lose data is allowed.
    public enum Care {
        /// Refuse the operation if it may lose data.
        SAFE,
        /// Run the operation in any case.
        FORCED
    }

    /// All nodes of the cluster, by id, without those that left.
    public List<Standing> standings() {
        MetadataView view = groupZero.view();
        ClusterView cluster = seen.get();
        List<Standing> standings = new ArrayList<>();
        for (NodeInfo node : view.topology().nodes()) {
            ClusterView.Node known = cluster.node(node.id());
            long leads =
                    cluster.groups().stream()
                            .filter(group -> node.id().equals(group.leader()))
                            .count();
            standings.add(
                    new Standing(
                            node.id(),
                            node.state().name().toLowerCase(Locale.ROOT),
                            known == null ? Reach.UNKNOWN : known.reach(),
                            known != null && known.linkUp(),
                            node.linksAddress(),
                            node.clientAddress(),
                            node.addresses().getOrDefault("admin", ""),
                            NodeSteps.held(view, node.id()).size(),
                            (int) leads));
        }
        return standings;
    }

    /// Starts the removal of a working node: its replicas move to other nodes, then it leaves the
    /// cluster and stops.
    ///
    /// @throws MembershipRefused if the node cannot leave; the message gives the reason
    public void leave(NodeId node) {
        String otherwise = node + " was not asked to leave";
        MetadataView view;
        do {
            view = current(otherwise);
            NodeState state = known(view, node).state();
            if (state == NodeState.DRAINING || state == NodeState.DECOMMISSIONED) {
                return;
            }
            refuseIf(NodeSteps.blockers(view, node, lost(node)), node + " cannot leave");
        } while (!commitOn(view, new TopologyChange.StartDecommission(node), otherwise));
    }

    /// Cancels [#leave], and the moves away from the node that can still be undone.
    ///
    /// @throws MembershipRefused if it is too late
    public void stay(NodeId node) {
        boolean wasLeaving =
                known(current(node + " still leaves"), node).state() == NodeState.DRAINING;
        commit(new TopologyChange.CancelDecommission(node), node + " still leaves");
        for (MigrationStateTable.Row move : groupZero.view().migrations().rows()) {
            if (wasLeaving && move.origin().source().equals(node)) {
                // a move that is not aborted completes, which does no harm
                var _ = groupZero.propose(ReplicaMoves.abort(move, node + " stays in the cluster"));
            }
        }
    }

    /// Aborts the move of a group's replica to another node, and restores the group's placement.
    /// The cluster plans the move again if its cause remains, unless `cluster.placement` is
    /// `paused`.
    ///
    /// @throws MembershipRefused if no replica is moving, or the move cannot be undone any more
    public void cancelMove(GroupId group) {
        MetadataView view = current("The move of " + group + " was not cancelled");
        MigrationStateTable.Row move = view.migrations().rowOf(group);
        if (move == null) {
            throw new MembershipRefused(
                    view.version() < MigrationStateTable.VERSION
                            ? "Moves of replicas can be cancelled once the upgrade of the cluster"
                                    + " is finalized."
                            : "No replica of %s is moving. `quorate why %s` shows its last moves."
                                    .formatted(group, group));
        }
        commit(
                ReplicaMoves.abort(move, "cancelled on request"),
                "The move of " + group + " was not cancelled");
    }

    /// Labels of a node for the placement of replicas, such as `zone`; none if it has left.
    public SortedMap<String, String> labels(NodeId node) {
        NodeInfo known = groupZero.view().topology().node(node);
        return known == null ? new TreeMap<>() : known.labels();
    }

    /// Changes labels of a node. Replicas of a group move until they are in different zones.
    ///
    /// @param changes new values by label; an empty one removes the label
    /// @return all labels that the node has now
    /// @throws MembershipRefused if there is no such node, or group 0 does not answer
    public SortedMap<String, String> label(NodeId node, Map<String, String> changes) {
        String unchanged = "The labels of " + node + " were not changed";
        if (changes.containsKey(NodeInfo.VOTER)) {
            throw new MembershipRefused(
                    unchanged + ": the label voter follows from cluster.role when a node joins.");
        }
        return label(node, changes, unchanged, _ -> {});
    }

    /// @param check throws if the view does not allow the change
    private SortedMap<String, String> label(
            NodeId node,
            Map<String, String> changes,
            String otherwise,
            Consumer<MetadataView> check) {
        while (true) {
            MetadataView view = current(otherwise);
            SortedMap<String, String> labels = new TreeMap<>(known(view, node).labels());
            check.accept(view);
            labels.putAll(changes);
            labels.values().removeIf(String::isEmpty);
            if (commitOn(view, new TopologyChange.ChangeLabels(node, labels), otherwise)) {
                return labels;
            }
        }
    }

    /// Commits a change that was decided on a view.
    ///
    /// @return false if another such change has come first, so that it must be decided again
    private boolean commitOn(MetadataView view, MetadataEntry change, String otherwise) {
        MetadataEntry guarded =
                new MetadataEntry.Batch(
                        List.of(
                                new RegistryChange.Put(
                                        LABELS,
                                        Bytes.EMPTY,
                                        /* owner= */ null,
                                        labelsVersion(view)),
                                change));
        Outcome outcome = groupZero.propose(guarded);
        if (outcome instanceof Outcome.Rejected
                && labelsVersion(current(otherwise)) != labelsVersion(view)) {
            return false;
        }
        requireApplied(outcome, otherwise);
        return true;
    }

    private static long labelsVersion(MetadataView view) {
        RegistryValue value = view.registry().value(LABELS);
        return value == null ? RegistryChange.ABSENT : value.changedIndex();
    }

    /// The view with every change that was made before the call, on any node.
    private MetadataView current(String otherwise) {
        MetadataView view = groupZero.confirmed(APPLIED_WAIT);
        if (view == null) {
            String lost = groupZero.lostQuorum();
            throw new MembershipRefused(
                    otherwise
                            + ": group 0 does not answer"
                            + (lost.isEmpty() ? ". Retry later." : "; " + lost + ". " + RECOVER));
        }
        return view;
    }

    /// Hands over all leaderships of a node that keeps running, for its maintenance. It keeps its
    /// replicas, and leads no group until [#endDrain], also after restarts; only if no other
    /// replica of a group can win an election, it may lead that group for a while.
    ///
    /// @throws MembershipRefused if only this node can lead some group, or placement is paused
    public void drain(NodeId node) {
        var _ =
                label(
                        node,
                        Map.of(NodeInfo.LEADER, NodeInfo.NO),
                        node + " was not drained",
                        view -> requireDrainable(view, node));
    }

    private void requireDrainable(MetadataView view, NodeId node) {
        if (Placement.PAUSED.equals(view.settings().get(ClusterSettings.PLACEMENT))) {
            throw new MembershipRefused(
                    node
                            + " was not drained: the setting cluster.placement is \"paused\", so no"
                            + " leadership is handed over. Set it to \"auto\".");
        }
        refuseIf(NodeSteps.drainBlockers(view, node, lost(node)), node + " was not drained");
    }

    /// Ends [#drain]: the node gets its share of the leaderships again.
    ///
    /// @throws MembershipRefused if there is no such node, or group 0 does not answer
    public void endDrain(NodeId node) {
        label(node, Map.of(NodeInfo.LEADER, ""));
    }

    /// Removes a node that will not return: it is denied access, and its replicas are replaced.
    ///
    /// @param reason for the audit log
    /// @throws MembershipRefused if it answers, or a group would lose its majority, unless `care`
    ///   is [Care#FORCED]
    public void remove(NodeId node, String reason, Care care) {
        MetadataView view = groupZero.view();
        known(view, node);
        if (node.equals(seen.get().self())) {
            throw new MembershipRefused(
                    "A node cannot remove itself: let it leave, or run the command on another"
                            + " node.");
        }
        requireQuorum(view, node);
        if (care == Care.SAFE) {
            ClusterView.Node there = seen.get().node(node);
            if (there != null && there.linkUp() && there.reach() != Reach.DEAD) {
                throw new MembershipRefused(
                        node
                                + " was not removed: it still answers. Let it leave instead, which"
                                + " loses no data, or force the removal.");
            }
            refuseIf(
                    NodeSteps.removalBlockers(view, node, lost(node)),
                    node + " was not removed",
                    Majorities.strandedWithout(view, node, lost(node)).isEmpty()
                            ? ""
                            : " " + RECOVER);
        }
        // checked again when the entry is applied, because other removals may run at the same time
        DenyNode.Care judged = care == Care.SAFE ? DenyNode.Care.SAFE : DenyNode.Care.FORCED;
        commit(NodeSteps.removal(node, reason, lost(node), judged), node + " was not removed");
    }

    /// A removal is an entry of group 0, so not even a forced one works without its quorum.
    private void requireQuorum(MetadataView view, NodeId removed) {
        List<NodeId> voters =
                Objects.requireNonNull(view.routing().group(GroupId.METADATA)).voters().stream()
                        .map(Member::node)
                        .toList();
        List<NodeId> missing =
                seen.get().nodes().stream()
                        .filter(node -> !node.linkUp() && voters.contains(node.id()))
                        .map(ClusterView.Node::id)
                        .toList();
        if (2 * missing.size() >= voters.size()) {
            throw new MembershipRefused(
                    removed
                            + " was not removed: g0 has no majority of its voters without "
                            + missing
                            + ". "
                            + RECOVER);
        }
    }

    private static NodeInfo known(MetadataView view, NodeId node) {
        NodeInfo known = view.topology().node(node);
        if (known == null) {
            throw new MembershipRefused("There is no node " + node.value() + " in this cluster.");
        }
        return known;
    }

    /// Other nodes that the failure detector considers dead.
    private List<NodeId> lost(NodeId but) {
        return seen.get().nodes().stream()
                .filter(node -> node.reach() == Reach.DEAD && !node.id().equals(but))
                .map(ClusterView.Node::id)
                .toList();
    }

    private static void refuseIf(List<NodeSteps.Blocker> blockers, String what) {
        refuseIf(blockers, what, "");
    }

    private static void refuseIf(List<NodeSteps.Blocker> blockers, String what, String remedy) {
        if (!blockers.isEmpty()) {
            String named =
                    blockers.stream()
                            .limit(NAMED_MAX)
                            .map(NodeSteps.Blocker::sentence)
                            .collect(Collectors.joining("; "));
            throw new MembershipRefused(
                    what
                            + ": "
                            + named
                            + (blockers.size() > NAMED_MAX
                                    ? "; and the same for "
                                            + (blockers.size() - NAMED_MAX)
                                            + " more."
                                    : ".")
                            + remedy);
        }
    }

    private void commit(MetadataEntry entry, String otherwise) {
        requireApplied(groupZero.propose(entry), otherwise);
    }

    private void requireApplied(Outcome outcome, String otherwise) {
        switch (outcome) {
            case Outcome.Applied(_, var position, _, _, _) ->
                    groupZero.await(position.index(), APPLIED_WAIT);
            case Outcome.Rejected refused ->
                    throw new MembershipRefused(
                            otherwise + ": " + refused.sentence() + remedyOf(outcome));
            case Outcome.Unknown(String sentence) ->
                    throw new MembershipRefused(
                            otherwise
                                    + ", or the outcome is unknown: "
                                    + sentence
                                    + remedyOf(outcome)
                                    + " Check the status and retry.");
        }
    }

    /// The quorum may be lost although [#requireQuorum] has not seen it yet.
    private static String remedyOf(Outcome failure) {
        return CauseWords.causeOf(failure) == Outcome.Cause.NO_QUORUM ? ". " + RECOVER : ".";
    }
}
