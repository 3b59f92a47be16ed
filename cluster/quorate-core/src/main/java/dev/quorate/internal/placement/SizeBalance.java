package dev.quorate.internal.placement;

import dev.quorate.internal.placement.Rebalancer.Shift;
import dev.quorate.metadata.MetadataView;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Spreads stored data: replicas of a large group need much disk space and take long to copy.
///
/// - A group with far more data than others gives vShards to the smallest one.
/// - A group with more than [#SPLIT_BYTES] is split, unless another one has room for half of it.
///
/// Data always moves from a larger group to a smaller one, the vShards with the least load first,
/// and never so that the balance by load would begin ([Rebalancer]). [ColdGroup] merges only groups
/// that are too small for any of this. So the steps do not reverse each other.
final class SizeBalance {
    /// Groups with less data keep it.
    static final long BYTES_MIN = 1L << 30;

    static final long SPLIT_BYTES = 16L << 30;

    private static final int BEGIN_PERCENT = 150;

    private final MetadataView view;
    private final ClusterLoad load;
    private final Set<VShardId> resting;
    private final PlacementConstraints constraints;
    private final long[] weights;
    private final long weight;
    private final TreeMap<GroupId, Long> sizes = new TreeMap<>();

    private SizeBalance(MetadataView view, ClusterLoad load, Set<VShardId> resting) {
        this.view = view;
        this.load = load;
        this.resting = resting;
        constraints = new PlacementConstraints(view);
        weights = load.weights();
        weight = Arrays.stream(weights).sum();
    }

    /// The vShards that should move; null if none should, or the size of a group is not known.
    ///
    /// @param resting vShards that have moved recently
    /// @param candidates groups that may give and get vShards
    static @Nullable Shift plan(
            MetadataView view, ClusterLoad load, Set<VShardId> resting, Set<GroupId> candidates) {
        SizeBalance balance = new SizeBalance(view, load, resting);
        for (GroupId group : candidates) {
            long bytes = load.stored(view.routing().vshardsOf(group));
            if (bytes < 0) {
                return null;
            }
            balance.sizes.put(group, bytes);
        }
        return balance.plan();
    }

    private @Nullable Shift plan() {
        long mean =
                sizes.values().stream().mapToLong(Long::longValue).sum()
                        / Math.max(1, sizes.size());
        List<GroupId> largest = new ArrayList<>(sizes.keySet());
        largest.sort(Comparator.comparingLong(group -> -bytes(group)));
        for (GroupId from : largest) {
            GroupId to = smallest(from);
            Shift shift = null;
            if (bytes(from) > SPLIT_BYTES) {
                shift = split(from, to);
            } else if (to != null
                    && bytes(from) >= BYTES_MIN
                    && 100 * bytes(from) > BEGIN_PERCENT * mean) {
                shift = spread(from, to, mean);
            }
            if (shift != null) {
                return shift;
            }
        }
        return null;
    }

    private @Nullable Shift split(GroupId from, @Nullable GroupId to) {
        boolean hasRoom = to != null && bytes(to) <= SPLIT_BYTES / 2;
        if (!hasRoom && !HotGroup.hasRoom(view)) {
            return null;
        }
        GroupId target = hasRoom ? to : null;
        List<VShardId> taken = taken(from, target, (bytes(from) - bytes(target)) / 2);
        String cause =
                "%s stored %d MiB, and groups are split from %d MiB on"
                        .formatted(from, bytes(from) >> 20, SPLIT_BYTES >> 20);
        return taken.isEmpty() ? null : new Shift(taken, from, target, cause);
    }

    private @Nullable Shift spread(GroupId from, GroupId to, long mean) {
        List<VShardId> taken = taken(from, to, Math.min(bytes(from) - mean, mean - bytes(to)));
        String cause =
                "%s stored %d MiB and %s %d MiB, the mean is %d MiB"
                        .formatted(from, bytes(from) >> 20, to, bytes(to) >> 20, mean >> 20);
        return taken.isEmpty() ? null : new Shift(taken, from, to, cause);
    }

    /// The smallest group that may get vShards of another one.
    private @Nullable GroupId smallest(GroupId from) {
        GroupId smallest = null;
        for (GroupId group : sizes.keySet()) {
            boolean isSmaller = smallest == null || bytes(group) < bytes(smallest);
            if (isSmaller && !group.equals(from) && constraints.areEqual(group, from)) {
                smallest = group;
            }
        }
        return smallest;
    }

    /// VShards of a group with at most so much data together, those with the least load first.
    ///
    /// @param to null for a new group
    private List<VShardId> taken(GroupId from, @Nullable GroupId to, long bytes) {
        List<VShardId> candidates = new ArrayList<>(view.routing().vshardsOf(from));
        candidates.removeIf(vshard -> resting.contains(vshard) || bytes(vshard) == 0);
        candidates.sort(
                Comparator.<VShardId>comparingLong(vshard -> weights[vshard.value()])
                        .thenComparing(this::bytes, Comparator.reverseOrder()));
        int groups = view.routing().groups().size() - (to == null ? 0 : 1);
        long busy = to == null ? 0 : weight(view.routing().vshardsOf(to));
        long room = bytes;
        List<VShardId> taken = new ArrayList<>();
        for (VShardId vshard : candidates) {
            long more = weights[vshard.value()];
            boolean isEven = more == 0 || !Rebalancer.isUneven(busy + more, weight, groups);
            if (bytes(vshard) <= room && isEven && taken.size() < Rebalancer.MOVES_MAX) {
                taken.add(vshard);
                room -= bytes(vshard);
                busy += more;
            }
        }
        return taken;
    }

    private long weight(List<VShardId> vshards) {
        return vshards.stream().mapToLong(vshard -> weights[vshard.value()]).sum();
    }

    private long bytes(VShardId vshard) {
        return load.stored().getOrDefault(vshard, 0L);
    }

    private long bytes(@Nullable GroupId group) {
        return group == null ? 0 : sizes.getOrDefault(group, 0L);
    }
}
