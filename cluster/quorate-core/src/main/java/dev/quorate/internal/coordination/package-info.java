/// The client side of coordination: sessions, locks, elections, barriers, leases, drains, sequences
/// and retries of proposals to group 0. [Coordinator] is the entry point; see ADR 20.
///
/// Locks are leases with fencing tokens, held by sessions, as in etcd and ZooKeeper. Leases on
/// versions of descriptors serve online schema changes. Every node has the state in memory, so
/// waiting sends no request.
@NullMarked
package dev.quorate.internal.coordination;

import org.jspecify.annotations.NullMarked;
