package dev.quorate.internal.rows.keyspace;

import dev.quorate.internal.rows.engine.WriteSet;

/// The state of a group as moves and the archive use it, whichever engine has its rows.
public interface ObservedRows {
    /// The last entry whose effects are complete.
    Status status();

    /// The kept results.
    KeptRows kept();

    /// The log time of the oldest lock of a transaction; [Long#MAX_VALUE] for none.
    long oldestLockMicros();

    /// Reports every row that is written from now on.
    void observe(RowObserver observer);

    void ignore(RowObserver observer);

    /// Writes all changes atomically with rows that are no part of the state. Called between
    /// entries.
    void writeWith(WriteSet others);
}
