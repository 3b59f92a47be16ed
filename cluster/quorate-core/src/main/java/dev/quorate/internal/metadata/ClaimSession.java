package dev.quorate.internal.metadata;

/// The time for which a client owns its claims without a renewal.
///
/// @param id higher than that of every earlier session
/// @param nonce see [dev.quorate.metadata.ClientChange.Open]
/// @param expiresAtMicros log time at which it ends
/// @param lastNumber the highest number that was claimed or released
public record ClaimSession(
        long id,
        String user,
        long nonce,
        long lifetimeMicros,
        long expiresAtMicros,
        long lastNumber) {
    private static final long LIFETIME_MICROS_MIN = 5_000_000;
    private static final long LIFETIME_MICROS_MAX = 300_000_000;

    public ClaimSession {
        requireLifetime(lifetimeMicros);
    }

    /// Checks a lifetime before it is proposed.
    public static void requireLifetime(long micros) {
        if (micros < LIFETIME_MICROS_MIN || micros > LIFETIME_MICROS_MAX) {
            throw new IllegalArgumentException("a session lasts between 5,000 and 300,000 ms");
        }
    }

    /// A copy that lasts for its lifetime from a log time.
    public ClaimSession renewedAt(long nowMicros) {
        return new ClaimSession(
                id, user, nonce, lifetimeMicros, nowMicros + lifetimeMicros, lastNumber);
    }

    /// A copy that refuses new claims up to a number.
    public ClaimSession using(long number) {
        return new ClaimSession(
                id, user, nonce, lifetimeMicros, expiresAtMicros, Math.max(lastNumber, number));
    }

    /// Such as `shop#17`.
    public String label() {
        return user + "#" + id;
    }
}
