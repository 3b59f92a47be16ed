/// A simulator for whole clusters: one thread, simulated time, and one seed that decides
/// everything.
///
/// Start with [dev.quorate.internal.sim.Simulation]. It runs the production classes of core and
/// storage.
///
/// This is deterministic simulation testing, with fault injection.
@NullMarked
package dev.quorate.internal.sim;

import org.jspecify.annotations.NullMarked;
