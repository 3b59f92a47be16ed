package dev.quorate.internal.placement;

import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.internal.placement.PlacementStep.Reason;
import dev.quorate.metadata.Decision;
import dev.quorate.metadata.Founding;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Places replicas, one small step at a time.
///
/// A group changes only after its previous step is complete, a new replica is added before an old
/// one is removed, and a healthy replica moves only to balance the cluster. So no step makes a
/// group fall below its replication factor, whichever node takes it and whenever. Equal views give
/// equal steps; a balanced cluster gives none.
///
/// A replica that must go but has no target is removed only if enough others remain.
public final class Placement {
    /// Value of [ClusterSettings#PLACEMENT] that stops all steps except those that add nodes to
    /// group 0 as learners.
    public static final String PAUSED = "paused";

    private final MetadataView view;
    private final PlacementPlan plan;
    private final NodeInventory inventory;
    private final PlacementOptions options;
    private final int replicationFactor;

    /// Whether a rolling upgrade is in progress. It restarts nodes one by one, so only necessary
    /// moves are made, and absent nodes are expected to return.
    private final boolean upgrading;

    private Placement(MetadataView view, NodeInventory inventory, PlacementOptions options) {
        this.view = view;
        this.inventory = inventory;
        this.options = options;
        plan = new PlacementPlan(view, inventory);
        replicationFactor = replicationFactor(view);
        upgrading = isUpgrading(view, inventory);
    }

    /// The steps to propose now.
    ///
    /// @param silence nodes that do not answer; if half of all nodes or more are lost, the fault is
    ///   probably elsewhere and nothing is moved
    public static List<PlacementStep> next(
            MetadataView view, SilentNodes silence, PlacementOptions options) {
        return next(view, silence, ClusterLoad.UNKNOWN, options);
    }

    /// The steps to propose, with the cluster's load, which decides on leaders only.
    public static List<PlacementStep> next(
            MetadataView view, SilentNodes silence, ClusterLoad load, PlacementOptions options) {
        NodeInventory inventory = new NodeInventory(view, silence);
        boolean tooManyLost = inventory.isHalfLost();
        if (!view.founded()) {
            return List.of();
        }
        MoveScheduler scheduler = new MoveScheduler(view, inventory, options);
        if (!isPaused(view) && !tooManyLost && !inventory.usable().isEmpty()) {
            Placement placement = new Placement(view, inventory, options);
            placement.planMoves();
            placement.plan.moves().forEach(scheduler::take);
            new LeaderBalance(view, scheduler, inventory, load).run();
        }
        scheduler.addLearners();
        return scheduler.steps();
    }

    /// Plans all pending moves, the most urgent first.
    private void planMoves() {
        redirectStranded();
        replace(Reason.QUARANTINED);
        replace(Reason.LOST);
        replace(Reason.DRAIN);
        resize();
        LoadBalance balance = new LoadBalance(plan, inventory);
        balance.redirect();
        if (!upgrading) {
            spread();
            balance.shift(options.movesMax());
        }
    }

    /// Combines the steps in one entry that is applied completely or not at all, so that the
    /// replica ids match.
    ///
    /// @param version of the cluster: decides whether the reasons are recorded
    public static MetadataEntry.Batch batch(List<PlacementStep> steps, int version) {
        List<MetadataEntry> entries = new ArrayList<>();
        steps.forEach(step -> entries.add(step.entry()));
        if (version >= Decision.VERSION) {
            steps.forEach(step -> entries.add(step.decision()));
        }
        return new MetadataEntry.Batch(entries);
    }

    /// Number of replicas of each data group.
    public static int replicationFactor(MetadataView view) {
        String value = view.settings().get(ClusterSettings.REPLICATION_FACTOR);
        return value == null ? ReplicationFactor.FAULT_TOLERANT : Integer.parseInt(value);
    }

    static boolean isPaused(MetadataView view) {
        return PAUSED.equals(view.settings().get(ClusterSettings.PLACEMENT));
    }

    static boolean isUpgrading(MetadataView view, NodeInventory inventory) {
        return view.topology().nodes().stream()
                        .filter(node -> inventory.isPresent(node.id()))
                        .map(NodeInfo::wire)
                        .mapToInt(range -> range.max())
                        .distinct()
                        .count()
                > 1;
    }

    /// Redirects a replica that cannot arrive because its node is away or it has lost its data: the
    /// only case in which a group changes while it is moving. A replica on a draining node arrives
    /// first: the group may already count it without having reported so, and the node would leave
    /// while it is a member.
    private void redirectStranded() {
        for (GroupInfo group : plan.groups()) {
            Member stranded =
                    first(
                            group,
                            member ->
                                    !votes(group, member)
                                            && (!inventory.isAwaited(member.node())
                                                    || group.isQuarantined(member.replica())));
            if (!group.isSettled() && stranded != null) {
                NodeId replacedNode = replacedNode(group, stranded);
                NodeId to = replacedNode;
                if (replacedNode == null || !inventory.answers(replacedNode)) {
                    NodeId other = plan.candidate(group, stranded);
                    to = other == null ? replacedNode : other;
                }
                if (to != null) {
                    plan.move(group, stranded, to, Reason.WITHDRAWN);
                }
            }
        }
    }

