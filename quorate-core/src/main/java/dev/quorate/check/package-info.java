/// Compares the replicas of a group by digests of their results and states, and repairs them on
/// request (`docs/adr/0034-replica-checks.md`).
@NullMarked
package dev.quorate.check;

import org.jspecify.annotations.NullMarked;
