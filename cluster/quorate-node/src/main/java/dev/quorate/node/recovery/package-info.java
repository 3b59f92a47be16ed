/// Recovers a cluster from the directories of its surviving nodes, while they are stopped.
///
/// Start with [dev.quorate.node.recovery.ClusterRecovery].
@NullMarked
package dev.quorate.node.recovery;

import org.jspecify.annotations.NullMarked;
