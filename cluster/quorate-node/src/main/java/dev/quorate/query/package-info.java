/// What applications implement for queries over many vShards; see `docs/queries.md`. Start with
/// [dev.quorate.query.GatherOperation].
///
/// An operation is a partial aggregation on each group, and a merge at the caller.
@NullMarked
package dev.quorate.query;

import org.jspecify.annotations.NullMarked;
