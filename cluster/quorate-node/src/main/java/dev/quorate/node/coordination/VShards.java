package dev.quorate.node.coordination;

import dev.quorate.api.Outcome;
import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.internal.metadata.NodeBoot;
import dev.quorate.internal.metadata.SettingVersions;
import dev.quorate.internal.node.identity.GroupZero;
import dev.quorate.internal.placement.ClusterLoad;
import dev.quorate.internal.placement.GroupMerges;
import dev.quorate.internal.placement.HotGroup;
import dev.quorate.internal.placement.Layout;
import dev.quorate.internal.placement.PlacementConstraints;
import dev.quorate.internal.placement.Rebalancer;
import dev.quorate.internal.placement.ReplicationFactor;
import dev.quorate.internal.placement.WhatIf;
import dev.quorate.metadata.Decision;
import dev.quorate.metadata.DecisionLog;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.VShardMove;
import dev.quorate.metadata.VShardMoves;
import dev.quorate.node.RejectedException;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Moves vShards between groups while clients use them, and adds groups. The cluster carries the
/// moves out by itself, also if this node stops. Methods block; they throw a [RejectedException] or
/// an [dev.quorate.node.UnknownException] if group 0 refuses or does not answer. Thread-safe.
public final class VShards {
    private static final String BY_REQUEST = "an operator has requested it";

    /// How long a caller waits for the next vShard of a spreading cluster.
    private static final Duration STALL = Duration.ofMinutes(10);

    private final MetadataClient metadata;

    private final Supplier<String> whyNotMovable;

    /// For state machines that can give vShards away.
    public VShards(GroupZero zero, NodeBoot self) {
        this(zero, self, () -> "");
    }

    /// Used by [dev.quorate.node.Quorate].
    ///
    /// @param whyNotMovable see [dev.quorate.api.StateMachineFactory#whyNotMovable]
    public VShards(GroupZero zero, NodeBoot self, Supplier<String> whyNotMovable) {
        this.whyNotMovable = whyNotMovable;
        metadata = new MetadataClient(zero, self);
    }

    /// A move in progress.
    public record Move(VShardId vshard, GroupId from, GroupId to, boolean cancelling) {}

    /// The moves in progress, by vShard.
    public List<Move> moves() {
        return metadata.view().vshardMoves().rows().stream()
                .map(row -> new Move(row.vshard(), row.source(), row.target(), row.cancelling()))
                .toList();
    }

    /// The group of a vShard; null before this node has the cluster's metadata.
    public @Nullable GroupId groupOf(VShardId vshard) {
        return metadata.view().routing().groupOf(vshard);
    }

    /// Starts to move a vShard to another group. Nothing happens if it is there already, or on its
    /// way there.
    public void move(VShardId vshard, GroupId target) {
        move(List.of(vshard), target);
    }

    /// Starts to move several vShards to a group, all or none.
    public void move(List<VShardId> vshards, GroupId target) {
        MetadataView view = metadata.current();
        List<MetadataEntry> moves = new ArrayList<>();
        Map<GroupId, List<VShardId>> sources = new TreeMap<>();
        for (VShardId vshard : vshards) {
            GroupId source = view.routing().groupOf(vshard);
            VShardMoves.Row row = view.vshardMoves().row(vshard);
            boolean isUnderWay = row != null && row.target().equals(target);
            if (source != null && !source.equals(target) && !isUnderWay) {
                moves.add(prepare(vshard, source, target));
                sources.computeIfAbsent(source, _ -> new ArrayList<>()).add(vshard);
            }
        }
        if (!moves.isEmpty()) {
            sources.forEach((source, from) -> explain(moves, from, source, target));
            metadata.commit(new MetadataEntry.Batch(moves));
        }
    }

    /// Adds the reason for moves.
    private static void explain(
            List<MetadataEntry> entries, List<VShardId> vshards, GroupId source, GroupId target) {
        entries.add(Decision.onVShards(vshards, source, target, BY_REQUEST));
    }

    /// Whether the cluster keeps all vShards in one group, or is moving them there.
    public boolean isCompact() {
        return Layout.isCompact(metadata.view());
    }

    /// Starts to give all groups equally many vShards; [#moves] has the progress.
    ///
    /// @throws IllegalArgumentException if they cannot move now, or must stay where they are
    public void spread() {
        MetadataView view = metadata.current();
        requireNone(Layout.whyNotSpread(view));
        metadata.commit(Layout.spreading(view, BY_REQUEST));
    }

    /// Starts to move all vShards to one group; [#moves] has the progress. The cluster spreads
    /// automatically when it gets too large.
    ///
    /// @param load as the nodes report it
    /// @throws IllegalArgumentException if they cannot move now, or must stay where they are
    public void compact(ClusterLoad load) {
        MetadataView view = metadata.current();
        requireNone(Layout.whyNotCompact(view, load));
        metadata.commit(Layout.compacting(view, BY_REQUEST));
    }

