package dev.quorate.internal.raft;

import dev.quorate.internal.raft.RaftEffect.Send;
import dev.quorate.internal.raft.RaftMessage.PreVoteReply;
import dev.quorate.internal.raft.RaftMessage.PreVoteRequest;
import dev.quorate.internal.raft.RaftMessage.VoteReply;
import dev.quorate.internal.raft.RaftMessage.VoteRequest;
import dev.quorate.internal.raft.Role.Candidate;
import dev.quorate.internal.raft.Role.Follower;
import dev.quorate.internal.raft.Role.Leader;
import dev.quorate.internal.raft.Role.PreCandidate;
import dev.quorate.internal.types.Moment;
import dev.quorate.types.Member;
import dev.quorate.types.ReplicaId;
import org.jspecify.annotations.Nullable;

/// Elections: §5.2, §5.4.1, and thesis §9.6 for pre-votes.
///
/// A replica does not campaign while it installs a snapshot, after the group has removed it, or
/// while its node stops, unless it is alone. With a wrong clock or a nearly full disk it leaves two
/// elections to the others. A candidate whose timeout has passed starts a pre-vote, and still
/// counts the votes of its current term.
final class Elections {
    /// Timeouts without a leader after which a replica without state campaigns.
    private static final int WITHOUT_STATE_TIMEOUTS = 10;

    /// State of a follower that the leader has asked to take over. It asks the other voters before
    /// it deposes the leader: a leader with a poor connection must not be replaced by one with a
    /// worse one.
    ///
    /// @param term the leader's term
    /// @param asked the term to campaign in
    /// @param lastIndex end of the log at the time of the request: if the log grows, the leader has
    ///   cancelled the hand-over and continues
    /// @param untilNanos answers after this time are ignored, for the same reason
    private record Takeover(
            long term, long asked, long lastIndex, long untilNanos, VoteTally tally) {}

    private final Replica replica;
    private final LeaderProtocol leaderProtocol;
    private long askedTerm;
    private @Nullable Takeover takeover;
    private boolean voting;
    private int leaderlessTimeouts;

    Elections(Replica replica, LeaderProtocol leaderProtocol) {
        this.replica = replica;
        this.leaderProtocol = leaderProtocol;
    }

    /// Answers a pre-vote request. The answer is no promise, so it need not be durable.
    void preVote(Moment now, Member from, PreVoteRequest request, Effects out) {
        if (hasRemoved(from)) {
            long index = replica.configurations().latestIndex();
            out.emit(new Send(from, new RaftMessage.Removed(replica.term(), index)));
            return;
        }
        boolean granted =
                request.term() > replica.term()
                        && request.lastLog().compareTo(replica.log().last()) >= 0
                        && !replica.withholdsVote(now.nanos())
                        && !writesVote();
        if (granted) {
            // the candidate must write its vote before it can ask for this replica's
            long writeNanos = 2 * replica.persistence().paceNanos();
            replica.electionTimer().extendOnce(now.nanos(), writeNanos);
        }
        long answered = granted ? request.term() : replica.term();
        out.emit(new Send(from, new PreVoteReply(answered, granted)));
    }

    /// Whether this replica is the leader, has committed in its term, and the committed
    /// configuration in force does not contain the sender. The sender was a voter once, since it
    /// asks for votes, so it was removed.
    private boolean hasRemoved(Member from) {
        return replica.role() instanceof Leader leader
                && replica.commitIndex() >= leader.firstIndex()
                && replica.commitIndex() >= replica.configurations().latestIndex()
                && !replica.configuration().contains(from.replica());
    }

    void countPreVote(Moment now, Member from, PreVoteReply reply, Effects out) {
        if (replica.role() instanceof PreCandidate(long asked, VoteTally tally, VoteTally _)
                && reply.granted()
                && reply.term() == asked) {
            tally.grant(from.replica());
            if (tally.won(replica.configuration())) {
                campaign(now, asked, false);
            }
        } else if (takeover != null) {
            countTakeover(now, from, reply, takeover, out);
        }
    }

