package dev.quorate.internal.raft;

import dev.quorate.types.Member;
import dev.quorate.types.ReplicaId;
import org.jspecify.annotations.Nullable;

/// A leader's view of one follower: the state of its log, and the messages in flight to it.
///
/// A follower is *probed* with one append at a time until one is accepted. Then appends are
/// pipelined within a window of messages and bytes. Without probing, repeated and reordered
/// rejections would multiply requests without limit. A follower that needs compacted entries
/// receives none until it has installed a *snapshot*.
///
/// Entries are sent again only after a rejection. A follower that is late gets a *poll*: an empty
/// append that follows the last one sent. Repeating the entries would slow it down further.
final class Progress {
    private final Member peer;

    /// Consecutive heartbeats at which a learner must have caught up before it may vote.
    static final int CAUGHT_UP_BEATS = 3;

    private enum Mode {
        /// The end of the matching log is unknown: one append is in flight at a time.
        PROBE,
        /// The log matches up to `matchIndex`: appends are pipelined within the window.
        REPLICATE,
        /// The follower needs compacted entries, and gets no append.
        SNAPSHOT,
    }

    private Mode mode = Mode.PROBE;

    // ---- the follower's log ----

    /// The next entry to send. While replicating, it advances when an append is sent, so the
    /// entries between `matchIndex` and it are in flight. Invariant: `matchIndex < nextIndex`.
    private long nextIndex;

    /// The follower has the leader's log up to here on disk. It counts for the commit index, and
    /// falls only to 0, when the follower has lost data.
    private long matchIndex;

    /// The leader's latest round when `matchIndex` last rose. A rejection of a later round was
    /// written after that acknowledgement.
    private long matchRound;

    /// The `matchIndex` before the follower lost data (rule R7); 0 if it has not.
    private long lostIndex;

    // ---- appends in flight ----

    /// The unacknowledged appends. Empty unless replicating.
    private final InflightAppends inflight;

    /// Whether the one append of [Mode#PROBE] is in flight.
    private boolean probeSent;

    /// The last index of that append.
    private long probeEnd;

    /// Whether a poll has followed that append, so that a rejection may name `probeEnd`.
    private boolean isProbePolled;

    /// Whether the last heartbeat has found the follower late, and no poll was sent since.
    private boolean isPollDue;

    /// Whether the next entries are being read from disk. Nothing is sent meanwhile.
    private boolean readingLog;

    /// When `matchIndex` last rose, or the window last began to fill. Polls count from here.
    private long progressedNanos;

    /// When `matchIndex` last rose. It shows that the follower's disk works.
    private long acceptedNanos;

    /// Times appends until their acknowledgement, by their last index.
    private final DiskPace pace = new DiskPace();

    // ---- contact, for check-quorum, ReadIndex and leases ----

    /// When the follower last replied. It also begins anew at the election and after a sleep.
    private long heardNanos;

    /// Whether the follower has replied to this leader at all.
    private boolean answered;

    /// The latest confirmation round that it has answered. A read waits until a quorum has reached
    /// its round.
    private long round;

    /// See [#leaseSentNanos()].
    private long leaseSentNanos = -1;

    // ---- snapshots and membership ----

    /// The last index of the snapshot that was offered in [Mode#SNAPSHOT].
    private long offeredIndex;

    /// See [#followsSnapshot()].
    private boolean followsSnapshot;

    /// The end of the leader's log at the previous heartbeat.
    private long previousLastIndex;

    /// Consecutive heartbeats at which `matchIndex` had reached `previousLastIndex`.
    private int caughtUpBeats;

    /// The leader's round when the follower's removal was committed; -1 before.
    private long removalRound = -1;

    // ---- fitness to lead ----

    /// The follower's latest report of an impairment, such as a slow disk; null for none.
    private RaftMessage.@Nullable FollowerStatus status;

    /// When that report expires, unless it is repeated.
    private long statusUntilNanos;

    /// See [#appliedIndex()].
    private long appliedIndex;

    /// Failed leadership transfers to this follower.
    private int timesNotElected;

    Progress(Member peer, RaftConfig.Limits limits, long lastIndex, long nowNanos) {
        this.peer = peer;

        this.nextIndex = lastIndex + 1;
        this.inflight = new InflightAppends(limits);
        this.heardNanos = nowNanos;
        this.progressedNanos = nowNanos;
        this.acceptedNanos = nowNanos;
    }

    Member peer() {
        return peer;
    }

    ReplicaId id() {
        return peer.replica();
    }

    long nextIndex() {
        return nextIndex;
    }

    /// Index up to which the follower's log durably matches the leader's.
    long matchIndex() {
        return matchIndex;
    }

    /// Latest confirmation round that the follower has answered.
    long round() {
        return round;
    }

    long heardNanos() {
        return heardNanos;
    }

    /// The group was asleep, so that the follower's silence does not count.
    void resumed(long nowNanos) {
        heardNanos = nowNanos;
    }

