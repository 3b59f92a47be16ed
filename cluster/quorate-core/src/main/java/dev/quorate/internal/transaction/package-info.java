/// Transactions across groups: their log entries, the locks of a group, its gate, and the
/// coordinator.
///
/// The protocol is strict two-phase locking with two-phase commit. Locks are log entries, and cover
/// slots. The decision is an entry in the log of one participant, the *home*, so a failed
/// coordinator blocks nothing for long. Wound-wait prevents deadlock, except that only an attempt
/// which still waits for a lock is wounded.
@NullMarked
package dev.quorate.internal.transaction;

import org.jspecify.annotations.NullMarked;
