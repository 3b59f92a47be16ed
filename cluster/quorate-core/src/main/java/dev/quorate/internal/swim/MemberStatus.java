package dev.quorate.internal.swim;

import dev.quorate.types.NodeId;

/// The assumed state of one member, for display.
///
/// @param sinceNanos since when, on the owner's monotonic clock
/// @param rttNanos smoothed round-trip time in nanoseconds, 0 while unknown
public record MemberStatus(
        NodeId id, Liveness state, Incarnation incarnation, long sinceNanos, long rttNanos) {}
