package dev.quorate.internal.sim.operator;

import dev.quorate.internal.placement.NodeSteps;
import dev.quorate.internal.placement.Placement;
import dev.quorate.internal.placement.PlacementOptions;
import dev.quorate.internal.placement.SilentNodes;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.cluster.Invariants;
import dev.quorate.internal.sim.cluster.SimNode;
import dev.quorate.internal.sim.cluster.SimTicket;
import dev.quorate.internal.sim.invariant.GroupFacts;
import dev.quorate.internal.sim.world.World;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataEntry.DenyNode;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.NodeState;
import dev.quorate.metadata.TopologyChange;
import dev.quorate.metadata.VersionRange;
import dev.quorate.types.NodeId;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// Simulated operator who adds and removes nodes. Repeats each request until group 0 has recorded
/// it.
public final class MembershipOperator {
    private enum Request {
        JOIN,
        LEAVE,
        /// For a node that will not return.
        REMOVE,
    }

    private static final long AGAIN_NANOS = 700_000_000L;

    private final World world;
    private final List<SimNode> nodes;
    private final Operator operator;
    private final Prng random;
    private final TreeMap<NodeId, Request> requests = new TreeMap<>();

    public MembershipOperator(World world, List<SimNode> nodes, Operator operator) {
        this.world = world;
        this.nodes = nodes;
        this.operator = operator;
        random = world.random.fork();
    }

    /// Adds a node to the cluster.
    public void join(NodeId node) {
        request(node, Request.JOIN);
    }

    /// Moves all replicas away from a node and removes it.
    public void leave(NodeId node) {
        request(node, Request.LEAVE);
    }

    /// Removes a node that will not return.
    public void remove(NodeId node) {
        request(node, Request.REMOVE);
    }

    private void request(NodeId node, Request request) {
        world.event(node.value(), "request to " + request);
        boolean first = requests.isEmpty();
        requests.put(node, request);
        if (first) {
            ask();
        }
    }

    private void ask() {
        MetadataView view = operator.newestView();
        requests.forEach((node, request) -> {
            if (view != null && view.founded() && !isRecorded(view, node, request)) {
                SimNode through = random.pick(nodes);
                if (through.isUp()) {
                    operator.propose(through, entry(view, node, request));
                }
            }
        });
        world.events.after(AGAIN_NANOS / 2 + random.nextLong(AGAIN_NANOS), this::ask);
    }

    private static boolean isRecorded(MetadataView view, NodeId node, Request request) {
        NodeState state = view.topology().stateOf(node);
        return switch (request) {
            case JOIN -> state != null;
            case LEAVE, REMOVE ->
                    state == NodeState.DRAINING
                            || state == NodeState.DECOMMISSIONED
                            || state == NodeState.REMOVED;
        };
    }

    /// All other nodes that are down, as a failure detector would report them.
    private List<NodeId> silent(NodeId but) {
        return nodes.stream()
                .filter(node -> !node.isUp() && !node.id().equals(but))
                .map(SimNode::id)
                .toList();
    }

    private MetadataEntry entry(MetadataView view, NodeId node, Request request) {
        if (view.topology().stateOf(node) == null) {
            return joining(node);
        }
        return switch (request) {
            case JOIN -> joining(node);
            case LEAVE -> new TopologyChange.StartDecommission(node);
            case REMOVE ->
                    NodeSteps.removal(node, "it will not return", silent(node), DenyNode.Care.SAFE);
        };
    }

    private MetadataEntry joining(NodeId node) {
        return new TopologyChange.Join(
                SimTicket.record(node)
                        .withWire(new VersionRange(World.OLD_BUILD, world.firstBuild)));
    }

    /// Whether every request is completed and no placement step is left. Runs after every event, so
    /// cheap conditions come first.
    public boolean isDone(Invariants invariants) {
        MetadataView view = operator.newestView();
        return view != null
                && view.migrations().rows().isEmpty()
                && view.topology().nodes().stream()
                        .allMatch(node -> node.state() == NodeState.ACTIVE)
                && requests.entrySet().stream()
                        .allMatch(request ->
                                view.topology().stateOf(request.getKey())
                                        == goal(request.getValue()))
                && view.routing().groups().stream().allMatch(group -> isPlaced(group, invariants))
                && Placement.next(view, SilentNodes.NONE, PlacementOptions.DEFAULT).isEmpty();
    }

    private static NodeState goal(Request request) {
        return request == Request.JOIN ? NodeState.ACTIVE : NodeState.REMOVED;
    }

    private static boolean isPlaced(GroupInfo group, Invariants invariants) {
        return group.isSettled()
                && new HashSet<>(facts(group, invariants).configuration().voters())
                        .equals(new HashSet<>(group.members()));
    }

    private static GroupFacts facts(GroupInfo group, Invariants invariants) {
        return Objects.requireNonNull(invariants.groups().get(group.id()));
    }

    /// Unfinished requests and placement steps, for failure messages; empty if there are none.
    public String unfinished(Invariants invariants) {
        MetadataView view = operator.newestView();
        if (view == null) {
            return "all nodes are down";
        }
        StringBuilder text = new StringBuilder();
        for (NodeInfo node : view.topology().nodes()) {
            if (node.state() != NodeState.ACTIVE) {
                text.append(node.id()).append(" is ").append(node.state()).append("; ");
            }
        }
        requests.forEach((node, request) -> {
            if (view.topology().stateOf(node) != goal(request)) {
                text.append(node).append(" should ").append(request).append("; ");
            }
        });
        for (GroupInfo group : view.routing().groups()) {
            if (!isPlaced(group, invariants)) {
                GroupFacts facts = facts(group, invariants);
                text.append(group).append(" is on ").append(facts.configuration()).append("; ");
            }
        }
        Placement.next(view, SilentNodes.NONE, PlacementOptions.DEFAULT)
                .forEach(step -> text.append("next step: ").append(step).append("; "));
        view.migrations().rows().forEach(row -> text.append(row).append("; "));
        return text.toString();
    }

    /// Nodes that have left or are to leave.
    public List<NodeId> leavers() {
        return requests.entrySet().stream()
                .filter(request -> request.getValue() != Request.JOIN)
                .map(Map.Entry::getKey)
                .toList();
    }
}
