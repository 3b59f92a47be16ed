package dev.quorate.internal.raft;

import dev.quorate.internal.raft.RaftEffect.Reason;
import dev.quorate.internal.raft.RaftEffect.Rejected;
import dev.quorate.internal.raft.Role.Leader;
import dev.quorate.internal.types.Moment;
import dev.quorate.types.Member;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Membership changes (thesis chapter 4): from any set of members to any other through a joint
/// configuration, one change at a time. Only learners that keep up become voters.
///
/// ```text
/// simple ─► joint (outgoing still counts) ─► [hand over if the leader is removed] ─► simple
/// ```
///
/// No change begins before the leader has committed an entry of its own term. Learners come and go
/// without a joint configuration. A replica that a change removes may campaign until the change is
/// committed, since it may be the only one with that entry. It gets the log until it has confirmed
/// its removal, or has been silent for two election timeouts.
final class MembershipChanges {
    /// Number of failed hand-overs after which a leader that is being removed completes the change
    /// itself.
    private static final int HANDOVERS_MAX = 3;

    private final Replica replica;
    private final LeaderProtocol leaderProtocol;
    private final HeartbeatRounds heartbeats;
    private int handovers;
    private long handoversTerm;

    MembershipChanges(Replica replica, LeaderProtocol leaderProtocol, HeartbeatRounds heartbeats) {
        this.replica = replica;
        this.leaderProtocol = leaderProtocol;
        this.heartbeats = heartbeats;
    }

    void change(Moment now, Leader leader, RaftInput.ChangeMembers change, Effects out) {
        Reason refusal = refusal(leader, change);
        if (refusal != null) {
            out.emit(new Rejected(change.requestId(), refusal, replica.config().self()));
            return;
        }
        Configuration current = replica.configuration();
        Configuration next =
                sameMembers(current.voters(), change.voters())
                        ? new Configuration(current.voters(), List.of(), change.learners())
                        : current.towards(change.voters(), change.learners());
        long index = enter(now, leader, next);
        out.emit(new RaftEffect.Proposed(change.requestId(), replica.term(), index));
    }

    private @Nullable Reason refusal(Leader leader, RaftInput.ChangeMembers change) {
        if (leader.handover() != null) {
            return Reason.NOT_LEADER;
        }
        if (replica.commitIndex() < leader.firstIndex()
                || replica.commitIndex() < replica.configurations().latestIndex()
                || replica.configuration().isJoint()) {
            return Reason.CHANGE_UNDER_WAY;
        }
        for (Member voter : change.voters()) {
            Progress follower = leader.follower(voter.replica());
            boolean keepsUp =
                    replica.configuration().isVoter(voter.replica())
                            || (follower != null && follower.keepsUp());
            if (!keepsUp) {
                return Reason.NOT_CAUGHT_UP;
            }
        }
        return null;
    }

    /// Continues a change, whichever leader started it: leaves the joint configuration once it is
    /// committed, and steps down once a configuration without this leader is committed (thesis
    /// §4.2.2).
    ///
    /// @return whether the replica still leads
    boolean proceed(Moment now, Leader leader, Effects out) {
        if (leader.isSettled()
                || replica.commitIndex()
                        < Math.max(leader.firstIndex(), replica.configurations().latestIndex())) {
            return true;
        }
        Configuration current = replica.configuration();
        if (current.isJoint()) {
            if (staysVoter(current) || !handOverFirst(now, leader)) {
                enter(now, leader, current.completed());
            }
            return true;
        }
        if (!current.isVoter(replica.self())) {
            replica.enterTerm(now, replica.term(), null, out);
            return false;
        }
        return true;
    }

    private boolean staysVoter(Configuration joint) {
        return joint.voters().stream().anyMatch(voter -> voter.replica().equals(replica.self()));
    }

    /// Hands over before the change completes if it removes this leader, so that the group need not
    /// wait for an election timeout.
    ///
    /// @return whether the change must wait for the hand-over
    private boolean handOverFirst(Moment now, Leader leader) {
        if (leader.handover() != null) {
            return true;
        }
        if (handoversTerm != replica.term()) {
            handoversTerm = replica.term();
            handovers = 0;
        }
        Progress successor = heartbeats.fittest(now, leader);
        if (successor == null || handovers >= HANDOVERS_MAX) {
            return false;
        }
        handovers++;
        heartbeats.begin(now, leader, successor);
        return true;
    }

    /// Stops replicating to removed replicas, once the change is committed and they have learnt of
    /// it or had enough time to.
    void dismiss(Moment now, Leader leader) {
        if (replica.commitIndex() < replica.configurations().latestIndex()) {
            return;
        }
        long timeoutNanos = 2 * replica.electionTimer().electionNanos();
        for (Progress gone : new ArrayList<>(leader.departing())) {
            boolean holds = gone.matchIndex() >= replica.configurations().latestIndex();
            boolean informed = holds && gone.acknowledgedRemoval(leader.lease().round());
            if (informed || now.nanos() - gone.heardNanos() > timeoutNanos) {
                leader.dismiss(gone);
            }
        }
    }

    private long enter(Moment now, Leader leader, Configuration next) {
        long index = leaderProtocol.append(now, Entry.Kind.CONFIGURATION, next.encode());
        leaderProtocol.configure(leader, now);
        return index;
    }

    private static boolean sameMembers(List<Member> some, List<Member> others) {
        return new LinkedHashSet<>(some).equals(new LinkedHashSet<>(others));
    }
}
