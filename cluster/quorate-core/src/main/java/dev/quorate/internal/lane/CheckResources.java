package dev.quorate.internal.lane;

import dev.quorate.internal.check.CheckMessage;
import java.util.function.LongSupplier;

/// What the state machines of a node may use for checks and repairs.
///
/// @param bytesPerSecond rate at which they read states for their digests
/// @param nanos the monotonic clock, by which a step of such a digest is timed
public record CheckResources(long bytesPerSecond, ReplacedStates replaced, LongSupplier nanos) {
    /// For a lane without files: it computes digests, but takes part in no repair.
    public static final CheckResources WITHOUT_FILES =
            new CheckResources(
                    8 << 20,
                    (_, _, _) -> new CheckMessage.Unable("it has no directory for copies"),
                    () -> 0);

    public CheckResources {
        if (bytesPerSecond < 1) {
            throw new IllegalArgumentException(
                    "the rate of checks must be positive, not " + bytesPerSecond);
        }
    }
}
