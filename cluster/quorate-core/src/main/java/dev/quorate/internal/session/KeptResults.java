package dev.quorate.internal.session;

/// How many results of writes a group keeps for retries.
///
/// @param sessions those of sessions, which last seconds
/// @param requestIds those of writes with a [dev.quorate.types.RequestId], which last minutes
public record KeptResults(Usage sessions, Usage requestIds) {
    /// No results.
    public static final KeptResults NONE = new KeptResults(Usage.NONE, Usage.NONE);

    /// The results of one kind.
    ///
    /// @param bytes estimate of their memory
    /// @param firstExpiryMicros log time after which the next entry removes some of them
    /// @param lastExpiryMicros log time after which it removes all
    public record Usage(int count, long bytes, long firstExpiryMicros, long lastExpiryMicros) {
        /// No results.
        public static final Usage NONE = new Usage(0, 0, Long.MAX_VALUE, 0);
    }

    /// The results of the same kind as this write's.
    public Usage like(SessionKey key) {
        return key.hasRequestId() ? requestIds : sessions;
    }
}
