/// Coordination through group 0, the replicated directory that every node has in memory: the
/// application's catalog, leases on its versions, sequences, settings, locks, elections. Reads are
/// local; each change is one entry of group 0.
///
/// All calls end in the same ways:
///
/// - An interrupt ends a call at once: with `InterruptedException` where that is declared, and
///   otherwise with a `RejectedException` or `UnknownException` and the flag set.
/// - After an `UnknownException`, the caller's place in a queue is removed in the background.
/// - When the node is closed or fails, running calls fail, `lost()` completes and subscriptions
///   end.
///
/// Callbacks may block: they do not delay renewals. A node that is ready has all metadata from
/// before its start, and can take locks and leases.
@NullMarked
package dev.quorate.node.coordination;

import org.jspecify.annotations.NullMarked;
