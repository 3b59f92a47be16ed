/// Exactly-once writes: a client numbers its writes, and a write that is tried again is applied
/// once and answered with its first result (thesis §6.3, rule R20). Start with
/// [dev.quorate.internal.session.SessionTable].
///
/// [dev.quorate.internal.session.GroupEntry] lists all entries that may be repeated.
///
/// These are idempotency keys with a deduplication table. Unlike the client sessions of the thesis,
/// a result expires at a log time that its write names, and moves with its vShard.
@NullMarked
package dev.quorate.internal.session;

import org.jspecify.annotations.NullMarked;
