package dev.quorate.entity;

import java.time.Duration;
import java.time.Instant;

/// Thrown by a [TaskHandler] to name the time of the next attempt, in place of the backoff. The
/// attempt has failed, and counts in the limit of its [RetryPolicy].
///
/// ```java
/// throw new RetryLater("rate limited", Duration.ofSeconds(retryAfter));
/// ```
public final class RetryLater extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private static final Instant TIME_MAX = Instant.parse("2201-01-01T00:00:00Z");

    private final Duration delay;
    private final Instant time;

    /// Retries after a delay.
    ///
    /// @param cause for operators
    /// @throws IllegalArgumentException if the delay is negative, or exceeds 100 years
    public RetryLater(String cause, Duration delay) {
        this(cause, Delays.require(delay), Instant.EPOCH);
    }

    /// Retries at a time, or at once if it has passed.
    ///
    /// @throws IllegalArgumentException if the time lies after the year 2200
    public RetryLater(String cause, Instant time) {
        this(cause, Duration.ZERO, time);
        if (time.isAfter(TIME_MAX)) {
            throw new IllegalArgumentException(
                    "the time " + time + " lies after the year 2200: check its unit");
        }
    }

    private RetryLater(String cause, Duration delay, Instant time) {
        super(cause, null, false, false);
        this.delay = delay;
        this.time = time;
    }

    /// The delay; zero if it names a time.
    public Duration delay() {
        return delay;
    }

    /// The time; [Instant#EPOCH] if it names a delay.
    public Instant time() {
        return time;
    }
}
