package dev.quorate.types;

import java.time.Duration;
import java.util.UUID;
import java.util.random.RandomGenerator;

/// Identity of a write that is repeated until its outcome is known, even by another process: create
/// it, store it, then write with it.
///
/// It contains the time of its creation, and is valid for [#VALID_MICROS]. Later the write is
/// refused, so it can never be applied twice, however late it is repeated.
///
/// @param high the time in milliseconds since the epoch, in the upper 48 bits, then 16 random bits
/// @param low random bits
public record RequestId(long high, long low) implements Comparable<RequestId> {
    /// How long a write may be repeated, in microseconds: half an hour.
    public static final long VALID_MICROS = 1_800_000_000L;

    private static final int TIME_SHIFT = 16;

    /// Creates an id.
    ///
    /// @param nowMillis the current time in milliseconds since the epoch
    public static RequestId create(long nowMillis, RandomGenerator random) {
        return new RequestId(
                nowMillis << TIME_SHIFT | random.nextLong(1L << TIME_SHIFT), random.nextLong());
    }

    /// Creates an id that is valid for a shorter time, so that its result is kept less long. It
    /// looks like an id that was created earlier.
    ///
    /// @param life from a second to half an hour
    public static RequestId create(long nowMillis, Duration life, RandomGenerator random) {
        Duration longest = Duration.ofMillis(VALID_MICROS / 1_000);
        if (life.compareTo(Duration.ofSeconds(1)) < 0 || life.compareTo(longest) > 0) {
            throw new IllegalArgumentException(
                    "the life of a request id must be between 1 second and 30 minutes: " + life);
        }
        return create(nowMillis - longest.minus(life).toMillis(), random);
    }

    /// The id with this expiry, to the millisecond, and 80 of these bits.
    public static RequestId expiringAt(long micros, long someBits, long low) {
        long millis = (micros - VALID_MICROS) / 1_000;
        return new RequestId(millis << TIME_SHIFT | (someBits & ((1L << TIME_SHIFT) - 1)), low);
    }

    /// Parses what [#toString()] returned.
    ///
    /// @throws IllegalArgumentException if it is not a request id
    public static RequestId parse(String text) {
        UUID uuid = UUID.fromString(text);
        return new RequestId(uuid.getMostSignificantBits(), uuid.getLeastSignificantBits());
    }

    /// Log time after which the write is refused.
    public long expiresAtMicros() {
        return (high >>> TIME_SHIFT) * 1_000 + VALID_MICROS;
    }

    /// By time of expiry.
    @Override
    public int compareTo(RequestId other) {
        int order = Long.compareUnsigned(high, other.high);
        return order == 0 ? Long.compareUnsigned(low, other.low) : order;
    }

    /// 32 hexadecimal digits in five groups.
    @Override
    public String toString() {
        return new UUID(high, low).toString();
    }
}
