package dev.quorate.internal.core;

import static dev.quorate.internal.raft.RaftConfig.Timing.CLOCK_DRIFT_PERCENT_MAX;

import dev.quorate.internal.types.Moment;

/// A node's estimate of the cluster's time, for threads that read it between two steps of the core
/// (rule R14). If the wall clock has jumped since the step, time continues from the monotonic
/// clock.
///
/// @param step the clocks at that step
/// @param correctionMicros added to the wall clock of that step; 0 if most peers agree with it
/// @param doubtMicros how much later it may be while too few nodes reply to decide between two
///   clocks
public record ClusterClock(Moment step, long correctionMicros, long doubtMicros) {
    /// The cluster's time, in microseconds since the epoch.
    public long micros(Moment now) {
        return now.wallMicros() + correctionMicros - jumpMicros(step, now);
    }

    /// The cluster's time by the later clock, where the nodes are evenly divided.
    public long latestMicros(Moment now) {
        return micros(now) + doubtMicros;
    }

    /// By how much the wall clock has gained on the monotonic clock.
    static long gainMicros(Moment before, Moment now) {
        return now.wallMicros() - before.wallMicros() - (now.nanos() - before.nanos()) / 1_000;
    }

    /// The part of that gain which must not move the cluster's time.
    static long jumpMicros(Moment before, Moment now) {
        long outran = gainMicros(before, now);
        long ranMicros = (now.nanos() - before.nanos()) / 1_000;
        // after a long pause, a fast monotonic clock looks like a wall clock that was set back
        boolean mayBeDrift = outran < 0 && -outran <= ranMicros * CLOCK_DRIFT_PERCENT_MAX / 100;
        return Clocks.differs(outran) && !mayBeDrift ? outran : 0;
    }
}
