/// Runs a program of entities on simulated nodes, for `EntitySimulation`.
@NullMarked
package dev.quorate.internal.kvsim.entities;

import org.jspecify.annotations.NullMarked;