    /// How long the follower took to acknowledge a recent append: a round trip and an fsync.
    long paceNanos() {
        return pace.nanos();
    }

    /// Whether the follower has answered this leader, most recently at `sinceNanos` or later.
    boolean answeredSince(long sinceNanos) {
        return round > 0 && heardNanos - sinceNanos >= 0;
    }

    /// Records an answer in the leader's term: the follower accepted this leader when it sent it.
    void heard(long nowNanos, long answeredRound) {
        heardNanos = nowNanos;
        answered = true;
        round = Math.max(round, answeredRound);
    }

    /// Whether the follower has acknowledged further entries at `sinceNanos` or later.
    boolean hasAcceptedSince(long sinceNanos) {
        return mode == Mode.REPLICATE && round > 0 && acceptedNanos - sinceNanos >= 0;
    }

    /// Whether the follower has answered this leader, most recently within `limitNanos`.
    boolean answersWithin(long limitNanos, long nowNanos) {
        return answered && nowNanos - heardNanos <= limitNanos;
    }

    /// Start of the latest lease round that the follower has answered, in nanoseconds since the
    /// leader's election; negative for none.
    long leaseSentNanos() {
        return leaseSentNanos;
    }

    /// Records the answer to a heartbeat that was sent at `sentNanos`: the follower's promise
    /// counts from then (rule R11).
    void promised(long sentNanos) {
        leaseSentNanos = Math.max(leaseSentNanos, sentNanos);
    }

    /// Records the follower's report of an impairment. It is valid until `untilNanos`, unless
    /// repeated.
    void reported(RaftMessage.FollowerStatus report, long untilNanos) {
        status = report;
        statusUntilNanos = untilNanos;
    }

    /// Whether the follower has no reported impairment.
    boolean isFit(long nowNanos) {
        return status == null || nowNanos - statusUntilNanos >= 0;
    }

    /// Whether slowness is the only impairment that the follower reports.
    boolean isOnlySlow(long nowNanos) {
        return status != null
                && !isFit(nowNanos)
                && status.snapshotFrom() == 0
                && !status.lacksRoom();
    }

    /// Whether the follower waits for entries from the leader's disk, or for its snapshot.
    boolean waitsForLeader() {
        return readingLog || waitsForSnapshot();
    }

    /// The index in the follower's latest [RaftMessage.AppliedReply]; 0 before.
    long appliedIndex() {
        return appliedIndex;
    }

    void appliedIndex(long index) {
        appliedIndex = index;
    }

    /// Records a failed hand-over to this follower.
    void wasNotElected() {
        timesNotElected++;
    }

    /// Number of failed hand-overs from this leader to this follower.
    int timesNotElected() {
        return timesNotElected;
    }

    /// Least index at which a snapshot must end to repair the follower's state machine; `0` if none
    /// is needed.
    long snapshotNeededFrom(long nowNanos) {
        return status == null || isFit(nowNanos) ? 0 : status.snapshotFrom();
    }

    /// Whether an append may be sent now.
    boolean maySend(long lastIndex) {
        if (readingLog || hasLost()) {
            return false;
        }
        if (mode != Mode.REPLICATE) {
            return mode == Mode.PROBE && !probeSent;
        }
        return nextIndex <= lastIndex && inflight.hasRoom();
    }

    /// Records that an append which ends at `lastIndex` was sent.
    void sent(long lastIndex, int bytes, long nowNanos) {
        if (lastIndex > matchIndex) {
            pace.writing(lastIndex, nowNanos);
        }
        if (mode == Mode.PROBE) {
            probeSent = true;
            probeEnd = lastIndex;
            isProbePolled = false;
            return;
        }
        if (inflight.isEmpty()) {
            progressedNanos = nowNanos;
        }
        inflight.add(lastIndex, bytes);
        nextIndex = lastIndex + 1;
    }

    /// Records that the follower's log durably matches up to `match`.
    ///
    /// @param latestRound latest round that the leader has started
    /// @param compacted last compacted index of the leader's log
    void accepted(long match, long latestRound, long compacted, long nowNanos) {
        if (match > matchIndex) {
            matchIndex = match;
            matchRound = latestRound;
            acceptedNanos = nowNanos;
            progressedNanos = nowNanos;
            pace.persisted(match, nowNanos);
        }
        if (mode == Mode.PROBE || (mode == Mode.SNAPSHOT && needsNoSnapshot(compacted, nowNanos))) {
            followsSnapshot |= mode == Mode.SNAPSHOT;
            mode = Mode.REPLICATE;
            probeSent = false;
            nextIndex = matchIndex + 1;
        }
        nextIndex = Math.max(nextIndex, matchIndex + 1);
        inflight.acknowledge(matchIndex);
    }

