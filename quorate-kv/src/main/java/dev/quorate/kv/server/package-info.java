/// The Redis listener: requests are parsed, ordered per connection and routed by slot, and answered
/// in Redis's formats.
///
/// Start with [dev.quorate.kv.server.Connection], which serves one client, and
/// [dev.quorate.kv.handler.CommandTable], which lists the supported commands. Depends on `node`,
/// `kv.command`, `kv.resp` and Netty.
///
/// Refused commands are retried with exponential backoff, and memory reservations apply
/// back-pressure.
@NullMarked
package dev.quorate.kv.server;

import org.jspecify.annotations.NullMarked;
