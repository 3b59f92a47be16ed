/// The scenarios of the cluster layer, and the command that runs their seeds.
///
/// Start with [dev.quorate.internal.sim.Scenario].
@NullMarked
package dev.quorate.internal.sim;

import org.jspecify.annotations.NullMarked;