    // ---- leadership transfer -------------------------------------------------------------------

    /// Handles the leader's request to take over (thesis §3.10): campaigns at once if a quorum
    /// agrees.
    void timeoutNow(Moment now, Member from, long term, Effects out) {
        if (term == replica.term()
                && replica.role() instanceof Follower follower
                && from.equals(follower.leader())
                && replica.mayCampaign()) {
            VoteTally tally = new VoteTally();
            tally.grant(replica.self());
            long untilNanos = now.nanos() + replica.electionTimer().electionNanos() / 2;
            long asked = nextAskedTerm();
            takeover = new Takeover(term, asked, replica.log().lastIndex(), untilNanos, tally);
            askForPreVotes(asked, out);
        }
    }

    /// Counts the answer of another voter. A denial in the leader's own term counts as well: that
    /// voter still hears the leader, and will vote once the vote request states that the leader has
    /// asked for this election. Its log cannot be longer than this one.
    private void countTakeover(
            Moment now, Member from, PreVoteReply reply, Takeover begun, Effects out) {
        long expected = reply.granted() ? begun.asked() : begun.term();
        if (reply.term() != expected
                || replica.term() != begun.term()
                || !(replica.role() instanceof Follower follower)
                || replica.log().lastIndex() != begun.lastIndex()
                || now.nanos() - begun.untilNanos() >= 0) {
            return;
        }
        begun.tally().grant(from.replica());
        if (begun.tally().won(replica.configuration()) && replica.mayCampaign()) {
            takeover = null;
            follower.failReads(out);
            campaign(now, begun.asked(), true);
        }
    }

    // ---- votes ---------------------------------------------------------------------------------

    /// Grants or denies a vote (§5.2, §5.4.1). The answer is sent once the vote is durable. No vote
    /// is granted in a term that has a leader: a request after a hand-over may arrive that late.
    void vote(Moment now, Member candidate, VoteRequest request) {
        ReplicaId votedFor = replica.votedFor();
        boolean granted =
                request.term() == replica.term()
                        && (votedFor == null || votedFor.equals(candidate.replica()))
                        && !termHasLeader()
                        && request.lastLog().compareTo(replica.log().last()) >= 0;
        if (granted && votedFor == null) {
            replica.voteFor(candidate.replica());
            replica.electionTimer().arm(now.nanos());
            voting = true;
        }
        replica.persistence().sendAfterSync(candidate, new VoteReply(replica.term(), granted));
    }

    private boolean termHasLeader() {
        return switch (replica.role()) {
            case Leader _ -> true;
            case Follower follower -> follower.leader() != null;
            case PreCandidate _, Candidate _ -> false;
        };
    }

    void countVote(Moment now, Member voter, VoteReply reply) {
        VoteTally votes = votes();
        if (votes != null && reply.granted() && reply.term() == replica.term()) {
            count(now, votes, voter.replica());
        }
    }

    /// The votes for this replica in the current term; null if it does not campaign in it.
    private @Nullable VoteTally votes() {
        return switch (replica.role()) {
            case Candidate(VoteTally tally) -> tally;
            case PreCandidate(long _, VoteTally _, VoteTally tally) -> tally;
            case Follower _, Leader _ -> null;
        };
    }

    /// Whether the vote in this term is being written: then that election is still open, and a
    /// later term would end it.
    private boolean writesVote() {
        return voting && replica.votedFor() != null && !replica.persistence().hardStateIsDurable();
    }

    /// Handles a completed write. The replica's own vote counts once it is durable. The timeout
    /// restarts at that moment, because the other voters' disks may be as slow.
    void persisted(Moment now) {
        if (!voting || !replica.persistence().hardStateIsDurable()) {
            return;
        }
        voting = false;
        boolean leaderless =
                !(replica.role() instanceof Leader)
                        && !(replica.role() instanceof Follower follower
                                && follower.leader() != null);
        if (leaderless) {
            long writeNanos = 2 * replica.persistence().paceNanos();
            replica.electionTimer().arm(now.nanos() + writeNanos);
        }
        if (replica.role() instanceof Candidate(VoteTally tally)) {
            count(now, tally, replica.self());
        }
    }

