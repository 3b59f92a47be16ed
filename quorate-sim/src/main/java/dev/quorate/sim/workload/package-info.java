/// Simulated clients.
@NullMarked
package dev.quorate.sim.workload;

import org.jspecify.annotations.NullMarked;
