/// Assembles a node. [AssembledNode] is behind the facade `Quorate`, [NodeParts] starts its
/// subsystems, and [SteppedNode] is the same client side for the simulator.
@NullMarked
package dev.quorate.internal.node;

import org.jspecify.annotations.NullMarked;
