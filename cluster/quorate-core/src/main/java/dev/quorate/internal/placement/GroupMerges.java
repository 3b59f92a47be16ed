package dev.quorate.internal.placement;

import dev.quorate.internal.metadata.ArchiveSettings;
import dev.quorate.metadata.Decision;
import dev.quorate.metadata.GroupMerge;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.VShardMove;
import dev.quorate.metadata.VShardMoves;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.List;

/// Merges groups: moves the vShards of a group that is to be removed, and then removes it. A pure
/// function of the view, so that any leader of group 0 continues.
public final class GroupMerges {
    private GroupMerges() {}

    /// The entry that starts a merge and records its cause. The moves follow one by one, so this
    /// also takes vShards that the group has got in the meantime.
    ///
    /// @param into the group that gets the vShards
    public static MetadataEntry.Batch beginning(
            MetadataView view, GroupId group, GroupId into, String cause) {
        List<VShardId> vshards = view.routing().vshardsOf(group);
        return new MetadataEntry.Batch(
                List.of(
                        new GroupMerge.Begin(group, into),
                        Decision.onVShards(vshards, group, into, cause)));
    }

    /// The entries to propose now.
    public static List<MetadataEntry> next(MetadataView view) {
        List<MetadataEntry> entries = new ArrayList<>();
        for (VShardMoves.Merge merge : view.vshardMoves().merges()) {
            List<VShardId> owned = view.routing().vshardsOf(merge.group());
            List<MetadataEntry> moves = new ArrayList<>();
            for (VShardId vshard : owned) {
                if (view.vshardMoves().row(vshard) == null) {
                    moves.add(
                            new VShardMove.Prepare(
                                    vshard, merge.group(), merge.into(), VShardMove.PAUSE_MICROS));
                }
            }
            if (!moves.isEmpty()) {
                entries.add(new MetadataEntry.Batch(moves));
            } else if (owned.isEmpty()
                    && !view.vshardMoves().involves(merge.group())
                    && (!ArchiveSettings.isOn(view)
                            || ArchiveSettings.hasRead(view, merge.group()))) {
                entries.add(new GroupMerge.Complete(merge.group()));
            }
        }
        return entries;
    }
}
