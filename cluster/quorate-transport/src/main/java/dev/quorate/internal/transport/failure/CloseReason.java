package dev.quorate.internal.transport.failure;

/// Reason for the end of a connection or of an attempt to connect.
public enum CloseReason {
    /// Network failure, or the peer's process is gone. Counts as a fault of the link.
    FAULT,
    /// One side refused the other; the link itself works.
    REFUSED,
    /// Closed on purpose.
    CLOSED
}
