package dev.quorate.internal.session;

import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;

/// The vShards that a group has owned since its cluster was founded. A group's state records only
/// moves, so a checked write carries this (rule H1).
///
/// @param groups how many data groups the cluster was founded with; 0 if that is not known
public record FirstShare(int groups, int group) {
    /// Length in an entry.
    static final int BYTES = 2 * Integer.BYTES;

    /// The share of a group.
    public static FirstShare of(int groups, GroupId group) {
        return new FirstShare(groups, Math.toIntExact(group.value()));
    }

    /// Whether the vShard is among them, or may be.
    public boolean includes(VShardId vshard) {
        return groups <= 0 || 1 + vshard.value() % groups == group;
    }
}
