package dev.quorate.internal.service;

import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;

/// Stops the timer of a service whose `wake` throws or makes no progress, and retries it with
/// exponential backoff in log time. From cluster version 5 on it is part of the replicated state,
/// so it has no jitter and derives each pause from the stored count.
final class ServiceTimer {
    /// Wakes in a row without progress after which the timer stops.
    static final int STALLS_MAX = 500;

    private static final long PAUSE_MICROS = 1_000_000;
    private static final int DOUBLINGS_MAX = 5;

    private int stalls;
    private long wokenMicros;

    /// Whether the last wake has made no progress.
    boolean isStalled() {
        return stalls > 0;
    }

    boolean isStopped() {
        return stalls >= STALLS_MAX;
    }

    /// When to wake a service that asks for this time. A time after the last wake is a new timer.
    long dueMicros(long askedMicros) {
        return isStopped() && askedMicros <= wokenMicros
                ? wokenMicros + (PAUSE_MICROS << (stalls - STALLS_MAX))
                : askedMicros;
    }

    /// Whether a wake at `stampMicros` has moved its timer. A later time in the past counts,
    /// because a service may work off a backlog in steps. The time of the wake itself and a time
    /// decades ago, which has the wrong unit, never catch up.
    static boolean hasAdvanced(long beforeMicros, long afterMicros, long stampMicros) {
        return afterMicros > beforeMicros
                && afterMicros != stampMicros
                && afterMicros > stampMicros / 2;
    }

    /// Counts a wake without progress. One that has thrown stops the timer at once.
    void stalled(long stampMicros, boolean hasThrown) {
        stalls = Math.clamp(stalls + 1L, hasThrown ? STALLS_MAX : 0, STALLS_MAX + DOUBLINGS_MAX);
        wokenMicros = stampMicros;
    }

    void reset() {
        stalls = 0;
    }

    void write(BytesWriter out) {
        out.i32(stalls).i64(wokenMicros);
    }

    void read(BytesReader in) {
        stalls = in.i32();
        wokenMicros = in.i64();
    }
}
