/// Executes the store's commands of one connection: they are ordered, batched and routed by slot.
/// Start with [dev.quorate.internal.kv.server.ShardCommands].
///
/// Refused commands are retried with exponential backoff.
@NullMarked
package dev.quorate.internal.kv.server;

import org.jspecify.annotations.NullMarked;
