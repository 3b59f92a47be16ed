package dev.quorate.internal.swim;

/// Messages of store liveness. The sender's identity is that of the link.
public sealed interface SupportMessage {
    /// Requests support at this epoch for a duration. Repeated before the time is over.
    ///
    /// @param epoch the requester's epoch
    /// @param round the requester's round number, repeated in the answer
    /// @param durationMicros requested duration in microseconds, from the arrival of the request
    record Request(Incarnation epoch, long round, long durationMicros) implements SupportMessage {}

    /// Promises support. The requester counts from the time when it *sent* the request, the
    /// supporter from its *arrival*: so the requester's time ends first, whatever their clocks
    /// show.
    ///
    /// @param epoch the requester's epoch that is supported
    /// @param round of the request
    /// @param durationMicros duration in microseconds; at most the requested one
    /// @param boot the supporter's boot epoch: after a restart it no longer keeps the promise
    record Support(Incarnation epoch, long round, long durationMicros, long boot)
            implements SupportMessage {}

    /// Refuses support, because it was permanently withdrawn at this epoch. The requester must
    /// raise its epoch.
    record Refusal(Incarnation epoch) implements SupportMessage {}
}
