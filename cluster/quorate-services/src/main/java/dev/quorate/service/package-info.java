/// Small state machines with typed commands: an application writes a [ServiceState], Quorate
/// replicates it, saves it, and remembers the results of repeated writes. Start with [Service].
///
/// Depends on `types` and `api`.
///
/// This is state machine replication with the state on the heap, made durable by snapshots and log
/// replay.
@NullMarked
package dev.quorate.service;

import org.jspecify.annotations.NullMarked;
