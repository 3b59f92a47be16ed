/// The work that a node's turns hand to its lanes: writing the journal, running state machines,
/// storing group 0's state.
///
/// Start with [dev.quorate.internal.lane.LaneWorker]. The workers have neither threads nor clocks:
/// a node calls them on its lane threads, the simulator at simulated times. Files, state machines
/// and snapshots are behind interfaces of this package.
///
/// The journal uses group commit, and state machines apply asynchronously, each with a single
/// writer.
@NullMarked
package dev.quorate.internal.lane;

import org.jspecify.annotations.NullMarked;
