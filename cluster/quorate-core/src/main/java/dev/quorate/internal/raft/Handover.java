package dev.quorate.internal.raft;

/// Transfer of leadership to a follower (thesis §3.10).
///
/// The leader accepts no proposals until the follower has the whole log; then it asks the follower
/// to campaign at once. If the follower is not elected before the deadline, the leader continues.
///
/// The follower campaigns only if a quorum replies to its pre-vote within half an election timeout.
/// The deadline is one election timeout, plus the time of four writes if the follower may be
/// campaigning.
final class Handover {
    private final Progress follower;
    private long deadlineNanos;
    private long writesNanos;
    private boolean asked;

    /// @param follower the future leader
    /// @param deadlineNanos when the hand-over is cancelled, in monotonic time
    /// @param writesNanos extension of the deadline for slow disks, once the follower may have
    ///   started its campaign
    Handover(Progress follower, long deadlineNanos, long writesNanos) {
        this.follower = follower;
        this.deadlineNanos = deadlineNanos;
        this.writesNanos = writesNanos;
    }

    Progress follower() {
        return follower;
    }

    /// Whether to cancel the hand-over. A follower that campaigns has left this leader's term and
    /// no longer answers. Until its vote and those of the others are durable, proposals would be
    /// lost, so the deadline is extended.
    ///
    /// @param silentNanos a follower that has not answered for longer may be campaigning
    boolean isOver(long nowNanos, long silentNanos) {
        boolean follows = nowNanos - follower.heardNanos() < silentNanos;
        return nowNanos - deadlineNanos >= (follows ? 0 : writesNanos);
    }

    /// Gives a follower that was just asked the time for its whole campaign. The leader's next
    /// entry would make the follower lose, and leave the group without a leader.
    ///
    /// @param writeNanos the time to allow for one write of the follower
    void awaitCampaign(long nowNanos, long writeNanos) {
        deadlineNanos = nowNanos + Math.max(deadlineNanos - nowNanos, writeNanos);
        writesNanos = Math.max(writesNanos, 4 * writeNanos);
    }

    /// Whether to ask the follower to campaign now; true once.
    boolean mustAsk(long lastIndex) {
        if (asked || follower.matchIndex() != lastIndex) {
            return false;
        }
        asked = true;
        return true;
    }
}
