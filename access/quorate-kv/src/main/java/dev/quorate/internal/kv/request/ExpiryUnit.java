package dev.quorate.internal.kv.request;

import dev.quorate.internal.kv.command.Expiry;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.listener.resp.Decimal;
import dev.quorate.types.Bytes;
import org.jspecify.annotations.Nullable;

/// The four units in which Redis commands give the expiry of a key.
enum ExpiryUnit {
    /// Seconds from now.
    EX(1_000_000, false),
    /// Milliseconds from now.
    PX(1_000, false),
    /// Unix time in seconds.
    EXAT(1_000_000, true),
    /// Unix time in milliseconds.
    PXAT(1_000, true);

    private static final long MICROS_PER_MILLI = 1_000;

    /// Stands for the present time, which Redis adds to check for an overflow: scripts are executed
    /// by all replicas, whose clocks differ. The year 2100.
    private static final long LATE_MILLIS = 4_102_444_800_000L;

    private final long unitMicros;
    private final boolean absolute;

    ExpiryUnit(long unitMicros, boolean absolute) {
        this.unitMicros = unitMicros;
        this.absolute = absolute;
    }

    /// The unit of an option, or null.
    static @Nullable ExpiryUnit named(String option) {
        return switch (option) {
            case "ex" -> EX;
            case "px" -> PX;
            case "exat" -> EXAT;
            case "pxat" -> PXAT;
            default -> null;
        };
    }

    /// Parses an expiry that must be positive, as in `SET`.
    Expiry positive(String command, Bytes text) throws RefusedException {
        long amount = Decimal.parse(text).orElseThrow(RefusedException::notAnInteger);
        if (amount <= 0) {
            throw RefusedException.expireTime(command);
        }
        return expiry(command, amount);
    }

    /// Parses an expiry that may be zero, negative or in the past, as in `EXPIRE`.
    Expiry any(String command, Bytes text) throws RefusedException {
        return expiry(command, Decimal.parse(text).orElseThrow(RefusedException::notAnInteger));
    }

    /// Accepts what Redis accepts. Times beyond those of the log become the last or first one.
    private Expiry expiry(String command, long amount) throws RefusedException {
        long millisPerUnit = unitMicros / MICROS_PER_MILLI;
        boolean overflows =
                amount > Long.MAX_VALUE / millisPerUnit || amount < Long.MIN_VALUE / millisPerUnit;
        long base = absolute ? 0 : LATE_MILLIS;
        if (overflows || amount * millisPerUnit > Long.MAX_VALUE - base) {
            throw RefusedException.expireTime(command);
        }
        long last = Expiry.LAST_MICROS / MICROS_PER_MILLI;
        long micros = Math.clamp(amount * millisPerUnit, -last, last) * MICROS_PER_MILLI;
        return absolute ? new Expiry.At(micros) : new Expiry.After(micros);
    }
}
