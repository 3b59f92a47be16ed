package dev.quorate.internal.swim;

import dev.quorate.types.NodeId;

/// A change of the assumed state of a member.
///
/// @param member the member
/// @param before the previous state
/// @param after the new state
/// @param incarnation the member's incarnation to which it applies
public record Transition(NodeId member, Liveness before, Liveness after, Incarnation incarnation) {
    /// Whether the member restarted before any node suspected it.
    public boolean isRestart() {
        return before == Liveness.ALIVE && after == Liveness.ALIVE;
    }
}
