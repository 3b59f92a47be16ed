package dev.quorate.query;

/// The time, memory and disk space of a query on one node. Everything is returned when the work
/// ends, also after a failure. Thread-safe.
public interface Budget {
    /// Ends the work if it is late or cancelled, and lets other queries run. Call it about once a
    /// millisecond, and never while holding a lock: threads are not interrupted.
    ///
    /// @throws QueryFailure to end the work; do not catch it
    void check();

    /// Reserves memory before it is used.
    ///
    /// @throws QueryFailure if the query or the node has no more
    void reserve(long bytes);

    /// Reserves memory for work that can spill instead. Refuses once half of the limit is used, so
    /// that [#reserve] has room.
    boolean tryReserve(long bytes);

    /// Returns reserved memory.
    void release(long bytes);

    /// The memory limit of the query on this node.
    long bytesMax();

    /// A buffer for rows that may not fit in memory.
    SpillBuffer newBuffer();

    /// The caller's trace context, such as a W3C `traceparent`; empty for none.
    String traceContext();

    /// Adds to the query's [Receipt#scans].
    default void report(TableScan scan) {}
}
