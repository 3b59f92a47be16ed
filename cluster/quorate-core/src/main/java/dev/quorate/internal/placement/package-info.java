/// Placement of replicas and leaders: pure functions of the state of group 0 and of the nodes that
/// do not answer. They keep no state, so any node can continue after any crash.
///
/// Start with [dev.quorate.internal.placement.Placement] (changes to propose now), then
/// [dev.quorate.internal.placement.NodeSteps] (nodes that join or leave) and
/// [dev.quorate.internal.placement.Rebalancer] (vShards that change their group, by load and size).
/// Depends on `types` and `metadata`.
///
/// It works as a level-triggered reconciler: it compares the desired placement with the reported
/// one, and proposes the next step.
@NullMarked
package dev.quorate.internal.placement;

import org.jspecify.annotations.NullMarked;
