package dev.quorate.internal.swim;

import java.time.Duration;

/// Fixed parameters of store liveness.
///
/// @param interval longest interval between requests
/// @param duration requested duration of support; also the maximum that is given
/// @param driftMax maximum advance of the wall clock over the monotonic clock between two steps;
///   more means that the machine was suspended, and all promises are dropped (rule R11)
public record SupportConfig(Duration interval, Duration duration, Duration driftMax) {
    /// Requests support for three seconds, every second.
    public static final SupportConfig DEFAULT =
            new SupportConfig(Duration.ofSeconds(1), Duration.ofSeconds(3), Duration.ofMillis(500));

    public SupportConfig {
        if (interval.isNegative() || interval.isZero() || driftMax.isNegative()) {
            throw new IllegalArgumentException(
                    "interval %s, drift bound %s".formatted(interval, driftMax));
        }
        if (interval.multipliedBy(2).compareTo(duration) > 0) {
            throw new IllegalArgumentException(
                    "the support duration (%s) must be at least twice the interval (%s)"
                            .formatted(duration, interval));
        }
    }
}
