package dev.quorate.internal.raft;

import java.util.random.RandomGenerator;

/// Election timer of a replica, and the time during which a confirmed lease forbids it to vote for
/// or become another leader (§5.2; thesis §4.2.3, §9.6; rule R11).
final class ElectionTimer {
    /// Number of elections in a row that a replica leaves to others if it should not lead.
    private static final int DEFERRALS_MAX = 2;

    /// Each failed campaign doubles the random part of the next timeout; this limits the doublings.
    private static final int BACK_OFF_MAX = 2;

    /// Maximum lease that a leader may ask for: a wrong number must not prevent a voter from voting
    /// for ever.
    static final long LEASE_NANOS_MAX = 600_000_000_000L;

    /// A follower that has not answered for this many election timeouts counts as away.
    private static final int AWAY_TIMEOUTS = 10;

    /// The timeout is at least this many times the longest silence of a leader in the last seconds.
    private static final int SILENCE_FACTOR = 2;

    /// Limits the influence of that silence on the timeout.
    private static final int TIMEOUT_FACTOR_MAX = 5;

    /// A year.
    private static final long STOPPED_NANOS = 365L * 24 * 3600 * 1_000_000_000;

    private final long heartbeatNanos;
    private final long electionNanos;
    private final RandomGenerator random;
    private final LeaderSilence silence = new LeaderSilence();
    private long deadlineNanos;
    private long heardNanos;
    private long boundUntilNanos;
    private int failedCampaigns;
    private int deferrals;
    private boolean extended;
    private boolean wasLate;
    private boolean listens;

    ElectionTimer(RaftConfig.Timing timing, RandomGenerator random) {
        this.heartbeatNanos = timing.heartbeat().toNanos();
        this.electionNanos = timing.election().toNanos();
        this.random = random;
    }

    /// Shortest election timeout, in nanoseconds.
    long electionNanos() {
        return electionNanos;
    }

    /// Time without an answer, in nanoseconds, after which a follower counts as away: then the log
    /// is no longer kept for it.
    long awayNanos() {
        return electionNanos * AWAY_TIMEOUTS;
    }

    long deadlineNanos() {
        return deadlineNanos;
    }

    void wakeAt(long nanos) {
        deadlineNanos = nanos;
    }

    /// Sets the timer after a start. The preferred leader gets a shorter timeout, so that leaders
    /// spread over the nodes. No replica votes, not even for itself, while a lease may be in force
    /// that it confirmed before the restart.
    ///
    /// @param promisedNanos the longest lease that the replica has ever confirmed
    void boot(long nowNanos, boolean preferred, long promisedNanos) {
        heardNanos = nowNanos;
        boundUntilNanos = nowNanos;
        promise(nowNanos, promisedNanos);
        long head = preferred ? electionNanos / 2 : electionNanos * 5 / 2;
        long boot = nowNanos + head + random.nextLong(electionNanos / 2 + 1);
        deadlineNanos = later(boot, boundUntilNanos);
    }

    /// Restarts the timer with a timeout from `[t, 2t)`, or a longer range after failed campaigns.
    /// It is longer than leaders were silent lately, since a busy machine delays all messages.
    void arm(long nowNanos) {
        long spread = electionNanos << Math.min(failedCampaigns, BACK_OFF_MAX);
        long patienceNanos =
                Math.clamp(
                        SILENCE_FACTOR * silence.longestNanos(nowNanos),
                        electionNanos,
                        TIMEOUT_FACTOR_MAX * electionNanos);
        deadlineNanos = nowNanos + patienceNanos + random.nextLong(spread);
        extended = false;
        wasLate = false;
    }

    /// Whether the timeout passed while this process did not run. Messages of the leader may wait
    /// in its sockets, so that it waits for them once more.
    boolean waitsAfterPause(long nowNanos) {
        if (wasLate || nowNanos - deadlineNanos < heartbeatNanos) {
            return false;
        }
        wasLate = true;
        deadlineNanos = nowNanos + heartbeatNanos;
        return true;
    }

    /// Extends the timeout once, so that another candidate with a granted pre-vote has the time to
    /// ask for votes. Not more than once per timeout, since that candidate may ask repeatedly and
    /// never win.
    void extendOnce(long nowNanos, long nanos) {
        if (!extended) {
            extended = true;
            deadlineNanos = later(deadlineNanos, nowNanos + nanos);
        }
    }

    /// Restarts the timer after a message from the leader.
    ///
    /// @param isNew whether it is another leader than before. Silence that ended in an election is
    ///   not counted in full, or the next election after a crash would take much longer.
    void heard(long nowNanos, boolean isNew) {
        if (listens) {
            long silentNanos = nowNanos - heardNanos;
            silence.ended(nowNanos, isNew ? Math.min(silentNanos, electionNanos) : silentNanos);
        }
        listens = true;
        failedCampaigns = 0;
        deferrals = 0;
        heardNanos = nowNanos;
        arm(nowNanos);
    }

    /// Stops the timer while the group sleeps.
    void stop(long nowNanos) {
        listens = false;
        deadlineNanos = nowNanos + STOPPED_NANOS;
    }

    /// The leader's node is alive, while the group sleeps.
    void supported(long nowNanos) {
        heardNanos = nowNanos;
    }

    /// Restarts a stopped timer. If the leader's node has been silent for an election timeout
    /// already, an election follows soon.
    void resume(long nowNanos) {
        if (hearsLeader(nowNanos)) {
            arm(nowNanos);
        } else {
            deadlineNanos = nowNanos + random.nextLong(electionNanos);
        }
    }

    /// Counts a campaign. It counts as failed unless a leader is heard from before the next one.
    void campaigns() {
        failedCampaigns++;
    }

    /// Whether to leave this election to other replicas. Limited in number, because the others may
    /// lack entries that this replica has.
    boolean defer() {
        return deferrals++ < DEFERRALS_MAX;
    }

    /// Whether a message from a leader arrived within the shortest election timeout.
    boolean hearsLeader(long nowNanos) {
        return nowNanos - heardNanos < electionNanos;
    }

    /// Confirms a lease of `leaseNanos` by the leader's clock. The promise lasts a little longer,
    /// because the rates of both clocks may be off.
    void promise(long nowNanos, long leaseNanos) {
        long until = nowNanos + leaseNanos + leaseNanos / 9;
        boundUntilNanos = later(boundUntilNanos, until);
    }

    /// Whether a confirmed lease is in force.
    boolean isBound(long nowNanos) {
        return nowNanos - boundUntilNanos < 0;
    }

    /// When the last confirmed lease ends.
    long boundUntilNanos() {
        return boundUntilNanos;
    }

    private static long later(long nanos, long otherNanos) {
        return nanos - otherNanos >= 0 ? nanos : otherNanos;
    }
}
