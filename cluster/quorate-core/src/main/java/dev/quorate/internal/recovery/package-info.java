/// Plans the recovery of Raft groups that have permanently lost their quorum. [RecoveryPlanner] is
/// a pure function of what the surviving nodes have.
@NullMarked
package dev.quorate.internal.recovery;

import org.jspecify.annotations.NullMarked;
