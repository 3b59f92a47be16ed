/// What all parts of a run share: time, events, the trace and the kind of state machine.
@NullMarked
package dev.quorate.internal.sim.world;

import org.jspecify.annotations.NullMarked;
