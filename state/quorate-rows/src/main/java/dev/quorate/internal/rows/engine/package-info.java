/// Storage engines for rows: sorted maps of bytes, in RocksDB or in memory.
///
/// Start with [dev.quorate.internal.rows.engine.Engine]. All groups of a node share one engine,
/// each through a [dev.quorate.internal.rows.engine.RowBuffer], which collects its writes and finds
/// recent rows in a common cache. Depends on `types` only.
///
/// RocksDB runs without its own write-ahead log, because the Raft log is one. The buffer is a
/// write-back cache.
@NullMarked
package dev.quorate.internal.rows.engine;

import org.jspecify.annotations.NullMarked;
