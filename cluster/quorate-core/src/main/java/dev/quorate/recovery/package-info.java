/// What a recovery has found on the surviving nodes, and what it would lose. Start with
/// [dev.quorate.recovery.RecoveryPlan].
@NullMarked
package dev.quorate.recovery;

import org.jspecify.annotations.NullMarked;
