package dev.quorate.entity;

import dev.quorate.internal.json.InputLimits;
import dev.quorate.internal.types.Limits;
import java.time.Duration;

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
    public static final int NUMBER_DIGITS = InputLimits.NUMBER_DIGITS;

    /// Most keys with the same hash code in one set or map of a client's message.
    public static final int EQUAL_HASH_CODES = InputLimits.EQUAL_HASH_CODES;

    private EntityLimits() {}
}