    private void requireNone(String obstacle) {
        String why = whyNotMovable.get();
        if (!why.isEmpty() || !obstacle.isEmpty()) {
            throw new IllegalArgumentException(
                    why.isEmpty() ? obstacle : "The vShards cannot move: " + why + ".");
        }
    }

    /// Spreads a compact cluster, and waits until its vShards have arrived (rule G9).
    ///
    /// @param cause for the log of decisions
    public void endCompactness(String cause) {
        if (Layout.isCompact(metadata.current())) {
            awaitMoves();
            MetadataView view = metadata.current();
            if (Layout.isCompact(view)) {
                requireNone(Layout.whyNotSpread(view));
                metadata.commit(Layout.spreading(view, cause));
            }
            awaitMoves();
        }
    }

    private void awaitMoves() {
        String why = "";
        try {
            for (MetadataView view = metadata.current();
                    why.isEmpty() && Layout.isMoving(view);
                    view = metadata.view()) {
                VShardMoves before = view.vshardMoves();
                why =
                        metadata.await(
                                        next -> !next.vshardMoves().equals(before),
                                        System.nanoTime() + STALL.toNanos())
                                ? ""
                                : "none has arrived for ten minutes";
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            why = "the thread was interrupted";
        }
        if (!why.isEmpty()) {
            throw new RejectedException(
                    new Outcome.Rejected(
                            Outcome.Code.CHANGE_UNDER_WAY,
                            Outcome.Retry.LATER,
                            /* leader= */ null,
                            "the vShards of the compact cluster must be spread first, and %s: try again when `quorate groups` shows no moves"
                                    .formatted(why)));
        }
    }

    /// The moves of vShards that would even the load of the groups, as the nodes report it.
    public List<Rebalancer.Shift> plan(ClusterLoad load) {
        return Rebalancer.plan(metadata.view(), load, metadata.nowMicros());
    }

    /// Carries out a part of a plan.
    public void carryOut(Rebalancer.Shift shift) {
        if (shift.to() == null) {
            create(shift.from(), _ -> shift.vshards(), shift.cause());
        } else {
            metadata.commit(shift.entry(metadata.current()));
        }
    }

    /// What would happen to the replicas if a node left the cluster.
    ///
    /// @param down other nodes that do not answer
    public WhatIf.Outcome withoutNode(NodeId node, List<NodeId> down) {
        return WhatIf.decommission(metadata.view(), node, down);
    }

    /// What would happen to the replicas if all nodes of a zone failed.
    ///
    /// @param down nodes that do not answer
    public WhatIf.Outcome withoutZone(String zone, List<NodeId> down) {
        return WhatIf.loseZone(metadata.view(), zone, down);
    }

    /// The last decisions on replicas, leaders and vShards, oldest first.
    public List<DecisionLog.Row> decisions() {
        return metadata.view().decisions().rows();
    }

    /// Waits until a vShard does not move any more.
    ///
    /// @return whether its move has ended within the limit; see [#groupOf] for the result
    public boolean await(VShardId vshard, Duration limit) throws InterruptedException {
        return metadata.await(
                view -> view.vshardMoves().row(vshard) == null,
                System.nanoTime() + limit.toNanos());
    }

    /// Abandons a move, unless the vShard has already been handed over.
    public void cancel(VShardId vshard) {
        VShardMoves.Row row = metadata.current().vshardMoves().row(vshard);
        if (row != null) {
            metadata.commit(new VShardMove.Cancel(vshard, row.epoch()));
        }
    }

    /// Creates a group without vShards, with replicas on the same nodes as another one. The cluster
    /// balances them afterwards.
    public GroupId addGroup(GroupId like) {
        return create(like, _ -> List.of(), BY_REQUEST);
    }

    /// The conditions on the nodes that have the groups' replicas.
    public PlacementConstraints constraints() {
        return new PlacementConstraints(metadata.view());
    }

    /// Changes these conditions. The replicas move until their nodes satisfy them; as long as too
    /// few nodes do, some stay on others. Before one group gets conditions, a compact cluster is
    /// spread, which this call waits for.
    ///
    /// @param group null for all groups; the conditions of a single one apply in addition
    /// @param conditions such as `zone=a,b disk!=slow node!=4`, see [PlacementConstraints]; empty
    ///   for none
    /// @throws IllegalArgumentException if they are invalid, or too few nodes satisfy them
    public void constrain(@Nullable GroupId group, String conditions) {
        MetadataView view = metadata.current();
        new PlacementConstraints(view).verify(group, conditions);
        if (group != null && !conditions.isBlank()) {
            endCompactness("an operator has constrained " + group);
        }
        metadata.commit(
                new MetadataEntry.SetClusterSetting(
                        PlacementConstraints.setting(group), conditions));
    }

    /// Sets the conditions that nodes should satisfy to lead, for example to keep the leaders in
    /// one region. Other nodes lead a group only while it has no such replica that can lead.
    ///
    /// @param conditions such as `zone=eu`, see [PlacementConstraints]; empty for none
    /// @throws IllegalArgumentException if they are invalid, or no node satisfies them
    public void preferLeaders(String conditions) {
        MetadataView view = metadata.current();
        new PlacementConstraints(view).verifyLeaders(conditions);
        metadata.commit(
                new MetadataEntry.SetClusterSetting(ClusterSettings.LEADERS, conditions.strip()));
    }

    /// Sets the number of replicas of each data group. Replicas are then added or removed while
    /// clients use the groups.
    ///
    /// @throws IllegalArgumentException if there are too few nodes, or it would be lowered below 3
    public void setReplicationFactor(int factor) {
        MetadataClient call = metadata.forOneCall();
        String setting = ClusterSettings.REPLICATION_FACTOR;
        while (true) {
            MetadataView view = call.current();
            try {
                call.commit(ReplicationFactor.change(view, factor));
                return;
            } catch (RejectedException refused) {
                if (SettingVersions.of(setting, call.view()) == SettingVersions.of(setting, view)) {
                    throw refused;
                }
            }
        }
    }

    /// Starts to merge a group into another one: all its vShards move there, and then it is
    /// removed. Cancelling one of the moves abandons the merge.
    ///
    /// @throws IllegalArgumentException if it has vShards that cannot move
    public void merge(GroupId group, GroupId into) {
        requireMovable(group, "merged");
        String cause = "an operator has merged the groups";
        metadata.commit(GroupMerges.beginning(metadata.current(), group, into, cause));
    }

    /// The groups that are being merged, each with the group that gets its vShards.
    public Map<GroupId, GroupId> merges() {
        Map<GroupId, GroupId> merges = new TreeMap<>();
        metadata.view()
                .vshardMoves()
                .merges()
                .forEach(merge -> merges.put(merge.group(), merge.into()));
        return merges;
    }

    /// Splits a group: creates a new one, and starts to move every second vShard there. A compact
    /// cluster is spread first, which this call waits for.
    ///
    /// @return the new group
    /// @throws IllegalArgumentException if the group has fewer than two vShards that stay, or if
    ///   they cannot move
    public GroupId split(GroupId group) {
        requireMovable(group, "split");
        if (metadata.current().routing().group(group) != null) {
            endCompactness("an operator has split " + group);
        }
        return create(group, view -> everySecond(group, view), BY_REQUEST);
    }

    private void requireMovable(GroupId group, String action) {
        String why = whyNotMovable.get();
        if (!why.isEmpty() && !metadata.view().routing().vshardsOf(group).isEmpty()) {
            throw new IllegalArgumentException(
                    "%s cannot be %s, because its vShards cannot move: %s"
                            .formatted(group, action, why));
        }
    }

    private static List<VShardId> everySecond(GroupId group, MetadataView view) {
        if (view.routing().group(group) == null) {
            throw new IllegalArgumentException("there is no group " + group);
        }
        List<VShardId> staying =
                view.routing().vshardsOf(group).stream()
                        .filter(vshard -> view.vshardMoves().row(vshard) == null)
                        .toList();
        if (staying.size() < 2) {
            throw new IllegalArgumentException(
                    "%s has %d vShards that are not moving: it cannot be split"
                            .formatted(group, staying.size()));
        }
        return IntStream.range(0, staying.size() / 2)
                .mapToObj(i -> staying.get(2 * i + 1))
                .toList();
    }

    /// Creates a group, and starts to move vShards of another one there.
    private GroupId create(
            GroupId like, Function<MetadataView, List<VShardId>> taken, String cause) {
        MetadataClient call = metadata.forOneCall();
        while (true) {
            MetadataView view = call.current();
            GroupId next = view.routing().nextGroup();
            try {
                call.commit(HotGroup.creation(view, like, taken.apply(view), cause));
                return next;
            } catch (RejectedException refused) {
                boolean wasLate = metadata.view().surrogateHighWater() != view.surrogateHighWater();
                if (!wasLate || !call.limit().isPositive()) {
                    throw refused;
                }
            }
        }
    }

    private static VShardMove.Prepare prepare(VShardId vshard, GroupId source, GroupId target) {
        return new VShardMove.Prepare(vshard, source, target, VShardMove.PAUSE_MICROS);
    }
}
