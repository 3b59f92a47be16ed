package dev.quorate.internal.raft;

import dev.quorate.internal.raft.RaftEffect.Send;
import dev.quorate.internal.raft.RaftMessage.AppendAccepted;
import dev.quorate.internal.raft.RaftMessage.Heartbeat;
import dev.quorate.internal.raft.RaftMessage.HeartbeatReply;
import dev.quorate.internal.raft.RaftMessage.ReadIndexRequest;
import dev.quorate.internal.raft.RaftMessage.Sleep;
import dev.quorate.internal.raft.RaftMessage.SleepAgreed;
import dev.quorate.internal.raft.Role.Follower;
import dev.quorate.internal.raft.Role.Leader;
import dev.quorate.internal.types.Moment;
import dev.quorate.types.Member;
import dev.quorate.types.ReplicaId;
import java.util.HashSet;
import java.util.Set;

/// Lets an idle group sleep (rule R13): its leader sends no heartbeats, and its followers do not
/// expect any. Every member must have agreed, and the nodes of the members watch each other
/// instead.
///
/// A request, a message, or the end of the other node's support wakes a replica. Sleep proves
/// nothing about the leader: there is no lease, so that the first read needs a confirmation round.
///
/// At a heartbeat, a leader whose followers have applied everything sends `Sleep` instead. They
/// agree if they are complete and their node supports the leader's node. The leader sleeps if all
/// agree before the next heartbeat. A group does not sleep if the build of a member lacks `Sleep`.
final class SleepProtocol {
    /// Election timeouts without a request after which a group is idle.
    private static final int IDLE_TIMEOUTS = 5;

    private final Replica replica;
    private final Log log;
    private final Set<ReplicaId> agreed = new HashSet<>();
    private long usedNanos;
    private boolean asking;
    private boolean asleep;
    private long lastRound;

    SleepProtocol(Replica replica, Moment now) {
        this.replica = replica;
        this.log = replica.log();
        // without requests so far, the group may sleep as soon as it has a leader
        this.usedNanos = now.nanos() - idleNanos();
    }

    private long idleNanos() {
        return IDLE_TIMEOUTS * replica.electionTimer().electionNanos();
    }

    boolean isAsleep() {
        return asleep;
    }

    // ---- the leader ----------------------------------------------------------------------------

    /// Whether this replica leads a group that may sleep. Called at each heartbeat.
    boolean isIdle(Moment now) {
        return !asleep
                && now.nanos() - usedNanos >= idleNanos()
                && replica.role() instanceof Leader leader
                && isCalm(leader);
    }

    private boolean isCalm(Leader leader) {
        return mayLeadAsleep()
                && hasAll()
                && replica.commitIndex() >= leader.firstIndex()
                && !replica.configuration().isJoint()
                && leader.departing().isEmpty()
                && leader.handover() == null
                && leader.reads().isEmpty()
                && leader.snapshot() == null
                && !leader.takingSnapshot()
                && leader.followers().stream().allMatch(this::isLevel);
    }

    private boolean isLevel(Progress follower) {
        return follower.keepsUp() && follower.matchIndex() == log.lastIndex();
    }

    /// Whether every entry is committed, durable and applied here.
    private boolean hasAll() {
        return replica.commitIndex() == log.lastIndex()
                && replica.persistence().durableIndex() == log.lastIndex()
                && replica.persistence().hardStateIsDurable()
                && replica.applier().appliedIndex() == log.lastIndex()
                && !replica.installing()
                && !replica.applyFailed()
                && !replica.lacksRoom();
    }

    /// Whether no other replica should lead instead.
    private boolean mayLeadAsleep() {
        return replica.isPreferred()
                && !replica.shouldNotLead()
                && !replica.stalls().isStalled()
                && !replica.lacksRoom()
                && !replica.clockIsOff(replica.config().self().node());
    }

    /// Asks all followers to sleep. The next heartbeat cancels this unless all have agreed by then.
    void ask(Moment now, RaftInput.Sleep input, Effects out) {
        if (!isIdle(now) || !(replica.role() instanceof Leader leader)) {
            return;
        }
        asking = true;
        agreed.clear();
        Sleep sleep =
                new Sleep(
                        replica.term(),
                        log.lastIndex(),
                        leader.lease().round(),
                        input.boot(),
                        input.count());
        for (Progress follower : leader.followers()) {
            out.emit(new Send(follower.peer(), sleep));
        }
        sleepIfAgreed(now, leader);
    }

