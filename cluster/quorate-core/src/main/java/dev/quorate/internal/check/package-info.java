/// Compares the replicas of a group by digests of their results and states, and repairs them on
/// request (`docs/adr/0034-replica-checks.md`).
///
/// This is a consistency check at a common log index, with a digest per vShard in place of a Merkle
/// tree. Results are compared continuously, too.
@NullMarked
package dev.quorate.internal.check;

import org.jspecify.annotations.NullMarked;
