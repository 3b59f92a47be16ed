/// Compares the replicas of a group by digests of their results and states, and repairs them on
/// request (`docs/adr/0034-replica-checks.md`).
///
/// This is a consistency check at a common log index, with a digest per vShard in place of a Merkle
/// tree. Results are compared continuously, too.
@Internal
@NullMarked
package dev.quorate.check;

import dev.quorate.types.Internal;
import org.jspecify.annotations.NullMarked;