    /// Whether the follower no longer needs the offered snapshot: it has installed it, or it has
    /// enough entries for the leader's log to continue from there, for example from an earlier
    /// leader's snapshot.
    private boolean needsNoSnapshot(long compacted, long nowNanos) {
        boolean takesEntries = status == null || isFit(nowNanos) || status.takesEntries();
        return matchIndex >= offeredIndex
                || (matchIndex > 0 && matchIndex >= compacted && takesEntries);
    }

    /// Whether a rejection proves that the follower has lost entries that it had acknowledged (rule
    /// R7).
    ///
    /// The rejection answers a round that began after the acknowledgement had arrived, so it was
    /// written later, even if messages were delayed or repeated. Within one term, a follower's log
    /// never loses entries that it has acknowledged. So a rejection below that index means lost
    /// data.
    boolean provesLoss(RaftMessage.AppendRejected reply) {
        boolean lacks = reply.rejectedIndex() <= matchIndex || reply.hintIndex() < matchIndex;
        return hasLost() || (matchIndex > 0 && lacks && reply.round() > matchRound);
    }

    /// Marks the follower as having lost data: its log no longer counts.
    ///
    /// @return the index up to which it had acknowledged the log
    long markLost() {
        if (!hasLost()) {
            lostIndex = matchIndex;
            matchIndex = 0;
        }
        return lostIndex;
    }

    /// Whether the follower is known to have lost data.
    boolean hasLost() {
        return lostIndex > 0;
    }

    /// Whether a rejection answers the latest append, and not an earlier one.
    boolean concerns(long rejectedIndex) {
        return switch (mode) {
            case PROBE ->
                    rejectedIndex == nextIndex - 1 || (isProbePolled && rejectedIndex == probeEnd);
            case REPLICATE -> rejectedIndex > matchIndex;
            case SNAPSHOT -> false;
        };
    }

    /// Continues with a probe from `next`.
    void probeFrom(long next) {
        // the rejection of a poll may name an index within the probe
        nextIndex = Math.max(matchIndex + 1, Math.min(next, nextIndex));
        mode = Mode.PROBE;
        probeSent = false;
        inflight.clear();
    }

    /// Marks that the follower needs compacted entries, and so a snapshot.
    void needsSnapshot() {
        mode = Mode.SNAPSHOT;
        offeredIndex = Long.MAX_VALUE;
        followsSnapshot = false;
        inflight.clear();
        readingLog = false;
    }

    boolean waitsForSnapshot() {
        return mode == Mode.SNAPSHOT;
    }

    /// Whether the follower has installed a snapshot but has not received all entries that were
    /// logged since it was taken.
    boolean followsSnapshot() {
        return followsSnapshot;
    }

    /// Records that a snapshot which ends at `index` was offered.
    void offered(long index) {
        offeredIndex = index;
    }

    /// Last index of the offered snapshot; [Long#MAX_VALUE] while there is none.
    long offeredIndex() {
        return offeredIndex;
    }

    /// Whether a removed follower has answered a message that informed it of its committed removal.
    ///
    /// @param round the leader's latest round; all later ones inform the follower
    boolean acknowledgedRemoval(long round) {
        if (removalRound < 0) {
            removalRound = round;
        }
        return this.round > removalRound;
    }

    /// Called at every heartbeat: measures whether the follower has reached the end that the log
    /// had at the previous heartbeat (thesis §4.2.1).
    void measure(long lastIndex) {
        caughtUpBeats = matchIndex >= previousLastIndex && matchIndex > 0 ? caughtUpBeats + 1 : 0;
        followsSnapshot &= caughtUpBeats == 0;
        previousLastIndex = lastIndex;
    }

    /// Whether the follower was caught up at several consecutive heartbeats.
    boolean keepsUp() {
        return caughtUpBeats >= CAUGHT_UP_BEATS;
    }

    /// Called at every heartbeat: asks for a poll if the probe is unanswered, or if there was no
    /// progress for `limitNanos`. The appends or their answers may have been lost.
    void tick(long nowNanos, long limitNanos) {
        isPollDue =
                mode == Mode.PROBE
                        ? probeSent
                        : !inflight.isEmpty() && nowNanos - progressedNanos > limitNanos;
    }

    /// Whether to send a poll now; true once for each [#tick] that asked for one.
    boolean takePoll() {
        boolean isDue =
                isPollDue && !hasLost() && (mode == Mode.PROBE ? probeSent : !inflight.isEmpty());
        isPollDue = false;
        isProbePolled |= isDue;
        return isDue;
    }

    /// Index of the first entry that was sent, and is not acknowledged.
    long firstInFlight() {
        return mode == Mode.PROBE ? nextIndex : matchIndex + 1;
    }

    /// Index at which the last append has ended.
    long lastInFlight() {
        return mode == Mode.PROBE ? probeEnd : nextIndex - 1;
    }

    /// Records whether entries for the follower are being read from disk.
    void readingLog(boolean reading) {
        readingLog = reading;
    }

    /// The replica has got other limits.
    void limit(RaftConfig.Limits limits) {
        inflight.limit(limits);
    }
}
