package dev.quorate.internal.placement;

import dev.quorate.internal.metadata.DiskAlerts;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.NodeState;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/// Which nodes can host and lead replicas, and which of them may fail together.
final class NodeInventory {
    private final MetadataView view;
    private final Set<NodeId> present = new HashSet<>();
    private final Set<NodeId> full = new HashSet<>();
    private final TreeSet<NodeId> usable = new TreeSet<>();
    private final SilentNodes silence;
    private final PlacementConstraints constraints;

    NodeInventory(MetadataView view, SilentNodes silence) {
        this.view = view;
        this.silence = silence;
        constraints = new PlacementConstraints(view);
        for (NodeInfo node : view.topology().nodes()) {
            if (new DiskAlerts(view).of(node.id()) != null) {
                full.add(node.id());
            }
            if (!silence.lost().contains(node.id()) && !view.isRevoked(node.id())) {
                present.add(node.id());
                if (takesReplicas(node.state()) && !node.isObserver()) {
                    usable.add(node.id());
                }
            }
        }
    }

    /// Whether half of the nodes or more are lost or revoked. Observers do not count: they come and
    /// go with their applications.
    boolean isHalfLost() {
        List<NodeInfo> nodes =
                view.topology().nodes().stream().filter(node -> !node.isObserver()).toList();
        return 2 * nodes.stream().filter(node -> !isPresent(node.id())).count() >= nodes.size();
    }

    /// Nodes whose replicas are kept, ascending.
    List<NodeId> usable() {
        return List.copyOf(usable);
    }

    boolean isUsable(NodeId node) {
        return usable.contains(node);
    }

    /// Whether the node may get replicas now: a move to a node that does not answer, or whose disk
    /// is full, would not end.
    boolean isTarget(NodeId node) {
        return isUsable(node) && answers(node) && !full.contains(node);
    }

    /// Whether the node belongs to the cluster and is neither revoked nor lost.
    boolean isPresent(NodeId node) {
        return present.contains(node);
    }

    /// Whether the node answers at present.
    boolean answers(NodeId node) {
        return !silence.silent().contains(node);
    }

    /// Whether a replica that is moving to the node may still arrive soon.
    boolean isAwaited(NodeId node) {
        return isPresent(node) && !silence.away().contains(node);
    }

    /// Whether the group has a majority of present voters, so that it can commit changes.
    boolean hasMajority(GroupInfo group) {
        return isMajority(group.voters()) && isMajority(group.configuration().outgoing());
    }

    private boolean isMajority(List<Member> voters) {
        long presentCount = voters.stream().filter(voter -> isPresent(voter.node())).count();
        return voters.isEmpty() || 2 * presentCount > voters.size();
    }

    /// Whether the replica is kept: its node is usable and it has not lost its data.
    boolean isKept(GroupInfo group, Member member) {
        return isUsable(member.node()) && !group.isQuarantined(member.replica());
    }

    /// Whether the node leads no group because it is drained for maintenance.
    boolean isDrained(NodeId id) {
        NodeInfo node = view.topology().node(id);
        return node != null && node.isDrained();
    }

    /// Whether the node is a full member of the cluster.
    boolean isActive(NodeId id) {
        NodeInfo node = view.topology().node(id);
        return node != null && node.state() == NodeState.ACTIVE;
    }

    /// Whether a node without a replica of group 0 must get one, to follow the metadata. Only after
    /// the node has arrived: until then its token may be withdrawn or pass to another node.
    boolean mustLearn(NodeInfo node) {
        return switch (node.state()) {
            case JOINING -> isPresent(node.id()) && !view.tokens().isAwaited(node.id());
            case LEARNER, ACTIVE -> isPresent(node.id());
            case DRAINING, DECOMMISSIONED, REMOVED -> false;
        };
    }

    /// Whether a node may keep its replica of group 0 as a learner. A draining node keeps it until
    /// it hosts nothing else, and until the replica is a learner in the group's reported
    /// configuration: the group may already count it without having reported so, and the node would
    /// leave while it is a member.
    boolean mayLearn(GroupInfo zero, NodeInfo node) {
        return switch (node.state()) {
            case JOINING, LEARNER, ACTIVE -> !view.isRevoked(node.id());
            case DRAINING -> !isEmptied(zero, node.id()) || isBecomingLearner(zero, node.id());
            case DECOMMISSIONED, REMOVED -> false;
        };
    }

    private static boolean isBecomingLearner(GroupInfo zero, NodeId node) {
        return zero.listeners().stream()
                .anyMatch(one -> one.node().equals(node) && !zero.learners().contains(one));
    }

    private boolean isEmptied(GroupInfo zero, NodeId node) {
        List<Member> voters = new ArrayList<>(zero.voters());
        voters.addAll(zero.configuration().outgoing());
        return zero.memberOn(node) == null
                && voters.stream().noneMatch(voter -> voter.node().equals(node))
                && view.routing().groups().stream()
                        .allMatch(group -> group.equals(zero) || !group.involves(node));
    }

    /// Whether the replica is eligible as leader now.
    boolean mayLead(GroupInfo group, Member member) {
        NodeInfo node = view.topology().node(member.node());
        return node != null
                && node.state() == NodeState.ACTIVE
                && !node.isDrained()
                && isKept(group, member)
                && group.voters().contains(member);
    }

    /// Whether the replica is eligible as leader and its node answers.
    boolean mayTakeOver(GroupInfo group, Member member) {
        return mayLead(group, member) && answers(member.node());
    }

    /// The failure domain of the node: its zone, or else its rack; without either, the node itself.
    String domain(NodeId id) {
        NodeInfo node = view.topology().node(id);
        if (node == null) {
            return id.toString();
        }
        String zone = node.labels().get("zone");
        return Objects.requireNonNullElse(
                zone, Objects.requireNonNullElse(node.labels().get("rack"), id.toString()));
    }

    /// Number of other nodes in the node's failure domain.
    int neighbours(List<NodeId> nodes, NodeId node) {
        String domain = domain(node);
        int count = 0;
        for (NodeId other : nodes) {
            if (!other.equals(node) && domain(other).equals(domain)) {
                count++;
            }
        }
        return count;
    }

    /// How badly the node suits the group beside its replicas on `nodes`: by the number of
    /// neighbours, but any suitable node is better than one that violates the group's constraints.
    int misfit(GroupInfo group, List<NodeId> nodes, NodeId node) {
        return neighbours(nodes, node)
                + (constraints.allow(group.id(), node) ? 0 : GroupInfo.MEMBERS_MAX);
    }

    /// Whether the node satisfies the operator's conditions on leaders.
    boolean isPreferredAsLeader(NodeId node) {
        return constraints.prefersAsLeader(node);
    }

    /// Whether any group has constraints.
    boolean hasConstraints() {
        return !constraints.isEmpty();
    }

    /// Whether the node satisfies the group's constraints.
    boolean isAllowed(GroupInfo group, NodeId node) {
        return constraints.allow(group.id(), node);
    }

    private static boolean takesReplicas(NodeState state) {
        return switch (state) {
            case LEARNER, ACTIVE -> true;
            case JOINING, DRAINING, DECOMMISSIONED, REMOVED -> false;
        };
    }
}
