package dev.quorate.internal.placement;

import dev.quorate.internal.placement.Rebalancer.Shift;
import dev.quorate.metadata.Decision;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.VShardMove;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.ReplicaId;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Splits groups: a group's commands are applied by one thread, so a group whose state machine
/// works most of the time needs a second one.
public final class HotGroup {
    /// Working time of a state machine, per second, from which on its group is split.
    private static final long WORK_MICROS = 500_000;

    private static final int GROUPS_PER_NODE_MAX = 8;

    private HotGroup() {}

    /// The split of the hottest group; null if none is hot, or a split would not help.
    ///
    /// @param candidates groups that may be split
    static @Nullable Shift split(MetadataView view, ClusterLoad load, Set<GroupId> candidates) {
        Map<GroupId, Long> work = new HashMap<>();
        for (NodeLoad node : load.nodes().values()) {
            node.groups().forEach(one -> work.merge(one.group(), one.processorMicros(), Math::max));
        }
        GroupId hottest = null;
        long most = WORK_MICROS - 1;
        for (GroupId group : candidates) {
            long micros = work.getOrDefault(group, 0L);
            if (micros > most) {
                hottest = group;
                most = micros;
            }
        }
        if (hottest == null || !hasRoom(view)) {
            return null;
        }
        List<VShardId> taken = half(view.routing().vshardsOf(hottest), load.weights());
        String cause =
                "the state machine of %s worked %d %% of the time"
                        .formatted(hottest, most / 10_000);
        return taken.isEmpty() ? null : new Shift(taken, hottest, /* to= */ null, cause);
    }

    /// Whether the cluster may get another group by itself.
    static boolean hasRoom(MetadataView view) {
        int groups = view.routing().groups().size() - 1;
        return groups < GROUPS_PER_NODE_MAX * view.topology().nodes().size();
    }

    /// VShards with about half of the load. Empty if one vShard has more than the others together.
    private static List<VShardId> half(List<VShardId> vshards, long[] weights) {
        long all = vshards.stream().mapToLong(vshard -> weights[vshard.value()]).sum();
        // Few requests that take long: most vShards had none in the last seconds, but may have the
        // next ones. Later plans move vShards only for notable loads, so all must move now.
        boolean isNotable = all >= ClusterLoad.NOTABLE;
        long unmeasured = isNotable ? 0 : 1;
        int max = isNotable ? Rebalancer.MOVES_MAX : VShardId.COUNT;
        List<VShardId> busy = new ArrayList<>(vshards);
        busy.removeIf(vshard -> weights[vshard.value()] + unmeasured == 0);
        busy.sort(Comparator.comparingLong(vshard -> -weights[vshard.value()]));
        List<VShardId> taken = new ArrayList<>();
        long staying = 0;
        long leaving = 0;
        for (VShardId vshard : busy) {
            long weight = weights[vshard.value()] + unmeasured;
            if (leaving + weight <= staying && taken.size() < max) {
                taken.add(vshard);
                leaving += weight;
            } else {
                staying += weight;
            }
        }
        boolean isOneHot = !busy.isEmpty() && 2 * weights[busy.getFirst().value()] > all;
        return isOneHot ? List.of() : taken;
    }

    /// The entry that creates a group with replicas on the same nodes as another one, and starts to
    /// move vShards of that one there.
    ///
    /// @throws IllegalArgumentException if there is no such group of data
    public static MetadataEntry.Batch creation(
            MetadataView view, GroupId like, List<VShardId> taken, String cause) {
        GroupInfo known = view.routing().group(like);
        if (known == null || like.equals(GroupId.METADATA)) {
            throw new IllegalArgumentException("no group of data: " + like);
        }
        GroupId next = view.routing().nextGroup();
        List<Member> members = new ArrayList<>();
        for (Member member : known.members()) {
            long replica = view.nextReplicaId() + members.size();
            members.add(new Member(member.node(), new ReplicaId(replica)));
        }
        List<MetadataEntry> entries = new ArrayList<>();
        // Group 0 takes an equal placement for a repetition. A number can be taken only once, so of
        // two splits at the same time one is refused.
        long numbers = view.surrogateHighWater();
        entries.add(new MetadataEntry.SurrogateAlloc(numbers, numbers + 1));
        entries.add(new MetadataEntry.SetPlacement(next, members));
        String constraints = new PlacementConstraints(view).own(like);
        if (!constraints.isEmpty()) {
            entries.add(
                    new MetadataEntry.SetClusterSetting(
                            PlacementConstraints.setting(next), constraints));
        }
        for (VShardId vshard : taken) {
            entries.add(new VShardMove.Prepare(vshard, like, next, VShardMove.PAUSE_MICROS));
        }
        entries.add(Decision.onVShards(taken, like, next, cause));
        return new MetadataEntry.Batch(entries);
    }
}
