package dev.quorate.internal.swim;

import dev.quorate.types.NodeId;

/// All inputs of the failure detector.
public sealed interface SwimInput {
    /// The members of the cluster have changed.
    record MembersChanged(Members members) implements SwimInput {}

    /// A packet has arrived. The shell has verified its sender against the channel.
    record Received(SwimPacket packet) implements SwimInput {}

    /// A link to the peer was established, so its process has just answered.
    record LinkUp(NodeId peer) implements SwimInput {}

    /// The link to the peer broke. This proves nothing, but the peer is probed immediately.
    record LinkDown(NodeId peer) implements SwimInput {}

    /// A request on a link was answered, which counts as an acknowledged probe.
    ///
    /// @param rttNanos round-trip time in nanoseconds
    record RttSample(NodeId peer, long rttNanos) implements SwimInput {}

    /// The node is about to stop: it announces its departure, then emits
    /// [SwimEffect.LeaveCompleted].
    record Leave() implements SwimInput {}

    /// [Swim#nextDeadlineNanos()] may have passed. Harmless if it has not.
    record Wakeup() implements SwimInput {}
}
