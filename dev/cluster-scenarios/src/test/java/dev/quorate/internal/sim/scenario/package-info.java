/// Scenarios for the safety rules: a cluster meets exactly the faults that a rule is about, in
/// simulated time, while all invariants are checked. Uses the simulator only.
@NullMarked
package dev.quorate.internal.sim.scenario;

import org.jspecify.annotations.NullMarked;
