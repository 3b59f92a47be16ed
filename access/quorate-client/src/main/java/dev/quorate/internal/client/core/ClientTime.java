package dev.quorate.internal.client.core;

/// A reading of both clocks. The monotonic one may stand still while a machine is suspended, and
/// the wall clock may be set back, so a period is over as soon as either says so.
public record ClientTime(long nanos, long wallMillis) {
    static final long MILLI_NANOS = 1_000_000;
    static final long SECOND_NANOS = 1_000_000_000;

    ClientTime plusMillis(long millis) {
        return new ClientTime(nanos + millis * MILLI_NANOS, wallMillis + millis);
    }

    /// The time since an earlier reading, by the clock that has advanced more.
    long nanosSince(ClientTime earlier) {
        long wall = Math.min(wallMillis - earlier.wallMillis, Long.MAX_VALUE / MILLI_NANOS);
        return Math.max(
                nanos - earlier.nanos, Math.max(wall, -Long.MAX_VALUE / MILLI_NANOS) * MILLI_NANOS);
    }

    boolean isBefore(ClientTime end) {
        return nanos - end.nanos < 0 && wallMillis < end.wallMillis;
    }
}
