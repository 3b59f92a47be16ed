package dev.quorate.entity;

import dev.quorate.types.Bytes;
import dev.quorate.types.Limits;
import dev.quorate.types.Unicode;
import java.time.Duration;
import java.time.Instant;

/// The limits of entities. They count bytes, and never time, so all replicas agree (rule K5).
public final class EntityLimits {
    /// An entity's key, an idempotency key, or the encoded key of an element.
    public static final int KEY_BYTES = 8 << 10;

    /// A value, an element, a message, or the reply to a write, as JSON.
    public static final int VALUE_BYTES = Limits.SMALL_VALUE_BYTES_MAX;

    /// The reply to a read.
    public static final int READ_REPLY_BYTES = Limits.SMALL_ANSWER_BYTES_MAX;

    /// What one call of a handler writes.
    public static final int WRITTEN_BYTES = 16 << 20;

    /// What one call of a handler reads.
    public static final int READ_BYTES = 32 << 20;

    /// What each access to a value or an element counts beside its size.
    public static final int ROW_BYTES = 64;

    /// How often one call of a handler puts the first element into a new or cleared collection.
    public static final int NEW_COLLECTIONS = 256;

    /// The entities to which one call of a handler sends messages.
    public static final int TARGETS = 256;

    /// The messages and tasks in the outbox of an entity. Further writes that send are rejected as
    /// retryable.
    public static final int OUTBOX_ITEMS = 10_000;

    /// The size of these items.
    public static final int OUTBOX_BYTES = 16 << 20;

    /// The longest delay of a message, a task or a retry: 100 years.
    public static final Duration DELAY_MAX = Duration.ofDays(36_525);

    /// Most digits of a number in a message or query, and its largest scale in either direction.
    public static final int NUMBER_DIGITS = 1_000;

    /// Most keys with the same hash code in one set or map of a client's message.
    public static final int EQUAL_HASH_CODES = 1_000;

    private EntityLimits() {}

    /// Refuses something that is too large.
    ///
    /// @hidden
    public static Bytes require(Bytes encoded, int bytesMax, String what) {
        if (encoded.length() > bytesMax) {
            throw new EntityException(
                    EntityException.Kind.TOO_LARGE,
                    what
                            + " has "
                            + encoded.length()
                            + " bytes, and the limit is "
                            + bytesMax
                            + ": make it smaller, or divide it");
        }
        return encoded;
    }

    /// Refuses a key that is too long, or that UTF-8 would turn into another one.
    ///
    /// @hidden
    public static Bytes requireKey(String key, String what) {
        Bytes encoded = require(Bytes.utf8(key), KEY_BYTES, what);
        if (!Unicode.isValid(key)) {
            throw new EntityException(
                    EntityException.Kind.UNSTORABLE,
                    what + " has half of a surrogate pair: use valid Unicode");
        }
        return encoded;
    }

    /// Refuses a time that is too far ahead, as milliseconds are when they are taken for seconds.
    ///
    /// @hidden
    public static void requireWithinReach(Instant time, Instant now) {
        if (time.isAfter(now.plus(DELAY_MAX))) {
            throw new IllegalArgumentException(
                    "the time " + time + " is more than 100 years ahead: check its unit");
        }
    }
}
