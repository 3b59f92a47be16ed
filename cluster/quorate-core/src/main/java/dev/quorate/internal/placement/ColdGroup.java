package dev.quorate.internal.placement;

import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.internal.placement.Rebalancer.Shift;
import dev.quorate.metadata.MetadataView;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Merges groups that are not needed any more, one at a time.
///
/// A merge must not cause the next split or move: both groups together have a fifth of the work
/// that splits a group ([HotGroup]), no more load than the balance allows, and less data than
/// [SizeBalance] moves. The cluster keeps as many groups as it was founded with, because its
/// operator has chosen them for the load to come.
final class ColdGroup {
    private ColdGroup() {}

    /// The merge of the two cold groups with the fewest vShards; null if there is none.
    ///
    /// @param candidates groups that may be merged
    static @Nullable Shift merge(MetadataView view, ClusterLoad load, Set<GroupId> candidates) {
        String founded = view.settings().get(ClusterSettings.GROUPS);
        int groups = view.routing().groups().size() - 1;
        if (founded == null
                || groups <= Integer.parseInt(founded)
                || !view.vshardMoves().merges().isEmpty()) {
            return null;
        }
        // an application may use a group without vShards by its id
        List<GroupId> cold =
                candidates.stream()
                        .filter(group -> load.cold().contains(group))
                        .filter(group -> !view.routing().vshardsOf(group).isEmpty())
                        .filter(group ->
                                load.stored(view.routing().vshardsOf(group))
                                        < SizeBalance.BYTES_MIN / 2)
                        .sorted(
                                Comparator.comparingInt((GroupId group) ->
                                                view.routing().vshardsOf(group).size())
                                        .thenComparing(Comparator.reverseOrder()))
                        .toList();
        PlacementConstraints constraints = new PlacementConstraints(view);
        for (int i = 0; i < cold.size(); i++) {
            GroupId from = cold.get(i);
            for (GroupId into : cold.subList(i + 1, cold.size())) {
                if (constraints.areEqual(from, into)) {
                    return merge(view, load, from, into);
                }
            }
        }
        return null;
    }

    private static @Nullable Shift merge(
            MetadataView view, ClusterLoad load, GroupId from, GroupId into) {
        int groups = view.routing().groups().size() - 1;
        List<VShardId> vshards = view.routing().vshardsOf(from);
        long[] weights = load.weights();
        long together = sum(weights, vshards) + sum(weights, view.routing().vshardsOf(into));
        long all = 0;
        for (long weight : weights) {
            all += weight;
        }
        if (Rebalancer.isUneven(together, all, groups - 1)) {
            return null;
        }
        String cause = from + " and " + into + " have had next to nothing to do for half an hour";
        return new Shift(vshards, from, into, cause, /* isMerge= */ true);
    }

    private static long sum(long[] weights, List<VShardId> vshards) {
        return vshards.stream().mapToLong(vshard -> weights[vshard.value()]).sum();
    }
}
