package dev.quorate.node;

/// Where the time of a write went, after its command had reached the leader's log.
///
/// @param logNanos until a majority had the entry on disk; with the execution, if another node led
///   the group
/// @param applyNanos from then until the state machine had executed it; 0 if another node led the
///   group
public record WriteTimes(long logNanos, long applyNanos) {
    /// Time before the command was in the leader's log: until earlier commands of the client were
    /// executed, a leader was known, and its reactor had processed the request.
    ///
    /// @param tookNanos duration of the whole write
    public long waitedNanos(long tookNanos) {
        return Math.max(0, tookNanos - logNanos - applyNanos);
    }
}
