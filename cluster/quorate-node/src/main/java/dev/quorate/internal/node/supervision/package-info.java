/// Starts and stops the subsystems of a node in order, and restarts those that fail.
///
/// Start with [dev.quorate.internal.node.supervision.Subsystems]. Depends on nothing of the
/// project.
///
/// Restarts use exponential backoff.
@NullMarked
package dev.quorate.internal.node.supervision;

import org.jspecify.annotations.NullMarked;
