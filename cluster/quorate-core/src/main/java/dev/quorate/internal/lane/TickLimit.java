package dev.quorate.internal.lane;

import dev.quorate.internal.boundary.UserCode;

/// Limits the ticks of a machine whose timer never advances, which would fill the log. It affects
/// only when a leader proposes ticks, so replicas need not agree on it.
final class TickLimit {
    static final int STALLS_MAX = 1_000;
    private static final long PAUSE_MICROS = 1_000_000;

    private final UserCode code;
    private long lastAskedMicros = Long.MAX_VALUE;
    private long tickedMicros;
    private long stalls;

    TickLimit(UserCode code) {
        this.code = code;
    }

    /// Counts an applied tick.
    void ticked(long stampMicros) {
        tickedMicros = stampMicros;
        stalls++;
    }

    /// The time of the next tick for a machine that asks for this one.
    long dueMicros(long askedMicros) {
        if (askedMicros > tickedMicros || askedMicros > lastAskedMicros) {
            stalls = 0;
        }
        lastAskedMicros = askedMicros;
        if (stalls < STALLS_MAX) {
            return askedMicros;
        }
        if (stalls > STALLS_MAX) {
            stalls = STALLS_MAX;
            code.accept(
                    "Timer of the state machine limited to one tick a second",
                    new IllegalStateException(
                            "ticks do not advance tickAtMicros, which is " + askedMicros));
        }
        return tickedMicros + PAUSE_MICROS;
    }
}
