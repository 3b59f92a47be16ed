/// Placement of replicas and leaders: pure functions of the state of group 0 and of the nodes that
/// do not answer. They keep no state, so any node can continue after any crash.
///
/// Start with [dev.quorate.placement.Placement] (changes to propose now), then
/// [dev.quorate.placement.NodeSteps] (nodes that join or leave) and
/// [dev.quorate.placement.Rebalancer] (vShards that change their group, by load and size). Depends
/// on `types` and `metadata`.
///
/// It works as a level-triggered reconciler: it compares the desired placement with the reported
/// one, and proposes the next step.
@Internal
@NullMarked
package dev.quorate.placement;

import dev.quorate.types.Internal;
import org.jspecify.annotations.NullMarked;
