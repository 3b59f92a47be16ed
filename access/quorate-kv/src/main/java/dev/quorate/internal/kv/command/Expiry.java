package dev.quorate.internal.kv.command;

/// Expiry of a key as requested by the client. It becomes an absolute time when the entry is
/// applied, based on the entry's stamp (rule R14).
public sealed interface Expiry {
    /// Latest expiry time, in microseconds since the epoch; the margin prevents overflows when a
    /// delay is added to a stamp.
    long LAST_MICROS = Long.MAX_VALUE / 4;

    /// No expiry; removes an earlier one.
    record Never() implements Expiry {}

    /// Keeps the present expiry.
    record Keep() implements Expiry {}

    /// Relative to the entry's stamp; may be negative.
    record After(long micros) implements Expiry {
        public After {
            check(micros);
        }
    }

    /// Absolute time in microseconds since the epoch; may be in the past.
    record At(long micros) implements Expiry {
        public At {
            check(micros);
        }
    }

    private static void check(long micros) {
        if (micros > LAST_MICROS || micros < -LAST_MICROS) {
            throw new IllegalArgumentException("expiry out of range: " + micros);
        }
    }
}
