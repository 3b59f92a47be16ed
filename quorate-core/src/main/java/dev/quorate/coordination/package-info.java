/// The client side of coordination: sessions, locks, elections, barriers, leases, drains, sequences
/// and retries of proposals to group 0. [Coordinator] is the entry point; see ADR 40.
@NullMarked
package dev.quorate.coordination;

import org.jspecify.annotations.NullMarked;
