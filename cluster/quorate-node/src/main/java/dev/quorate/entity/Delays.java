package dev.quorate.entity;

import java.time.Duration;

/// Checks the delays of messages, tasks and retries.
final class Delays {
    private Delays() {}

    /// @throws IllegalArgumentException if it is negative or too long
    static Duration require(Duration delay) {
        if (delay.isNegative() || delay.compareTo(EntityLimits.DELAY_MAX) > 0) {
            throw new IllegalArgumentException(
                    "a delay must be between zero and 100 years, not %s: check its unit, or pass an Instant if the time may have passed"
                            .formatted(delay));
        }
        return delay;
    }
}
