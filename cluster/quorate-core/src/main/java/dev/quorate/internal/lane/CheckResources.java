package dev.quorate.internal.lane;

import dev.quorate.internal.check.CheckMessage;

/// What the state machines of a node may use for checks and repairs.
///
/// @param bytesPerSecond rate at which they read states for their digests
public record CheckResources(long bytesPerSecond, ReplacedStates replaced) {
    /// For a lane without files: it computes digests, but takes part in no repair.
    public static final CheckResources WITHOUT_FILES =
            new CheckResources(
                    8 << 20,
                    (_, _, _) -> new CheckMessage.Unable("it has no directory for copies"));

    public CheckResources {
        if (bytesPerSecond < 1) {
            throw new IllegalArgumentException(
                    "the rate of checks must be positive, not " + bytesPerSecond);
        }
    }
}
