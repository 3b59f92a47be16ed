/// Checks whether the answers that clients received are linearizable.
///
/// Start with [dev.quorate.internal.sim.history.LinearizabilityChecker]. Independent of the
/// simulator, so that tests of real clusters can use it.
@NullMarked
package dev.quorate.internal.sim.history;

import org.jspecify.annotations.NullMarked;
