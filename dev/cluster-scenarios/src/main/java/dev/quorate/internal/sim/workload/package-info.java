/// Simulated clients.
@NullMarked
package dev.quorate.internal.sim.workload;

import org.jspecify.annotations.NullMarked;