    private static boolean votes(GroupInfo group, Member member) {
        return group.voters().contains(member) || group.configuration().outgoing().contains(member);
    }

    /// The node that `stranded` was about to replace and that still votes in the group; null for
    /// none.
    private @Nullable NodeId replacedNode(GroupInfo group, Member stranded) {
        for (Member voter : group.voters()) {
            if (inventory.isKept(group, voter)
                    && !voter.node().equals(stranded.node())
                    && group.memberOn(voter.node()) == null) {
                return voter.node();
            }
        }
        return null;
    }

    private void replace(Reason reason) {
        for (GroupInfo group : plan.groups()) {
            Member leaving = first(group, member -> reasonToGo(group, member) == reason);
            if (leaving == null || !plan.isOpen(group)) {
                continue;
            }
            NodeId to = kept(group) < target(group) ? plan.candidate(group, leaving) : null;
            // without a target, a replica is removed only if enough others remain
            if (to != null || kept(group) >= minimum(group)) {
                plan.move(group, leaving, to, reason);
            }
        }
    }

    /// Why the replica must be replaced; null if it is kept.
    private @Nullable Reason reasonToGo(GroupInfo group, Member member) {
        if (inventory.isKept(group, member)) {
            return null;
        }
        if (!inventory.isPresent(member.node())) {
            return upgrading && !view.isRevoked(member.node()) ? null : Reason.LOST;
        }
        return group.isQuarantined(member.replica()) ? Reason.QUARANTINED : Reason.DRAIN;
    }

    private void resize() {
        for (GroupInfo group : plan.groups()) {
            if (!plan.isOpen(group)) {
                continue;
            }
            int size = group.members().size();
            if (size < target(group)) {
                NodeId to = plan.candidate(group, /* leaving= */ null);
                if (to != null) {
                    plan.move(group, /* leaving= */ null, to, Reason.FILL);
                }
            } else if (kept(group) > target(group) && !upgrading) {
                plan.move(group, leastUseful(group), /* to= */ null, Reason.TRIM);
            }
        }
    }

    /// The member whose removal costs least: it does not answer, violates constraints, shares its
    /// failure domain, or its node has the highest load.
    private Member leastUseful(GroupInfo group) {
        List<NodeId> nodes = plan.nodes(group);
        Member spare = group.members().getLast();
        for (Member member : group.members()) {
            int order =
                    Boolean.compare(
                            inventory.answers(spare.node()), inventory.answers(member.node()));
            if (order == 0) {
                order =
                        Integer.compare(
                                inventory.misfit(group, nodes, member.node()),
                                inventory.misfit(group, nodes, spare.node()));
            }
            if (order == 0) {
                order = Integer.compare(plan.load(member.node()), plan.load(spare.node()));
            }
            spare = order > 0 ? member : spare;
        }
        return spare;
    }

    /// Moves replicas that violate constraints or share a failure domain to better nodes.
    private void spread() {
        for (GroupInfo group : plan.groups()) {
            List<NodeId> nodes = plan.nodes(group);
            Member worst = group.members().getFirst();
            for (Member member : group.members()) {
                if (inventory.misfit(group, nodes, member.node())
                        > inventory.misfit(group, nodes, worst.node())) {
                    worst = member;
                }
            }
            if (inventory.misfit(group, nodes, worst.node()) == 0 || !plan.isOpen(group)) {
                continue;
            }
            NodeId to = plan.candidate(group, worst);
            List<NodeId> staying = new ArrayList<>(nodes);
            staying.remove(worst.node());
            if (to != null
                    && inventory.misfit(group, staying, to)
                            < inventory.misfit(group, staying, worst.node())) {
                boolean isAllowed = inventory.isAllowed(group, worst.node());
                plan.move(group, worst, to, isAllowed ? Reason.SPREAD : Reason.CONSTRAINT);
            }
        }
    }

    /// Number of members that the group should have.
    private int target(GroupInfo group) {
        return group.id().equals(GroupId.METADATA)
                ? Founding.metadataMembers(
                        Math.max(replicationFactor, inventory.usable().size()),
                        options.metadataMembersMax())
                : replicationFactor;
    }

    /// Number of healthy members below which none is removed without a replacement.
    private int minimum(GroupInfo group) {
        return Math.min(replicationFactor, target(group));
    }

    private int kept(GroupInfo group) {
        return (int)
                group.members().stream().filter(member -> inventory.isKept(group, member)).count();
    }

    private static @Nullable Member first(GroupInfo group, Predicate<Member> condition) {
        for (Member member : group.members()) {
            if (condition.test(member)) {
                return member;
            }
        }
        return null;
    }
}
