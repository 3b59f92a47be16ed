/// Simulated processes, disks and network, with their faults.
@NullMarked
package dev.quorate.sim.cluster;

import org.jspecify.annotations.NullMarked;
