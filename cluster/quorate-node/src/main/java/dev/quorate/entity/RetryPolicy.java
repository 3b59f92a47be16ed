package dev.quorate.entity;

import java.time.Duration;

/// When a task that has failed runs again, and how often. Immutable.
///
/// ```java
/// RetryPolicy.backoff(Duration.ofSeconds(5), Duration.ofHours(1)).withAttempts(10);
/// ```
public final class RetryPolicy {
    /// A backoff from a second to five minutes, without a limit of attempts.
    public static final RetryPolicy DEFAULT = backoff(Duration.ofSeconds(1), Duration.ofMinutes(5));

    private final Duration first;
    private final Duration longest;
    private final int attempts;

    private RetryPolicy(Duration first, Duration longest, int attempts) {
        this.first = first;
        this.longest = longest;
        this.attempts = attempts;
    }

    /// An exponential backoff, which doubles after each attempt, without a limit of attempts.
    ///
    /// @throws IllegalArgumentException unless a millisecond ≤ `first` ≤ `longest` ≤ 100 years
    public static RetryPolicy backoff(Duration first, Duration longest) {
        if (first.compareTo(Duration.ofMillis(1)) < 0 || first.compareTo(longest) > 0) {
            throw new IllegalArgumentException(
                    "a backoff from %s to %s is impossible: the first delay must be at least a millisecond, and at most the longest"
                            .formatted(first, longest));
        }
        return new RetryPolicy(first, Delays.require(longest), Integer.MAX_VALUE);
    }

    /// The same backoff with a limit. When so many attempts have failed, the task ends, and
    /// [Entity#onRefused] gets a refusal whose reason is [AttemptsExhausted].
    ///
    /// @param max includes the first attempt, so 1 means no retry. Attempts that a crash or a stop
    ///   has ended do not count
    public RetryPolicy withAttempts(int max) {
        if (max < 1) {
            throw new IllegalArgumentException(
                    "a task needs at least one attempt, not "
                            + max
                            + ": the number includes the first");
        }
        return new RetryPolicy(first, longest, max);
    }

    /// The limit of attempts; [Integer#MAX_VALUE] for none.
    public int attempts() {
        return attempts;
    }

    /// The backoff after so many failures.
    public Duration delayAfter(int failures) {
        Duration delay = first;
        for (int doubled = 1; doubled < failures && delay.compareTo(longest) < 0; doubled++) {
            delay = delay.multipliedBy(2);
        }
        return delay.compareTo(longest) < 0 ? delay : longest;
    }
}
