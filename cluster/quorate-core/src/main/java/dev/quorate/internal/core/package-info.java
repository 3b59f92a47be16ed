/// The node as one deterministic state machine.
///
/// Start with [dev.quorate.internal.core.NodeCore]: its input is
/// [dev.quorate.internal.core.NodeInput], its output [dev.quorate.internal.core.NodeEffect]. It
/// owns the replicas, routes requests to them and applies group 0. May use every other package of
/// this module except `lane`.
///
/// This is Multi-Raft: many groups share one event loop, one write-ahead log and coalesced
/// heartbeats. Queues to the lanes use credit-based flow control, and excess load is refused by
/// admission control.
@NullMarked
package dev.quorate.internal.core;

import org.jspecify.annotations.NullMarked;
