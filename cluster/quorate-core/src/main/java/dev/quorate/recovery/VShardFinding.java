package dev.quorate.recovery;

import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import org.jspecify.annotations.Nullable;

/// What a vShard holds after a recovery.
///
/// @param group its owner
/// @param certainMicros all writes up to this log time are there: [#COMPLETE], or 0 if nothing is
///   certain
/// @param copiedFrom the node from whose replica of another group, or of an earlier time, the data
///   is taken; null if the owner has it
public record VShardFinding(
        VShardId vshard, GroupId group, long certainMicros, @Nullable NodeId copiedFrom) {
    /// No acknowledged write is missing.
    public static final long COMPLETE = Long.MAX_VALUE;
}
