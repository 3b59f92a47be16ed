/// Moves keys from Redis into a cluster and back, as a client of both (ADR 53).
///
/// Start with [dev.quorate.app.redisdata.RedisImport] and [dev.quorate.app.redisdata.RedisExport].
/// Depends on `kv.rdb`, `kv.command`, `app.cluster` and `app.output`.
@NullMarked
package dev.quorate.app.redisdata;

import org.jspecify.annotations.NullMarked;
