/// Runs Redis commands on keys of several slots, at the coordinator of a transaction (ADR 46).
///
/// They use the core's two-phase locking and two-phase commit. `WATCH` is optimistic concurrency
/// control on versions of keys.
@NullMarked
package dev.quorate.internal.kv.transaction;

import org.jspecify.annotations.NullMarked;
