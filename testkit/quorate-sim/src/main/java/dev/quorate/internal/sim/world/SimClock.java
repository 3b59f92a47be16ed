package dev.quorate.internal.sim.world;

import static dev.quorate.internal.raft.RaftConfig.Timing.CLOCK_DRIFT_PERCENT_MAX;
import static dev.quorate.internal.raft.RaftConfig.Timing.CLOCK_SKEW_MICROS_MAX;

import dev.quorate.internal.types.Moment;

/// The clocks of one node: a monotonic clock with its own origin and speed, and a wall clock with
/// an offset that may jump.
public final class SimClock {
    private static final long EPOCH_MICROS = 1_800_000_000_000_000L;

    /// Bound on the error of monotonic clocks up to which leases must be safe, in millionths.
    public static final long DRIFT_PPM_MAX = CLOCK_DRIFT_PERCENT_MAX * 10_000L;

    private long originNanos;
    private long sinceNanos;

    /// Maximum offset of a wall clock without a jump. Two such clocks differ by less than the
    /// allowed clock skew.
    public static final long SKEW_MICROS_MAX = CLOCK_SKEW_MICROS_MAX * 48 / 100;

    private long driftPpm;
    private long skewMicros;
    private long heldSinceNanos = -1;

    /// @param originNanos value of the monotonic clock at simulated time 0; may be negative
    /// @param driftPpm how much faster than simulated time the monotonic clock runs, in millionths
    /// @param skewMicros how far the wall clock is ahead of simulated time
    public SimClock(long originNanos, long driftPpm, long skewMicros) {
        this.originNanos = originNanos;
        this.driftPpm = driftPpm;
        this.skewMicros = skewMicros;
    }

    /// The values of both clocks at a simulated time.
    public Moment at(long nowNanos) {
        return new Moment(localNanos(nowNanos), trueMicros(nowNanos) + skewMicros);
    }

    /// The value of the monotonic clock at a simulated time that is not before its last change.
    public long localNanos(long nowNanos) {
        return running(heldSinceNanos >= 0 ? heldSinceNanos : nowNanos);
    }

    private long running(long nowNanos) {
        long elapsed = nowNanos - sinceNanos;
        return originNanos + elapsed + Math.floorDiv(elapsed * driftPpm, 1_000_000L);
    }

    /// The first simulated time at which the monotonic clock shows at least `localNanos`, if its
    /// speed does not change before.
    public long simulatedNanos(long localNanos) {
        long elapsed = localNanos - originNanos;
        if (elapsed <= 0) {
            return sinceNanos;
        }
        long guess = sinceNanos + (long) (elapsed / (1 + driftPpm / 1e6));
        while (running(guess) - localNanos > 0 && guess > sinceNanos) {
            guess -= 1 + (running(guess) - localNanos);
        }
        while (running(guess) - localNanos < 0) {
            guess += 1 + (localNanos - running(guess)) / 2;
        }
        return Math.max(guess, sinceNanos);
    }

    /// The correct wall-clock time, in microseconds since the epoch.
    public static long trueMicros(long nowNanos) {
        return EPOCH_MICROS + nowNanos / 1000;
    }

    /// Moves the wall clock.
    public void jump(long micros) {
        skewMicros += micros;
    }

    /// Changes the speed of the monotonic clock from now on.
    public void drift(long nowNanos, long ppm) {
        if (heldSinceNanos < 0) {
            originNanos = running(nowNanos);
            sinceNanos = nowNanos;
        }
        driftPpm = ppm;
    }

    /// Corrects the speed of a monotonic clock if it is beyond the bound.
    public void limitDrift(long nowNanos) {
        if (Math.abs(driftPpm) > DRIFT_PPM_MAX) {
            drift(nowNanos, 0);
        }
    }

    /// Stops the monotonic clock.
    public void hold(long nowNanos) {
        if (heldSinceNanos < 0) {
            originNanos = running(nowNanos);
            sinceNanos = nowNanos;
            heldSinceNanos = nowNanos;
        }
    }

    /// Continues the monotonic clock from where it stopped.
    public void release(long nowNanos) {
        if (heldSinceNanos >= 0) {
            heldSinceNanos = -1;
            sinceNanos = nowNanos;
        }
    }
}
