/// The replicated key–value state of one group: execution of writes and queries, and expiry of keys
/// at the same log position on all replicas.
///
/// Start with [dev.quorate.internal.kv.state.KvStateMachine]. Depends on `api`, `kv.engine` and
/// `kv.command`.
@NullMarked
package dev.quorate.internal.kv.state;

import org.jspecify.annotations.NullMarked;
