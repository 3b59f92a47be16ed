/// Definitions of commands, the rules of users, and the translation of requests into typed writes
/// and queries.
///
/// Start with [dev.quorate.kv.request.CommandSpec]. Uses `command`.
@NullMarked
package dev.quorate.kv.request;

import org.jspecify.annotations.NullMarked;
