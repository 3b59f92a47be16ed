package dev.quorate.internal.sim.swim;

import dev.quorate.internal.swim.Transition;
import dev.quorate.types.NodeId;

/// A change in what one node believes about another.
///
/// @param atNanos simulated time
/// @param observer the node whose belief changed
public record Observation(long atNanos, NodeId observer, Transition transition) {}
