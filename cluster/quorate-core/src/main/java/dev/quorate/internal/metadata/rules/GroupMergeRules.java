package dev.quorate.internal.metadata.rules;

import static dev.quorate.metadata.MetadataOutcome.Code.CONFLICT;
import static dev.quorate.metadata.MetadataOutcome.Code.INVALID;
import static dev.quorate.metadata.MetadataOutcome.Code.UNKNOWN_GROUP;

import dev.quorate.metadata.GroupMerge;
import dev.quorate.metadata.MetadataOutcome;
import dev.quorate.metadata.MetadataOutcome.Rejected;
import dev.quorate.metadata.VShardMoves;
import dev.quorate.types.GroupId;
import java.util.List;

/// Rules for the merge of groups.
final class GroupMergeRules {
    private GroupMergeRules() {}

    static MetadataOutcome apply(MetadataDraft draft, GroupMerge change) {
        if (draft.routing.group(change.group()) == null) {
            return new Rejected(UNKNOWN_GROUP, "there is no group " + change.group());
        }
        return switch (change) {
            case GroupMerge.Begin begin -> begin(draft, begin.group(), begin.into());
            case GroupMerge.Complete complete -> complete(draft, complete.group());
        };
    }

    private static MetadataOutcome begin(MetadataDraft draft, GroupId group, GroupId into) {
        if (group.equals(GroupId.METADATA) || into.equals(GroupId.METADATA) || group.equals(into)) {
            return new Rejected(INVALID, group + " cannot be merged into " + into);
        }
        if (draft.routing.group(into) == null) {
            return new Rejected(UNKNOWN_GROUP, "there is no group " + into);
        }
        Rejected restoring = RestoreRules.moveRefusal(draft);
        if (restoring != null) {
            return restoring;
        }
        for (VShardMoves.Merge merge : draft.vshardMoves.merges()) {
            if (merge.group().equals(group) && merge.into().equals(into)) {
                return MetadataDraft.APPLIED;
            }
            if (List.of(group, into).contains(merge.group()) || merge.into().equals(group)) {
                return new Rejected(
                        CONFLICT, merge.group() + " is still being merged into " + merge.into());
            }
        }
        draft.vshardMoves = draft.vshardMoves.with(new VShardMoves.Merge(group, into));
        return MetadataDraft.APPLIED;
    }

    private static MetadataOutcome complete(MetadataDraft draft, GroupId group) {
        if (draft.vshardMoves.mergeOf(group) == null) {
            return new Rejected(CONFLICT, group + " is not being merged into another group");
        }
        if (draft.vshardMoves.involves(group) || !draft.routing.vshardsOf(group).isEmpty()) {
            return new Rejected(CONFLICT, group + " still has vShards");
        }
        draft.routing = draft.routing.without(group, draft.index);
        MigrationRules.supersede(draft, group, "the group was merged into another one");
        draft.vshardMoves =
                draft.vshardMoves
                        .withoutMergeOf(group)
                        .withoutAbandoned(row -> row.target().equals(group));
        return MetadataDraft.APPLIED;
    }
}
