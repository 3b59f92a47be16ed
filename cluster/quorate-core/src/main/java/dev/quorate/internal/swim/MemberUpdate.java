package dev.quorate.internal.swim;

import dev.quorate.types.NodeId;

/// A statement about one member, as sent between nodes.
///
/// @param about the member
/// @param state the claimed state
/// @param incarnation the member's incarnation to which it applies
/// @param by the node that made the statement; for a suspicion the accuser, since independent
///   accusers are counted
public record MemberUpdate(NodeId about, Liveness state, Incarnation incarnation, NodeId by) {
    /// Length on the wire, in bytes.
    public static final int BYTES = 8 + 1 + 8 + 4 + 8;

    /// Whether this overrides the stored state of the same member: by incarnation, then by state.
    public boolean overrides(Incarnation heldIncarnation, Liveness heldState) {
        return order(heldIncarnation, heldState) > 0;
    }

    int order(Incarnation heldIncarnation, Liveness heldState) {
        int byIncarnation = incarnation.compareTo(heldIncarnation);
        return byIncarnation != 0 ? byIncarnation : state.compareTo(heldState);
    }
}
