package dev.quorate.internal.swim;

/// All effects of the failure detector. May be executed as soon as they are emitted.
public sealed interface SwimEffect {
    /// Sends one datagram. Best effort.
    record Send(SwimPacket packet) implements SwimEffect {}

    /// The assumed state of a member has changed: for every [MembershipSubscriber].
    record Changed(Transition transition) implements SwimEffect {}

    /// The node has raised its own incarnation. To be stored for the next start; nothing waits for
    /// this, since the boot epoch alone makes the next incarnation newer.
    record RaiseIncarnation(Incarnation incarnation) implements SwimEffect {}

    /// The node's departure was announced, or the timeout has passed. Nothing more is sent.
    record LeaveCompleted() implements SwimEffect {}
}
