/// Simulated operators, who move, add, remove and upgrade.
@NullMarked
package dev.quorate.internal.sim.operator;

import org.jspecify.annotations.NullMarked;
