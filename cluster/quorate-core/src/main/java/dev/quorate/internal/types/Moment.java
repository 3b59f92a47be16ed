package dev.quorate.internal.types;

/// Clock readings that the shell passes into a turn. The core never reads a clock itself.
///
/// @param nanos monotonic, in nanoseconds, arbitrary origin: subtract before comparing
/// @param wallMicros microseconds since the Unix epoch; may jump
public record Moment(long nanos, long wallMicros) {}
