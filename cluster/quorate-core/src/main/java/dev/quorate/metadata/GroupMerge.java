package dev.quorate.metadata;

import dev.quorate.types.GroupId;

/// Removes a group of data after its vShards have moved to another one. The leader of group 0
/// requests the moves and the end; cancelling one of the moves also abandons the merge.
public sealed interface GroupMerge extends MetadataEntry {
    /// The group that is removed. Its id is never used again.
    GroupId group();

    /// Starts a merge. From then on, no vShard may move to the group.
    ///
    /// @param into the group that gets the vShards
    record Begin(GroupId group, GroupId into, UnknownFields unknown) implements GroupMerge {
        /// Creates an entry without unknown fields.
        public Begin(GroupId group, GroupId into) {
            this(group, into, UnknownFields.NONE);
        }
    }

    /// Removes the group, which owns no vShard any more: every node ends its replica.
    record Complete(GroupId group, UnknownFields unknown) implements GroupMerge {
        /// Creates an entry without unknown fields.
        public Complete(GroupId group) {
            this(group, UnknownFields.NONE);
        }
    }
}
