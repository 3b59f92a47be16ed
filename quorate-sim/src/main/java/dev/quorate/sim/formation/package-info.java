/// The scenario `one-configuration`: nodes with empty disks form a cluster.
@NullMarked
package dev.quorate.sim.formation;

import org.jspecify.annotations.NullMarked;
