package dev.quorate.internal.raft;

import dev.quorate.internal.raft.RaftEffect.RoleName;
import dev.quorate.internal.types.Moment;
import dev.quorate.types.Member;
import dev.quorate.types.ReplicaId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The role of a replica in the current term, with the state that only this role needs.
sealed interface Role {
    /// The role's public name.
    RoleName name();

    /// The index up to which this replica does not have to send entries to others any more.
    default long sentIndex() {
        return Long.MAX_VALUE;
    }

    /// Follows a leader, or waits for one.
    final class Follower implements Role {
        private final @Nullable Member leader;
        private final ArrayDeque<Long> reads = new ArrayDeque<>();
        private long verifiedIndex;
        private boolean nothingVerified = true;
        private boolean ackOwed;
        private long ackRound;
        private long ackedIndex;
        private long dueIndex;
        private long leaderCommit;
        private boolean needsSnapshot;
        private @Nullable Long oldestRead;
        private long oldestReadNanos;

        /// @param verifiedIndex index up to which the log matches the leader's
        Follower(@Nullable Member leader, long verifiedIndex) {
            this.leader = leader;
            this.verifiedIndex = verifiedIndex;
            this.dueIndex = verifiedIndex;
        }

        @Nullable Member leader() {
            return leader;
        }

        long verifiedIndex() {
            return verifiedIndex;
        }

        /// Records that an append matched up to `index`: it must be acknowledged once it is
        /// durable.
        void verified(long index, long round) {
            verifiedIndex = Math.max(verifiedIndex, index);
            ackRound = Math.max(ackRound, round);
            ackOwed = true;
            nothingVerified = false;
            needsSnapshot = false;
        }

        /// Entries up to this index are applied without waiting for further ones.
        long dueIndex() {
            return dueIndex;
        }

        void due(long index) {
            dueIndex = Math.max(dueIndex, index);
        }

        /// The highest commit index that the leader has sent.
        long leaderCommit() {
            return leaderCommit;
        }

        void leaderCommit(long index) {
            leaderCommit = Math.max(leaderCommit, index);
        }

        /// Whether the leader's last offer was of a snapshot that this replica lacks, and no append
        /// has matched since.
        boolean needsSnapshot() {
            return needsSnapshot;
        }

        void needsSnapshot(boolean isNeeded) {
            needsSnapshot = isNeeded;
        }

        /// Whether no append of this leader has matched yet.
        boolean nothingVerified() {
            return nothingVerified;
        }

        boolean ackOwed() {
            return ackOwed;
        }

        long ackRound() {
            return ackRound;
        }

        void acked() {
            ackOwed = false;
        }

        /// The last index that was acknowledged to the leader.
        long ackedIndex() {
            return ackedIndex;
        }

        void ackedIndex(long index) {
            ackedIndex = index;
        }

        /// Records that the leader was asked for the index of this read.
        void asked(long requestId) {
            reads.add(requestId);
        }

        /// Removes a read that the leader has answered.
        ///
        /// @return false if it was not waiting
        boolean answered(long requestId) {
            return reads.remove(requestId);
        }

        /// For how long the same read has been the oldest one without an answer. Called at every
        /// heartbeat.
        long unansweredNanos(long nowNanos) {
            Long oldest = reads.peekFirst();
            if (oldest == null || !oldest.equals(oldestRead)) {
                oldestRead = oldest;
                oldestReadNanos = nowNanos;
            }
            return nowNanos - oldestReadNanos;
        }

        /// Whether it owes its leader no acknowledgement, and waits for no answer.
        boolean isQuiet() {
            return !ackOwed && reads.isEmpty();
        }

        /// Rejects all reads, so that they are routed again.
        void failReads(Effects out) {
            for (long request : reads) {
                out.emit(
                        new RaftEffect.Rejected(
                                request, RaftEffect.Reason.NOT_LEADER, /* leader= */ null));
            }
            reads.clear();
            oldestRead = null;
        }

        @Override
        public RoleName name() {
            return RoleName.FOLLOWER;
        }

        @Override
        public String toString() {
            return "Follower[leader=%s, verified=%d]".formatted(leader, verifiedIndex);
        }
    }

    /// Asks the voters whether they would vote for it, without entering a new term (thesis §9.6).
    ///
    /// @param asked the term in which it would campaign
    /// @param votes votes of the campaign in the current term, which may still be won because
    ///   voters with slow disks answer late; null for none
    record PreCandidate(long asked, VoteTally tally, @Nullable VoteTally votes) implements Role {
        @Override
        public RoleName name() {
            return RoleName.PRE_CANDIDATE;
        }
    }

