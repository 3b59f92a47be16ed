package dev.quorate.internal.raft;

/// Whether a replica's disk and state machine make progress (ADR 74). A *stalled* leader hands
/// over. A *slow* follower is not chosen as successor: slowness begins earlier than a stall and is
/// remembered for a while, so leadership does not circulate among replicas that are all slow.
final class Stalls {
    /// Quarters of the election timeout. The state machine gets more time than the disk, because
    /// followers begin a long command later than their leader, and must report it in time.
    private static final int APPLY_SLOW_QUARTERS = 10;

    private static final int APPLY_STALLED_QUARTERS = 30;

    private final long electionNanos;
    private final StallTimer timer;
    private DiskState disk = DiskState.FAST;
    private long applyNanos;
    private boolean wasApplySlow;
    private long applySlowNanos;

    Stalls(long electionNanos) {
        this.electionNanos = electionNanos;
        timer = new StallTimer(electionNanos);
    }

    void disk(DiskState state) {
        disk = state;
    }

    /// Samples the state machine. Called at every heartbeat that is sent or received.
    void beat(long nowNanos, boolean isApplying, long appliedIndex) {
        applyNanos = timer.sample(nowNanos, isApplying, appliedIndex);
        if (applyNanos >= electionNanos * APPLY_SLOW_QUARTERS / 4) {
            wasApplySlow = true;
            applySlowNanos = nowNanos;
        } else if (nowNanos - applySlowNanos >= electionNanos * DiskState.REMEMBERED_TIMEOUTS) {
            wasApplySlow = false;
        }
    }

    /// The state machine has completed a batch.
    void applied() {
        applyNanos = 0;
    }

    boolean isSlow() {
        return disk != DiskState.FAST || wasApplySlow;
    }

    boolean isDiskStalled() {
        return disk.isStalled();
    }

    boolean isApplyStalled() {
        return applyNanos >= electionNanos * APPLY_STALLED_QUARTERS / 4;
    }

    boolean isStalled() {
        return isDiskStalled() || isApplyStalled();
    }
}
