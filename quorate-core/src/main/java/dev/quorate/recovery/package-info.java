/// Decides how a cluster continues after the majority of a group was lost for ever.
///
/// Start with [dev.quorate.recovery.RecoveryPlan]. Pure functions of what the surviving nodes have
/// on disk; `quorate recover` reads and writes the files.
///
/// Other systems call this unsafe recovery, or recovery from loss of quorum: it may lose
/// acknowledged writes.
@NullMarked
package dev.quorate.recovery;

import org.jspecify.annotations.NullMarked;
