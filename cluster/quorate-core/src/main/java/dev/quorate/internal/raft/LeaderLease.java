package dev.quorate.internal.raft;

import dev.quorate.internal.types.Moment;
import java.util.ArrayDeque;

/// A leader's lease: the time during which no other replica can be elected, so that the leader
/// answers reads without a confirmation round (thesis §6.4.1, rule R11).
///
/// A confirmation counts from the moment when it was *requested*. Two events end the lease at once.
/// The first is a request to a follower to campaign, which ends it for the rest of the term. The
/// second is a jump of the wall clock against the monotonic clock: the machine was probably
/// suspended while the others' clocks continued. A backward jump counts as well, because it may
/// hide a suspension.
final class LeaderLease {
    private static final int ROUNDS = 64;

    /// Without a lease every read starts a round, so any number may be in flight. Beyond the latest
    /// [#ROUNDS], the start of about so many rounds per lease is kept.
    private static final int SAMPLES = 32;

    private record Sample(long round, long sentNanos) {}

    private final long electedNanos;
    private final long lengthNanos;
    private final long[] sentNanos = new long[ROUNDS];
    private final ArrayDeque<Sample> samples = new ArrayDeque<>();
    private long round;
    private long voidUntilNanos;
    private boolean ended;
    private long lastNanos;
    private long lastWallMicros;

    /// @param now time of the election
    /// @param lengthNanos duration of a confirmation
    LeaderLease(Moment now, long lengthNanos) {
        this.electedNanos = now.nanos();
        this.lengthNanos = lengthNanos;
        this.lastNanos = now.nanos();
        this.lastWallMicros = now.wallMicros();
    }

    /// Number of the latest confirmation round.
    long round() {
        return round;
    }

    /// Starts a round of confirmations.
    void startRound(long nowNanos) {
        round++;
        long startNanos = sinceElection(nowNanos);
        sentNanos[slot(round)] = startNanos;
        while (!samples.isEmpty() && startNanos - samples.getLast().sentNanos() > lengthNanos) {
            samples.removeLast();
        }
        if (samples.isEmpty()
                || startNanos - samples.getFirst().sentNanos() > lengthNanos / SAMPLES) {
            samples.addFirst(new Sample(round, startNanos));
        }
    }

    /// Start of a round, in nanoseconds since the leader was elected; `-1` if the round is unknown
    /// or too old. It may be the start of an earlier round, which only shortens the lease.
    long sentNanos(long answered) {
        if (answered <= 0 || answered > round) {
            return -1;
        }
        if (answered > round - ROUNDS) {
            return sentNanos[slot(answered)];
        }
        for (Sample sample : samples) { // the latest first
            if (sample.round() <= answered) {
                return sample.sentNanos();
            }
        }
        return -1;
    }

    /// Checks the clocks for a jump. Called before every use of the lease.
    void checkClocks(Moment now) {
        long ranMicros = (now.nanos() - lastNanos) / 1_000;
        long outran = now.wallMicros() - lastWallMicros - ranMicros;
        if (Math.abs(outran)
                > lengthNanos / 1_000 * RaftConfig.Timing.CLOCK_DRIFT_PERCENT_MAX / 100) {
            voidUntilNanos = sinceElection(now.nanos());
        }
        lastNanos = now.nanos();
        lastWallMicros = now.wallMicros();
    }

    /// Ends the lease for the rest of the term.
    void end() {
        ended = true;
    }

    /// Whether a confirmation by a quorum is still valid.
    ///
    /// @param confirmedNanos when its round was started, in nanoseconds since the leader was
    ///   elected
    boolean holds(long nowNanos, long confirmedNanos) {
        return !ended
                && confirmedNanos >= voidUntilNanos
                && sinceElection(nowNanos) - confirmedNanos < lengthNanos;
    }

    long sinceElection(long nowNanos) {
        return nowNanos - electedNanos;
    }

    private static int slot(long round) {
        return (int) (round % ROUNDS);
    }
}
