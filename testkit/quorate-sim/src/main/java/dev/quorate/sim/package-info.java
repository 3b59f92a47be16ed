/// The test kit for services and state machines. Start with [dev.quorate.sim.ServiceSimulation], or
/// with [dev.quorate.sim.TestCluster] for real nodes.
@NullMarked
package dev.quorate.sim;

import org.jspecify.annotations.NullMarked;