    private void count(Moment now, VoteTally tally, ReplicaId voter) {
        tally.grant(voter);
        if (tally.won(replica.configuration())) {
            leaderProtocol.becomeLeader(now);
        }
    }

    /// Starts a pre-vote after the election timeout. Each pre-vote asks for a new term, so that a
    /// late answer does not count. While a lease that this replica confirmed may be in force, it
    /// does not start one: its own vote would count, too (rule R11).
    void preCampaign(Moment now, Effects out) {
        ElectionTimer electionTimer = replica.electionTimer();
        if (electionTimer.waitsAfterPause(now.nanos())) {
            return;
        }
        boolean mayCampaign = replica.mayCampaign() || isOnlyHope();
        if (!mayCampaign || replica.leavesElectionToOthers()) {
            skipElection(now, out);
            return;
        }
        if (electionTimer.isBound(now.nanos())) {
            electionTimer.wakeAt(electionTimer.boundUntilNanos());
            return;
        }
        if (!replica.persistence().hardStateIsDurable()) {
            // no vote can be given before the hard state is durable, and none may be revoked
            waitAgain(now, out);
            return;
        }
        if (replica.role() instanceof Follower follower) {
            follower.failReads(out);
        }
        VoteTally votes = votes();
        VoteTally tally = new VoteTally();
        tally.grant(replica.self());
        long asked = nextAskedTerm();
        replica.become(new PreCandidate(asked, tally, votes));
        electionTimer.arm(now.nanos());
        electionTimer.campaigns();
        if (tally.won(replica.configuration())) {
            campaign(now, asked, false);
        } else {
            askForPreVotes(asked, out);
        }
    }

    /// Whether this replica should campaign although its state machine has failed. It may be the
    /// only one with the end of the log; as leader it replicates that and hands over. Until many
    /// timeouts have passed without a leader, the election is left to replicas with state.
    private boolean isOnlyHope() {
        boolean hadLeader =
                replica.role() instanceof Follower follower && follower.leader() != null;
        leaderlessTimeouts = hadLeader ? 0 : leaderlessTimeouts + 1;
        return leaderlessTimeouts >= WITHOUT_STATE_TIMEOUTS && replica.mayCampaignWithoutState();
    }

    private long nextAskedTerm() {
        askedTerm = Math.max(askedTerm, replica.term()) + 1;
        return askedTerm;
    }

    private void askForPreVotes(long asked, Effects out) {
        PreVoteRequest request = new PreVoteRequest(asked, replica.log().last());
        for (Member peer : replica.configuration().everyone()) {
            if (isOtherVoter(peer)) {
                out.emit(new Send(peer, request));
            }
        }
    }

    /// Does not campaign, although the leader is silent: this replica must not replace it.
    private void skipElection(Moment now, Effects out) {
        if (!(replica.role() instanceof Follower follower) || follower.leader() != null) {
            replica.enterTerm(now, replica.term(), null, out);
        }
        replica.electionTimer().arm(now.nanos());
    }

    /// Waits another timeout, because the latest vote or promise is not durable yet.
    private void waitAgain(Moment now, Effects out) {
        if (replica.role() instanceof Follower) {
            skipElection(now, out);
        } else {
            replica.electionTimer().arm(now.nanos());
        }
    }

    private void campaign(Moment now, long term, boolean handover) {
        replica.campaignIn(term);
        replica.become(new Candidate(new VoteTally()));
        voting = true;
        replica.electionTimer().arm(now.nanos());
        VoteRequest request = new VoteRequest(replica.term(), replica.log().last(), handover);
        for (Member peer : replica.configuration().everyone()) {
            if (isOtherVoter(peer)) {
                replica.persistence().sendAfterSync(peer, request);
            }
        }
    }

    private boolean isOtherVoter(Member peer) {
        return !peer.replica().equals(replica.self())
                && replica.configuration().isVoter(peer.replica());
    }
}
