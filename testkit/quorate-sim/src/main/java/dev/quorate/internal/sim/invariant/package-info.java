/// Models of logs and replicas, and the checks against them.
@NullMarked
package dev.quorate.internal.sim.invariant;

import org.jspecify.annotations.NullMarked;
