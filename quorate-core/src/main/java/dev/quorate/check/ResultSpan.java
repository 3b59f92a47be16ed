package dev.quorate.check;

/// The digests of the results of consecutive log entries. Spans of two replicas are comparable only
/// if they have the same bounds.
///
/// @param lastMicros log time of the last entry
public record ResultSpan(long firstIndex, long lastIndex, long lastMicros, Digests digests) {}
