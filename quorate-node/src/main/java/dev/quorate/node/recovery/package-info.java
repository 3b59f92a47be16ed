/// Recovers a cluster from the directories of its surviving nodes, while they are stopped.
///
/// Start with [dev.quorate.node.recovery.ClusterRecovery].
@Internal
@NullMarked
package dev.quorate.node.recovery;

import dev.quorate.types.Internal;
import org.jspecify.annotations.NullMarked;
