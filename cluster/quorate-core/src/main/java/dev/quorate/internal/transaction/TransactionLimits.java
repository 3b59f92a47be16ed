package dev.quorate.internal.transaction;

/// Limits of transactions. None of them affects the result of a log entry.
///
/// @param batchMax transactions in one attempt
/// @param firstReadBytesMax queries in one `Lock`; and the keys of one attempt, beyond which it
///   locks whole slots
/// @param commitBytesMax writes in one `Commit`; more are staged, in parts of a third of this
/// @param writeBytesMax writes of one attempt
/// @param keptBytesMax open commits and staged writes of a group, beyond which it grants no write
///   lock
/// @param probeNanos after which a leader asks the coordinator of a grant
/// @param requestNanos shortest wait for a reply. It is long, because retries would add to an
///   overload; a new leader gets the request at once
/// @param graceNanos how long after its deadline an attempt may still learn its outcome
public record TransactionLimits(
        int batchMax,
        int firstReadBytesMax,
        int commitBytesMax,
        long writeBytesMax,
        long keptBytesMax,
        long probeNanos,
        long requestNanos,
        long graceNanos) {
    /// Longest attempt, without its grace.
    static final long ATTEMPT_NANOS_MAX = 60_000_000_000L;

    /// The limits of a node.
    public static final TransactionLimits DEFAULT =
            new TransactionLimits(
                    256,
                    64 << 10,
                    3 << 20,
                    64 << 20,
                    64 << 20,
                    100_000_000,
                    2_000_000_000,
                    2_000_000_000);

    /// How long an open commit waits for others, to share a `Close`. With a short time, a few
    /// transactions spread over many groups would each pay for one more entry.
    long closeNanos() {
        return 5 * probeNanos;
    }

    /// How long to wait for a reply after earlier requests took this long without success.
    long timeoutNanos(long spentNanos) {
        return Math.clamp(spentNanos, requestNanos, 4 * requestNanos);
    }
}
