/// Decides how a cluster continues after the majority of a group was lost for ever.
/// [RecoveryPlanner] is a pure function of what the surviving nodes have.
@NullMarked
package dev.quorate.internal.recovery;

import org.jspecify.annotations.NullMarked;
