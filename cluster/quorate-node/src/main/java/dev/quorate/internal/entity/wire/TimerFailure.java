package dev.quorate.internal.entity.wire;

import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import org.jspecify.annotations.Nullable;

/// The record of a timer that has failed, and is retried (rule E9).
///
/// @param dueMicros the time for which it was set
/// @param retryMicros the time of the next attempt
/// @param cause of the last failure
public record TimerFailure(int attempts, long dueMicros, long retryMicros, String cause) {
    private static final long BACKOFF_MICROS_MIN = 1_000_000;
    private static final long BACKOFF_MICROS_MAX = 300_000_000;
    private static final int CAUSE_LENGTH_MAX = 300;

    /// The record after a failure at log time `micros`.
    ///
    /// @param earlier null after the first failure
    public static TimerFailure after(
            @Nullable TimerFailure earlier, long dueMicros, long micros, String cause) {
        int before = earlier == null ? 0 : earlier.attempts;
        return new TimerFailure(
                before + 1,
                earlier == null ? dueMicros : earlier.dueMicros,
                micros + Math.min(BACKOFF_MICROS_MAX, BACKOFF_MICROS_MIN << Math.min(before, 16)),
                cause.substring(0, Math.min(cause.length(), CAUSE_LENGTH_MAX)));
    }

    /// The same failure with an attempt no later than at this log time.
    public TimerFailure retriedBy(long micros) {
        return retriedAt(Math.min(retryMicros, micros));
    }

    /// The same failure with an attempt at this log time.
    public TimerFailure retriedAt(long micros) {
        return new TimerFailure(attempts, dueMicros, micros, cause);
    }

    /// The value of its row.
    public Bytes encode() {
        return new BytesWriter().i32(attempts).i64(dueMicros).i64(retryMicros).text(cause).finish();
    }

    /// Decodes what [#encode] wrote.
    public static TimerFailure decode(Bytes encoded) {
        BytesReader in = new BytesReader(encoded);
        return new TimerFailure(in.i32(), in.i64(), in.i64(), in.text());
    }
}
