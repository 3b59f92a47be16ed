package dev.quorate.internal.entity;

import java.time.Instant;
import java.time.temporal.ChronoUnit;

/// Converts between instants and the microseconds of the log.
public final class LogTime {
    private static final long MICROS = 1_000_000;

    private LogTime() {}

    /// The instant of a log time.
    public static Instant instant(long micros) {
        return Instant.EPOCH.plus(micros, ChronoUnit.MICROS);
    }

    /// The first log time that is not before an instant, as far as log times reach.
    public static long micros(Instant time) {
        return Math.clamp(time.getEpochSecond(), 0, Long.MAX_VALUE / MICROS - 1) * MICROS
                + Math.ceilDiv(time.getNano(), 1_000);
    }
}
