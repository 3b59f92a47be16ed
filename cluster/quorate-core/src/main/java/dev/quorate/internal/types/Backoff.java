package dev.quorate.internal.types;

/// Exponential backoff with jitter: each pause lies between half of a ceiling and all of it, and
/// the ceiling doubles up to a limit. Callers that have failed together therefore do not retry
/// together. What is safe to retry is the caller's decision. Not thread-safe.
public final class Backoff {
    private final long firstNanos;
    private final long maxNanos;
    private long ceilingNanos;

    /// Creates a backoff with its first and its highest ceiling.
    public Backoff(long firstNanos, long maxNanos) {
        if (firstNanos < 1 || maxNanos < firstNanos) {
            throw new IllegalArgumentException(
                    "invalid backoff: from " + firstNanos + " to " + maxNanos + " ns");
        }
        this.firstNanos = firstNanos;
        this.maxNanos = maxNanos;
        ceilingNanos = firstNanos;
    }

    /// The next pause.
    ///
    /// @param entropy a number that differs between callers, such as a reading of the clock. It is
    ///   an argument so that the simulator can replay the jitter.
    public long nextNanos(long entropy) {
        long ceiling = nextCeilingNanos();
        return ceiling - Math.floorMod(Hash64.of(ceiling, entropy), ceiling / 2 + 1);
    }

    /// The next pause without jitter, for a caller that competes with no other one, or has no
    /// entropy.
    public long nextCeilingNanos() {
        long ceiling = ceilingNanos;
        ceilingNanos = ceiling > maxNanos / 2 ? maxNanos : 2 * ceiling;
        return ceiling;
    }

    /// Keeps the next ceiling within a range that suits the cause of the last failure.
    public void clamp(long leastNanos, long mostNanos) {
        ceilingNanos = Math.clamp(ceilingNanos, leastNanos, mostNanos);
    }

    /// Returns to the first ceiling, after a success.
    public void reset() {
        ceilingNanos = firstNanos;
    }
}
