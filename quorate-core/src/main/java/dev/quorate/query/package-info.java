/// What applications implement for queries over many vShards; see `docs/queries.md`. Start with
/// [dev.quorate.query.GatherOperation].
@NullMarked
package dev.quorate.query;

import org.jspecify.annotations.NullMarked;
