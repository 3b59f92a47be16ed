package dev.quorate.internal.swim;

import dev.quorate.types.NodeId;

/// All effects of store liveness. May be executed as soon as they are emitted.
public sealed interface SupportEffect {
    /// Sends a message on the peer's link. Best effort: requests are repeated.
    record Send(NodeId to, SupportMessage message) implements SupportEffect {}

    /// The peer has begun to support this node's epoch.
    record Gained(NodeId by, Incarnation epoch) implements SupportEffect {}

    /// The peer's support of this epoch has expired, was withdrawn, or ended with the peer's
    /// restart.
    record Lost(NodeId by, Incarnation epoch) implements SupportEffect {}

    /// This node has begun to support the peer at this epoch.
    record Given(NodeId to, Incarnation epoch) implements SupportEffect {}

    /// This node has permanently stopped supporting the peer at this epoch: quiescent groups that
    /// rely on it must resume their heartbeats.
    record Withdrawn(NodeId to, Incarnation epoch) implements SupportEffect {}

    /// This node requests support at a higher epoch from now on. To be stored, like
    /// [SwimEffect.RaiseIncarnation].
    record RaiseEpoch(Incarnation epoch) implements SupportEffect {}
}
