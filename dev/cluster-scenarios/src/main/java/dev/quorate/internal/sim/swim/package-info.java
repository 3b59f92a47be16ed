/// A simulator for failure detectors alone, without Raft and disks, for up to hundreds of nodes:
/// one thread, simulated time, and one seed.
///
/// Start with [dev.quorate.internal.sim.swim.SwimCluster]. It runs the production state machine and
/// its codec. May use [dev.quorate.sim] and the core.
@NullMarked
package dev.quorate.internal.sim.swim;

import org.jspecify.annotations.NullMarked;
