/// Moving a virtual shard between groups: the entries in the logs of both groups, and what each
/// group's own state says about its vShards (rules R16 to R19). Start with
/// [dev.quorate.internal.shard.ShardChange].
///
/// Depends on `types` and `api`.
///
/// A move is a live migration: bulk copy, catch-up, a short write freeze, and cut-over. Ownership
/// epochs fence late steps. The source group's log alone decides the cut-over, so it needs no
/// two-phase commit.
@NullMarked
package dev.quorate.internal.shard;

import org.jspecify.annotations.NullMarked;
