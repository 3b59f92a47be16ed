package dev.quorate.internal.admin.http;

import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.internal.placement.ClusterLoad;
import dev.quorate.internal.placement.Layout;
import dev.quorate.internal.placement.PlacementConstraints;
import dev.quorate.node.ClusterView;
import dev.quorate.node.Quorate;
import dev.quorate.node.coordination.VShards;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The groups of data and the moves of vShards between them: the document at `/v1/groups`.
///
/// @param preferredLeaders conditions on the nodes that should lead; null for none
/// @param layout `compact` or `spread`
public record GroupsDocument(
        List<Group> groups, List<Move> moves, @Nullable String preferredLeaders, String layout) {

    /// One group.
    ///
    /// @param vshards number of vShards that it owns
    /// @param leader null while no leader is known
    /// @param replicas the nodes that have its replicas
    /// @param load null while the leader of group 0 does not know it, or does not reply
    /// @param mergingInto the group that gets its vShards before it is removed; null for none
    /// @param constraints conditions on the nodes with replicas; null for none
    /// @param misplaced nodes with a replica that do not satisfy them
    public record Group(
            long id,
            int vshards,
            @Nullable Long leader,
            List<Long> replicas,
            @Nullable Load load,
            @Nullable Long mergingInto,
            @Nullable String constraints,
            @Nullable List<Long> misplaced) {
        public Group {
            replicas = List.copyOf(replicas);
        }
    }

    /// What clients do with a group, per second.
    ///
    /// @param bytes size of their commands and queries
    /// @param processorMicros time for which the group's state machines work, on all nodes together
    /// @param p95Micros time within which 95 of 100 requests are answered
    /// @param hotVShard a vShard with more than half of this load, so that a split would not help;
    ///   null for none
    /// @param storedBytes approximate size of its data on the disk of one node; null if it is not
    ///   known, as for the engine `memory`
    public record Load(
            long writes,
            long reads,
            long bytes,
            long processorMicros,
            long p95Micros,
            @Nullable Integer hotVShard,
            @Nullable Long storedBytes) {}

    /// A move in progress.
    public record Move(int vshard, long from, long to, boolean cancelling) {}

    public GroupsDocument {
        groups = List.copyOf(groups);
        moves = List.copyOf(moves);
    }

    /// Whether the cluster keeps all vShards in one group, or is moving them there.
    public boolean hasCompactLayout() {
        return ClusterSettings.COMPACT.equals(layout);
    }

    /// Whether the node that made this document knows the load.
    public boolean hasLoad() {
        return groups.stream().anyMatch(group -> group.load() != null);
    }

    /// The same groups with the load that another node knows.
    GroupsDocument withLoadOf(GroupsDocument other) {
        Map<Long, @Nullable Load> loads = new TreeMap<>();
        other.groups().forEach(group -> loads.put(group.id(), group.load()));
        return new GroupsDocument(
                groups.stream()
                        .map(one ->
                                new Group(
                                        one.id(),
                                        one.vshards(),
                                        one.leader(),
                                        one.replicas(),
                                        loads.get(one.id()),
                                        one.mergingInto(),
                                        one.constraints(),
                                        one.misplaced()))
                        .toList(),
                moves,
                preferredLeaders,
                layout);
    }

    static GroupsDocument of(Quorate node) {
        ClusterView view = node.view();
        VShards vshards = node.vshards();
        Map<GroupId, Load> loads = loads(node);
        Map<GroupId, GroupId> merges = vshards.merges();
        PlacementConstraints constraints = vshards.constraints();
        return new GroupsDocument(
                view.groups().stream()
                        .filter(group -> !group.id().equals(GroupId.METADATA))
                        .map(group ->
                                group(
                                        view,
                                        group,
                                        loads.get(group.id()),
                                        merges.get(group.id()),
                                        constraints))
                        .toList(),
                vshards.moves().stream()
                        .map(move ->
                                new Move(
                                        move.vshard().value(),
                                        move.from().value(),
                                        move.to().value(),
                                        move.cancelling()))
                        .toList(),
                constraints.ofLeaders().isEmpty() ? null : constraints.ofLeaders(),
                Layout.nameOf(node.metadata().view()));
    }

    private static Map<GroupId, Load> loads(Quorate node) {
        ClusterLoad known = node.internal().load();
        if (!known.isKnown()) {
            return Map.of();
        }
        ClusterLoad.ByGroup byGroup = known.byGroup(node.view().groupOfVShard());
        Map<GroupId, Load> loads = new TreeMap<>();
        for (ClusterView.Group group : node.view().groups()) {
            ClusterLoad.Group load = byGroup.of(group.id());
            VShardId hot = byGroup.hotVShard(group.id());
            long stored = known.stored(owned(node.view().groupOfVShard(), group.id()));
            loads.put(
                    group.id(),
                    new Load(
                            load.writes(),
                            load.reads(),
                            load.bytes(),
                            load.processorMicros(),
                            load.p95Micros(),
                            hot == null ? null : hot.value(),
                            stored < 0 ? null : stored));
        }
        return Map.copyOf(loads);
    }

    private static List<VShardId> owned(List<GroupId> owners, GroupId group) {
        return IntStream.range(0, owners.size())
                .filter(vshard -> owners.get(vshard).equals(group))
                .mapToObj(VShardId::new)
                .toList();
    }

    private static Group group(
            ClusterView view,
            ClusterView.Group group,
            @Nullable Load load,
            @Nullable GroupId mergingInto,
            PlacementConstraints constraints) {
        NodeId leader = group.leader();
        String conditions = constraints.of(group.id());
        return new Group(
                group.id().value(),
                (int) view.groupOfVShard().stream().filter(group.id()::equals).count(),
                leader == null ? null : leader.value(),
                group.replicas().stream().map(NodeId::value).toList(),
                load,
                mergingInto == null ? null : mergingInto.value(),
                conditions.isEmpty() ? null : conditions,
                constraints.violatedBy(group.id()).stream().map(NodeId::value).toList());
    }
}
