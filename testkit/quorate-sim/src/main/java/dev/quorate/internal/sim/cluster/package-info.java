/// Simulated processes, disks and network, with their faults.
@NullMarked
package dev.quorate.internal.sim.cluster;

import org.jspecify.annotations.NullMarked;
