package dev.quorate.internal.entity.wire;

import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;

/// A failed delivery that the message's handler has not caused, such as a timeout. It needs no fix
/// of the program, so its backoff has a lower limit than that of a handler (rule M6).
public record Deferral(String cause, long backoffMicrosMax) {
    private static final long BACKOFF_MICROS_MAX = 8_000_000;

    /// A failure that may be over at the next attempt.
    public static Deferral brief(String cause) {
        return new Deferral(cause, BACKOFF_MICROS_MAX);
    }

    /// A failure in an outage that has lasted so long. Each attempt costs a write, so they become
    /// rare in a long outage.
    public static Deferral inOutage(String cause, long outageMicros) {
        return new Deferral(cause, Math.max(BACKOFF_MICROS_MAX, outageMicros / 2));
    }

    /// The content of its request.
    public Bytes encode() {
        return new BytesWriter().text(cause).i64(backoffMicrosMax).finish();
    }

    /// Decodes what [#encode] wrote.
    public static Deferral decode(Bytes encoded) {
        BytesReader in = new BytesReader(encoded);
        return new Deferral(in.text(), in.i64());
    }
}
