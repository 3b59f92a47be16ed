package dev.quorate.internal.placement;

import dev.quorate.internal.metadata.Majorities;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataEntry.DenyNode;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.TopologyChange;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/// Decides the state changes of nodes that join or leave the cluster. A pure function of the view,
/// like [Placement].
public final class NodeSteps {
    /// A group that prevents a node from leaving, and the reason as a sentence for the operator.
    public record Blocker(GroupInfo group, String sentence) {}

    private NodeSteps() {}

    /// The state changes to propose now.
    ///
    /// @param placed the result of [Placement#next] for the same view: a node that is still to get
    ///   replicas is not promoted yet
    /// @param upToDate nodes whose replica of group 0 is up to date
    public static List<TopologyChange> next(
            MetadataView view, List<PlacementStep> placed, Collection<NodeId> upToDate) {
        List<TopologyChange> changes = new ArrayList<>();
        for (NodeInfo node : view.topology().nodes()) {
            NodeId id = node.id();
            switch (node.state()) {
                case JOINING -> {
                    if (upToDate.contains(id)) {
                        changes.add(new TopologyChange.StartLearning(id));
                    }
                }
                case LEARNER -> {
                    boolean getsReplicas = placed.stream().anyMatch(step -> id.equals(step.to()));
                    if (!getsReplicas && upToDate.contains(id) && hasArrived(view, id)) {
                        changes.add(new TopologyChange.PromoteToVoter(id));
                    }
                }
                case DRAINING -> {
                    if (held(view, id).isEmpty()) {
                        changes.add(new TopologyChange.FinishDecommission(id));
                    }
                }
                case DECOMMISSIONED -> changes.add(new TopologyChange.Leave(id));
                case ACTIVE, REMOVED -> {}
            }
        }
        return List.copyOf(changes);
    }

    /// The groups in which the node still has a replica; empty once it is drained.
    public static List<GroupInfo> held(MetadataView view, NodeId node) {
        return view.routing().groups().stream().filter(group -> group.involves(node)).toList();
    }

    /// The groups that prevent the node from being drained; none if it may be decommissioned.
    ///
    /// @param lost nodes that have not answered for too long
    public static List<Blocker> blockers(MetadataView view, NodeId node, List<NodeId> lost) {
        NodeInventory inventory = new NodeInventory(view, SilentNodes.lost(lost));
        int needed = Placement.replicationFactor(view);
        List<Blocker> blockers = new ArrayList<>();
        for (GroupInfo group : held(view, node)) {
            boolean onlyListens =
                    group.id().equals(GroupId.METADATA) && group.memberOn(node) == null;
            // a node outside the constraints may always leave for one that is no better
            boolean isAllowed = inventory.isAllowed(group, node);
            long others =
                    inventory.usable().stream()
                            .filter(other -> !other.equals(node))
                            .filter(other -> !isAllowed || inventory.isAllowed(group, other))
                            .count();
            if (others < needed && !onlyListens) {
                blockers.add(
                        new Blocker(
                                group,
                                group.id()
                                        + " needs "
                                        + needed
                                        + " nodes and without "
                                        + node
                                        + " only "
                                        + others
                                        + " can take replicas"
                                        + (inventory.hasConstraints()
                                                ? " within the constraints"
                                                : "")));
            }
        }
        return List.copyOf(blockers);
    }

    /// The groups that only this node can lead; none if all its leaderships can be handed over.
    ///
    /// @param lost nodes that do not answer
    public static List<Blocker> drainBlockers(MetadataView view, NodeId node, List<NodeId> lost) {
        NodeInventory inventory = new NodeInventory(view, SilentNodes.lost(lost));
        return view.routing().groups().stream()
                .filter(group -> group.memberOn(node) != null)
                .filter(group ->
                        group.members().stream()
                                .filter(member -> !member.node().equals(node))
                                .noneMatch(member -> inventory.mayLead(group, member)))
                .map(group ->
                        new Blocker(group, "no other node with a replica can lead " + group.id()))
                .toList();
    }

    /// The groups that would permanently lose their majority of voters if the node did not return;
    /// none if it may be removed. When the entry of [#removal] is applied, the same rule is checked
    /// again.
    ///
    /// @param silent other nodes that do not answer
    public static List<Blocker> removalBlockers(
            MetadataView view, NodeId node, Collection<NodeId> silent) {
        return Majorities.strandedWithout(view, node, silent).stream()
                .map(stranded -> new Blocker(stranded.group(), stranded.sentence()))
                .toList();
    }

    /// The entry that removes a node which will not return: it revokes the node's keys, so that it
    /// cannot return, and has its replicas replaced.
    ///
    /// @param reason for the audit log
    /// @param silent other nodes that do not answer
    /// @param care whether a group may be left without a majority
    public static MetadataEntry removal(
            NodeId node, String reason, Collection<NodeId> silent, DenyNode.Care care) {
        return new MetadataEntry.Batch(
                List.of(
                        new DenyNode(node, reason, silent, care),
                        new TopologyChange.StartDecommission(node)));
    }

    /// Whether the node votes in every group that is placed on it.
    private static boolean hasArrived(MetadataView view, NodeId node) {
        for (GroupInfo group : view.routing().groups()) {
            var member = group.memberOn(node);
            if (member != null && !group.voters().contains(member)) {
                return false;
            }
        }
        return true;
    }
}
