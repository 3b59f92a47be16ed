/// Executes the store's commands of one connection: they are ordered, batched and routed by slot.
/// Start with [dev.quorate.kv.server.ShardCommands].
///
/// Refused commands are retried with exponential backoff.
@NullMarked
package dev.quorate.kv.server;

import org.jspecify.annotations.NullMarked;