    /// Collects votes. Its own counts once it is durable.
    record Candidate(VoteTally tally) implements Role {
        @Override
        public RoleName name() {
            return RoleName.CANDIDATE;
        }
    }

    /// Replicates its log.
    final class Leader implements Role {
        private final long firstIndex;
        private final LeaderLease lease;
        private final Reads reads = new Reads();
        private final SuccessorProbe probe = new SuccessorProbe();
        private final List<Progress> followers = new ArrayList<>();
        private final List<Progress> departing = new ArrayList<>();
        private final List<Progress> firstToAnswer = new ArrayList<>(2);
        private boolean isSettled;
        private long fullRound;
        private long commitIndexSent;
        private int skippedBeats;
        private long busyBeats;
        private long lastIndexAtBeat;
        private boolean isLeaseUsed;
        private Quorum quorum;
        private @Nullable Handover handover;
        private long quorumCheckNanos;
        private int beatsSinceCheck;
        private int silentChecks;
        private long quorumCheckCommit = -1;
        private @Nullable SnapshotMeta snapshot;
        private boolean takingSnapshot;
        private boolean pausesSnapshots;
        private long snapshotIndexMin;

        /// @param firstIndex index of the first entry of this leader's term
        /// @param leaseNanos duration of a lease after its confirmation
        Leader(Configuration configuration, long firstIndex, Moment now, long leaseNanos) {
            this.firstIndex = firstIndex;
            this.lease = new LeaderLease(now, leaseNanos);
            this.quorum = new Quorum(configuration, _ -> null);
            this.quorumCheckNanos = now.nanos();
        }

        long firstIndex() {
            return firstIndex;
        }

        LeaderLease lease() {
            return lease;
        }

        SuccessorProbe probe() {
            return probe;
        }

        Reads reads() {
            return reads;
        }

        // ---- followers --------------------------------------------------------------------------

        /// All replicas that the leader sends its log to.
        List<Progress> followers() {
            return followers;
        }

        /// Followers that were removed from the group but may not have received the change yet.
        List<Progress> departing() {
            return departing;
        }

        /// Adopts a configuration: adds new members, and keeps removed ones until they have
        /// received the change. A removed member that is added again starts anew, also in proving
        /// that it keeps up.
        void configure(
                Configuration configuration,
                ReplicaId self,
                RaftConfig.Limits limits,
                long lastIndex,
                long nowNanos) {
            followers.removeIf(
                    leaver -> departing.contains(leaver) && configuration.contains(leaver.id()));
            for (Member member : configuration.everyone()) {
                if (!member.replica().equals(self) && follower(member.replica()) == null) {
                    followers.add(new Progress(member, limits, lastIndex, nowNanos));
                }
            }
            departing.clear();
            for (Progress follower : followers) {
                if (!configuration.contains(follower.id())) {
                    departing.add(follower);
                }
            }
            quorum = new Quorum(configuration, this::follower);
            firstToAnswer.clear();
            isSettled = !configuration.isJoint() && configuration.isVoter(self);
            if (handover != null && departing.contains(handover.follower())) {
                handover = null;
            }
        }

        /// Stops replicating to a removed replica.
        void dismiss(Progress follower) {
            departing.remove(follower);
            followers.remove(follower);
        }

        @Nullable Progress follower(ReplicaId replica) {
            for (int i = 0; i < followers.size(); i++) {
                if (followers.get(i).id().equals(replica)) {
                    return followers.get(i);
                }
            }
            return null;
        }

        @Override
        public long sentIndex() {
            long least = Long.MAX_VALUE;
            for (Progress follower : followers) {
                least = Math.min(least, follower.matchIndex());
            }
            return least;
        }

        // ---- quorum -----------------------------------------------------------------------------

        /// The last index that a quorum has durably.
        long quorumIndex(long ownDurable) {
            return quorum.agreed(Progress::matchIndex, ownDurable);
        }

        /// Whether the followers that pass the test are a quorum, with or without this leader.
        boolean isQuorum(Predicate<Progress> test, boolean withLeader) {
            return quorum.agreed(follower -> test.test(follower) ? 1 : 0, withLeader ? 1 : 0) == 1;
        }

        /// The latest round that a quorum has answered.
        long confirmedRound() {
            return quorum.agreed(Progress::round, Long.MAX_VALUE);
        }

