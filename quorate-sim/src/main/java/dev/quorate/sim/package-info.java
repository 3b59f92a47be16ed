/// A simulator for whole clusters: one thread, simulated time, and one seed that decides
/// everything.
///
/// Start with [dev.quorate.sim.Simulation]. It runs the production classes of core and storage.
///
/// This is deterministic simulation testing, with fault injection.
@Internal
@NullMarked
package dev.quorate.sim;

import dev.quorate.types.Internal;
import org.jspecify.annotations.NullMarked;
