package dev.quorate.internal.listener.request;

/// What happens to a command between `MULTI` and `EXEC`.
public enum InTransaction {
    /// It becomes a step of the transaction.
    QUEUED,
    /// It is refused, which aborts the transaction.
    REFUSED,
    /// It is executed at once; its error does not abort the transaction.
    CONTROLS,
    /// It discards the transaction and is executed at once.
    DISCARDS
}
