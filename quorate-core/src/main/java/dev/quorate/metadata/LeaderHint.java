package dev.quorate.metadata;

import dev.quorate.types.NodeId;

/// The probable leader of a group; may be outdated.
///
/// @param term the leader's Raft term; 0 when unknown
/// @deprecated See [MetadataCache#leaderHint].
@Deprecated
public record LeaderHint(NodeId leader, long term) {}
