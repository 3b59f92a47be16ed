/// Compares this implementation with another one of Raft under the same faults: where the protocol
/// leaves no choice, both must commit the same. Start with
/// [dev.quorate.internal.sim.differential.DifferentialTest].
package dev.quorate.internal.sim.differential;
