package dev.quorate.internal.check;

/// The digests of the results of consecutive log entries. Spans of two replicas are comparable only
/// if they have the same bounds.
///
/// @param lastMicros log time of the last entry
/// @param format differs between programs that encode these results differently
public record ResultSpan(
        long firstIndex, long lastIndex, long lastMicros, Digests digests, long format) {
    /// A span of a machine that has only one format.
    public ResultSpan(long firstIndex, long lastIndex, long lastMicros, Digests digests) {
        this(firstIndex, lastIndex, lastMicros, digests, 0);
    }
}
