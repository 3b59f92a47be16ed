/// Simulated operators, who move, add, remove and upgrade.
@NullMarked
package dev.quorate.sim.operator;

import org.jspecify.annotations.NullMarked;