        /// The latest time since which a quorum has answered, in nanoseconds since this leader's
        /// election.
        long heardFromQuorumNanos(long nowNanos) {
            return quorum.agreed(
                    follower -> lease.sinceElection(follower.heardNanos()),
                    lease.sinceElection(nowNanos));
        }

        /// Whether this leader may answer reads without a confirmation round. Must be checked again
        /// after the data was read.
        boolean holdsLease(Moment now) {
            isLeaseUsed = true;
            lease.checkClocks(now);
            long confirmed =
                    quorum.agreed(Progress::leaseSentNanos, lease.sinceElection(now.nanos()));
            return confirmed >= 0 && lease.holds(now.nanos(), confirmed);
        }

        /// Whether the configuration in force is not joint, and has this leader as a voter.
        boolean isSettled() {
            return isSettled;
        }

        /// Whether [#holdsLease] was called since the last call.
        boolean takeLeaseUsed() {
            boolean was = isLeaseUsed;
            isLeaseUsed = false;
            return was;
        }

        /// Called at each heartbeat; returns the number of consecutive intervals in which the log
        /// has grown.
        long countBusyBeats(long lastIndex) {
            busyBeats = lastIndex > lastIndexAtBeat ? busyBeats + 1 : 0;
            lastIndexAtBeat = lastIndex;
            return busyBeats;
        }

        /// Counts a heartbeat since the last round that went to all followers, and returns their
        /// number.
        int countSkippedBeat() {
            return ++skippedBeats;
        }

        /// A round has gone to all followers.
        void fullRound(long round, long commitIndex) {
            commitIndexSent = commitIndex;
            fullRound = round;
            skippedBeats = 0;
            firstToAnswer.clear();
        }

        /// The commit index in the last round that went to all followers.
        long commitIndexSent() {
            return commitIndexSent;
        }

        /// A voter has answered a heartbeat.
        void answered(Progress voter, long round) {
            if (round == fullRound && !firstToAnswer.contains(voter)) {
                firstToAnswer.add(voter);
            }
        }

        /// The voters that have answered the last round that went to all, in that order.
        List<Progress> firstToAnswer() {
            return firstToAnswer;
        }

        long quorumCheckNanos() {
            return quorumCheckNanos;
        }

        /// Counts a heartbeat.
        ///
        /// @return number of heartbeats since the last check of the quorum
        int countBeat() {
            return ++beatsSinceCheck;
        }

        /// Counts a check of the quorum.
        ///
        /// @return number of checks in a row without an answer of a quorum
        int countSilentChecks(boolean isHeard) {
            silentChecks = isHeard ? 0 : silentChecks + 1;
            return silentChecks;
        }

        void quorumChecked(long nowNanos, long commitIndex) {
            quorumCheckNanos = nowNanos;
            beatsSinceCheck = 0;
            quorumCheckCommit = commitIndex;
        }

        /// Whether no entry was committed since the last check of the quorum.
        boolean committedNothingSinceCheck(long commitIndex) {
            return quorumCheckCommit == commitIndex;
        }

        // ---- handing over ----------------------------------------------------------------------

        @Nullable Handover handover() {
            return handover;
        }

        void handover(@Nullable Handover next) {
            handover = next;
        }

        // ---- changes and snapshots -------------------------------------------------------------

        /// The available snapshot of this group that followers can fetch from this node; null for
        /// none.
        @Nullable SnapshotMeta snapshot() {
            return snapshot;
        }

        void snapshot(@Nullable SnapshotMeta taken) {
            snapshot = taken;
            takingSnapshot = false;
        }

        boolean takingSnapshot() {
            return takingSnapshot;
        }

        void takingSnapshot(boolean taking) {
            takingSnapshot = taking;
        }

        /// Records that no snapshot could be taken; the next attempt follows at the next heartbeat.
        void snapshotNotTaken() {
            takingSnapshot = false;
            pausesSnapshots = true;
        }

        void resumeSnapshots() {
            pausesSnapshots = false;
        }

        boolean pausesSnapshots() {
            return pausesSnapshots;
        }

        /// Least index at which the snapshot that is being taken can end.
        long snapshotIndexMin() {
            return snapshotIndexMin;
        }

        void snapshotIndexMin(long index) {
            snapshotIndexMin = index;
        }

        @Override
        public RoleName name() {
            return RoleName.LEADER;
        }

        @Override
        public String toString() {
            List<String> known = new ArrayList<>();
            for (Progress follower : followers) {
                known.add(follower.id() + " to " + follower.matchIndex());
            }
            return "Leader[from=%d, followers=%s]".formatted(firstIndex, known);
        }
    }
}