    /// Called when heartbeats are sent, which wake the followers.
    void cancel() {
        asking = false;
    }

    void agreed(Moment now, Member from, SleepAgreed reply) {
        if (asking
                && replica.role() instanceof Leader leader
                && reply.term() == replica.term()
                && reply.lastIndex() == log.lastIndex()) {
            agreed.add(from.replica());
            sleepIfAgreed(now, leader);
        }
    }

    private void sleepIfAgreed(Moment now, Leader leader) {
        if (isCalm(leader)
                && leader.followers().stream().allMatch(one -> agreed.contains(one.id()))) {
            asking = false;
            asleep = true;
            replica.electionTimer().stop(now.nanos());
        }
    }

    // ---- followers -----------------------------------------------------------------------------

    /// Handles the leader's request. Without an answer the leader continues with heartbeats.
    void asked(Moment now, Member from, Sleep sleep, Effects out) {
        if (replica.role() instanceof Follower follower
                && from.equals(follower.leader())
                && sleep.term() == replica.term()
                && sleep.lastIndex() == log.lastIndex()
                && hasAll()
                && follower.isQuiet()) {
            asleep = true;
            lastRound = sleep.round();
            replica.electionTimer().stop(now.nanos());
            out.emit(new Send(from, new SleepAgreed(replica.term(), log.lastIndex())));
        }
    }

    /// The leader's node is alive, which counts as a message from the leader.
    void supported(Moment now) {
        if (asleep) {
            replica.electionTimer().supported(now.nanos());
        }
    }

    // ---- waking up -----------------------------------------------------------------------------

    /// Wakes the replica if this input requires it. Called before each input.
    ///
    /// @return whether to ignore the input: it is a heartbeat that the leader sent before it asked
    ///   this replica to sleep
    boolean before(Moment now, RaftInput input) {
        if (asleep
                && replica.role() instanceof Follower
                && input instanceof RaftInput.Received(Member _, Heartbeat beat)
                && beat.term() == replica.term()
                && beat.round() <= lastRound) {
            return true;
        }
        boolean isRequest =
                switch (input) {
                    case RaftInput.Propose _,
                            RaftInput.ProposeTick _,
                            RaftInput.ChangeMembers _,
                            RaftInput.Transfer _,
                            RaftInput.Read _ ->
                            true;
                    case RaftInput.Received(Member _, RaftMessage message) ->
                            message instanceof ReadIndexRequest;
                    case RaftInput _ -> false;
                };
        if (isRequest) {
            usedNanos = now.nanos();
        }
        if ((asleep || asking) && (isRequest || disturbs(input))) {
            // otherwise the last agreement would undo the wake-up
            asking = false;
            if (asleep) {
                wake(now);
            }
        }
        return false;
    }

    private boolean disturbs(RaftInput input) {
        return switch (input) {
            case RaftInput.Awake _,
                    RaftInput.AnnounceCommit _,
                    RaftInput.ApplyStopped _,
                    RaftInput.Closed _,
                    RaftInput.Retire _ ->
                    true;
            case RaftInput.Received(Member _, RaftMessage message) ->
                    message.term() != replica.term()
                            || !(message instanceof AppendAccepted
                                    || message instanceof HeartbeatReply
                                    || message instanceof SleepAgreed
                                    || message instanceof Sleep);
            case RaftInput _ -> false;
        };
    }

    /// Wakes a leader that should hand over its leadership. Called after each input.
    void after(Moment now) {
        if (asleep && replica.role() instanceof Leader && !mayLeadAsleep()) {
            wake(now);
        }
    }

    private void wake(Moment now) {
        asleep = false;
        if (replica.role() instanceof Leader leader) {
            // the followers' silence was agreed
            leader.quorumChecked(now.nanos(), replica.commitIndex());
            leader.followers().forEach(follower -> follower.resumed(now.nanos()));
            replica.electionTimer().wakeAt(now.nanos());
        } else {
            replica.electionTimer().resume(now.nanos());
        }
    }
}
