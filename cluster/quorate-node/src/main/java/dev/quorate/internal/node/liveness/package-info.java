/// Runs the failure detector: thread, clock and datagrams.
///
/// Start with [dev.quorate.internal.node.liveness.LivenessLane]. May use `dev.quorate.swim`,
/// `dev.quorate.internal.wire` and the transport.
@NullMarked
package dev.quorate.internal.node.liveness;

import org.jspecify.annotations.NullMarked;
