package dev.quorate.internal.raft;

import dev.quorate.internal.raft.RaftEffect.Reason;
import dev.quorate.internal.raft.RaftEffect.Rejected;
import dev.quorate.internal.raft.RaftMessage.AppendAccepted;
import dev.quorate.internal.raft.RaftMessage.AppendRejected;
import dev.quorate.internal.raft.RaftMessage.AppendRequest;
import dev.quorate.internal.raft.RaftMessage.FollowerStatus;
import dev.quorate.internal.raft.RaftMessage.Heartbeat;
import dev.quorate.internal.raft.RaftMessage.HeartbeatReply;
import dev.quorate.internal.raft.RaftMessage.PreVoteReply;
import dev.quorate.internal.raft.RaftMessage.PreVoteRequest;
import dev.quorate.internal.raft.RaftMessage.ReadIndexReply;
import dev.quorate.internal.raft.RaftMessage.ReadIndexRequest;
import dev.quorate.internal.raft.RaftMessage.SnapshotOffer;
import dev.quorate.internal.raft.RaftMessage.TimeoutNow;
import dev.quorate.internal.raft.RaftMessage.VoteReply;
import dev.quorate.internal.raft.RaftMessage.VoteRequest;
import dev.quorate.internal.raft.Role.Candidate;
import dev.quorate.internal.raft.Role.Follower;
import dev.quorate.internal.raft.Role.Leader;
import dev.quorate.internal.raft.Role.PreCandidate;
import dev.quorate.internal.types.Moment;
import dev.quorate.types.Bytes;
import dev.quorate.types.LogPosition;
import dev.quorate.types.Member;
import dev.quorate.types.ReplicaId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// One replica of one Raft group, as a deterministic state machine (Ongaro and Ousterhout, "In
/// search of an understandable consensus algorithm", extended version, cited as §; Ongaro's thesis
/// where stated).
///
/// The replica performs no I/O and never reads a clock. [#step] takes the time and one [RaftInput].
/// [#flush], called once after a series of steps, emits the resulting effects in batches. Equal
/// inputs, times and random numbers give equal effects.
///
/// Not thread-safe: one reactor owns it.
public final class Raft {
    private final Replica replica;
    private final Elections elections;
    private final FollowerProtocol followerProtocol;
    private final LeaderProtocol leaderProtocol;
    private final SnapshotInstaller installer;
    private final SleepProtocol sleep;

    /// Restores a replica from stable storage, or creates a new one from [Restored#NOTHING].
    public Raft(RaftConfig config, RandomGenerator random, Moment now, Restored restored) {
        replica = new Replica(config, random, now, restored);
        leaderProtocol = new LeaderProtocol(replica);
        elections = new Elections(replica, leaderProtocol);
        installer = new SnapshotInstaller(replica, restored.installing());
        followerProtocol = new FollowerProtocol(replica, installer);
        sleep = new SleepProtocol(replica, now);
    }

    /// Checks the restored state for consistency. Called before the first step.
    ///
    /// @throws InvariantBroken if it is inconsistent and the replica must not run
    public void check() {
        replica.check();
    }

    /// Lets a committed entry, and all after it, wait until it passes a test. The caller flushes
    /// when the result may have changed.
    public void applyOnly(Predicate<Entry> isReady) {
        replica.applier().applyOnly(isReady);
    }

    /// The entry that waits for that test; null for none.
    public @Nullable Entry heldBack() {
        return replica.applier().heldBack();
    }

    /// Makes the replica a follower without emitting effects, because it is broken. It is not
    /// stepped any more.
    public void halt() {
        replica.become(new Follower(null, replica.commitIndex()));
    }

    /// The monotonic time at which [RaftInput.Wakeup] must be stepped at the latest.
    public long nextDeadlineNanos() {
        return replica.electionTimer().deadlineNanos();
    }

    /// The current term.
    public long term() {
        return replica.term();
    }

    /// The replica that this one voted for in the current term; null for none.
    public @Nullable ReplicaId votedFor() {
        return replica.votedFor();
    }

    /// The highest index known to be committed.
    public long commitIndex() {
        return replica.commitIndex();
    }

    /// The last index that the state machine has applied.
    public long appliedIndex() {
        return replica.applier().appliedIndex();
    }

    /// The last index that would survive a crash of this replica.
    public long durableIndex() {
        return replica.persistence().durableIndex();
    }

    /// The last compacted position; [LogPosition#ZERO] if the log begins at index 1.
    public LogPosition compacted() {
        return replica.log().compacted();
    }

    /// The last entry of the log.
    public LogPosition lastPosition() {
        return replica.log().last();
    }

    /// The log time of an entry that is appended now.
    public long nextStampMicros(Moment now) {
        return replica.nextStampMicros(now);
    }

    /// The configuration in force: the latest in the log, committed or not (thesis §4.1).
    public Configuration configuration() {
        return replica.configuration();
    }

    /// The leader or the member of that configuration with this id; null if there is none.
    public @Nullable Member member(ReplicaId id) {
        // most messages are between a leader and its followers, which spares a search
        if (replica.role() instanceof Follower follower
                && follower.leader() != null
                && follower.leader().replica().equals(id)) {
            return follower.leader();
        }
        return configuration().member(id);
    }

    /// Index of the entry that contains the configuration in force. If the log no longer has that
    /// entry, it may be higher, up to where the log begins; so replicas may differ in it.
    public long configurationIndex() {
        return replica.configurations().latestIndex();
    }

    /// Whether the configuration in force is committed.
    public boolean configurationIsCommitted() {
        return replica.commitIndex() >= replica.configurations().latestIndex();
    }

    /// The replica's role.
    public RaftEffect.RoleName role() {
        return replica.role().name();
    }

    /// Whether this replica is the leader.
    public boolean isLeader() {
        return replica.role() instanceof Leader;
    }

    /// Whether the group sleeps: this replica neither sends nor expects heartbeats.
    public boolean isAsleep() {
        return sleep.isAsleep();
    }

    /// Whether this replica leads a group that could sleep. Called at each heartbeat.
    public boolean isIdle(Moment now) {
        return sleep.isIdle(now);
    }

    /// The node of a sleeping replica's leader is alive.
    public void leaderSupported(Moment now) {
        sleep.supported(now);
    }

    /// Whether this replica is the leader and is not handing over its leadership.
    public boolean takesProposals() {
        return replica.role() instanceof Leader leader && leader.handover() == null;
    }

    /// Whether the group has removed this replica.
    public boolean isRemoved() {
        return replica.removed();
    }

    /// Whether the state machine can answer queries: not while a snapshot replaces it.
    public boolean servesReads() {
        return !replica.installing();
    }

    /// Whether the disk or the state machine makes no progress.
    public boolean isStalled() {
        return replica.stalls().isStalled();
    }

    /// Whether the disk or the state machine has been slow lately.
    public boolean isSlow() {
        return replica.stalls().isSlow();
    }

    /// Whether the state machine has been working on one batch for seconds.
    public boolean isApplyStalled() {
        return replica.stalls().isApplyStalled();
    }

    /// Whether this follower is known to be far behind its leader, or to need a snapshot.
    public boolean isBehind() {
        return replica.installing()
                || (replica.role() instanceof Follower follower
                        && followerProtocol.isBehind(follower));
    }

    /// Whether this replica has been the leader since `sinceTerm` began, and may answer reads
    /// without a confirmation round. Must be checked again after the data was read (rule R11).
    public boolean holdsLease(Moment now, long sinceTerm) {
        return replica.role() instanceof Leader leader
                && replica.term() == sinceTerm
                && leaderProtocol.holdsLease(leader, now);
    }

    /// The learners that have caught up and may become voters; empty unless this replica is the
    /// leader.
    public List<Member> promotable() {
        return replica.role() instanceof Leader leader
                ? replica.configuration().learners().stream()
                        .filter(learner -> keepsUp(leader, learner.replica()))
                        .toList()
                : List.of();
    }

    /// The members that have answered this leader within two election timeouts, and the leader
    /// itself; empty unless this replica is the leader.
    public List<Member> answering(Moment now) {
        List<Member> members = new ArrayList<>();
        if (replica.role() instanceof Leader leader) {
            long sinceNanos = now.nanos() - 2 * replica.electionTimer().electionNanos();
            Member self = replica.configuration().member(replica.self());
            if (self != null) {
                members.add(self);
            }
            for (Progress follower : leader.followers()) {
                if (follower.answeredSince(sinceNanos)) {
                    members.add(follower.peer());
                }
            }
        }
        return members;
    }

    /// The last contact with each other replica of the group; empty unless this replica is the
    /// leader.
    public List<Contact> contacts() {
        return replica.role() instanceof Leader leader
                ? leader.followers().stream()
                        .map(one -> new Contact(one.peer(), one.heardNanos(), one.matchIndex()))
                        .toList()
                : List.of();
    }

    /// Size of the entries in memory, in bytes.
    public long logMemoryBytes() {
        return replica.log().bytesAfter(0);
    }

    /// A leader's last contact with another replica of its group.
    ///
    /// @param atNanos monotonic time of the last answer; if there is none, the time since which
    ///   this leader has sent messages to the replica
    /// @param matchIndex index up to which the replica's log is known to match the leader's
    public record Contact(Member replica, long atNanos, long matchIndex) {}

    private static boolean keepsUp(Leader leader, ReplicaId learner) {
        Progress follower = leader.follower(learner);
        return follower != null && follower.keepsUp();
    }

    /// The leader of the current term; null if unknown.
    public @Nullable Member leader() {
        return switch (replica.role()) {
            case Leader _ -> replica.config().self();
            case Follower follower -> follower.leader();
            case PreCandidate _, Candidate _ -> null;
        };
    }

    /// Processes one input.
    public void step(Moment now, RaftInput input, Credits credits, Effects out) {
        if (!sleep.before(now, input)) {
            take(now, input, credits, out);
            sleep.after(now);
        }
    }

    private void take(Moment now, RaftInput input, Credits credits, Effects out) {
        switch (input) {
            case RaftInput.Received(Member from, RaftMessage message) ->
                    receive(now, from, message, out);
            case RaftInput.Propose propose -> propose(now, propose, out);
            case RaftInput.ProposeTick(Bytes payload) -> {
                if (takesProposals()) {
                    leaderProtocol.tick(now, payload);
                }
            }
            case RaftInput.ChangeMembers change -> {
                if (replica.role() instanceof Leader leader) {
                    leaderProtocol.membership().change(now, leader, change, out);
                } else {
                    refuse(change.requestId(), out);
                }
            }
            case RaftInput.Transfer(ReplicaId target) -> {
                if (replica.role() instanceof Leader leader) {
                    leaderProtocol.heartbeats().transfer(now, leader, target, out);
                }
            }
            case RaftInput.Retire() -> {
                replica.retire();
                if (replica.role() instanceof Leader leader) {
                    leaderProtocol.heartbeats().transfer(now, leader, null, out);
                }
            }
            case RaftInput.Prefer(ReplicaId preferred) -> replica.preferred(preferred);
            case RaftInput.Read(long requestId, boolean lease) -> read(now, requestId, lease, out);
            case RaftInput.Persisted(long ticket) -> persisted(now, ticket, out);
            case RaftInput.Opened(long durableApplied) -> opened(now, durableApplied, out);
            case RaftInput.Applied(long index) -> applied(index);
            case RaftInput.DurablyApplied(long index) -> replica.durablyApplied(index, out);
            case RaftInput.Closed() -> replica.applier().closed();
            case RaftInput.ApplyStopped() -> installer.applyStopped(now);
            case RaftInput.ApplyResumed() -> replica.applyFailed(false);
            case RaftInput.Room(boolean isShort) -> replica.lacksRoom(isShort);
            case RaftInput.Share(int groups) -> replica.share(groups);
            case RaftInput.Disk(DiskState state) -> replica.stalls().disk(state);
            case RaftInput.LogRead(ReplicaId peer, List<Entry> entries) ->
                    logRead(now, peer, entries, credits, out);
            case RaftInput.SnapshotTaken taken -> {
                if (replica.role() instanceof Leader leader) {
                    leaderProtocol.snapshotTaken(leader, taken, out);
                } else {
                    out.emit(new RaftEffect.ReleaseSnapshot());
                }
            }
            case RaftInput.SnapshotNotTaken() -> {
                if (replica.role() instanceof Leader leader) {
                    leader.snapshotNotTaken();
                }
            }
            case RaftInput.SnapshotFetched(SnapshotMeta meta) -> installer.fetched(meta, out);
            case RaftInput.SnapshotNotFetched(SnapshotMeta meta) -> installer.notFetched(meta);
            case RaftInput.SnapshotRestored(long index) -> installer.restored(index);
            case RaftInput.SnapshotNotRestored() -> installer.notRestored(now, out);
            case RaftInput.Compact() -> replica.compactHard(out);
            case RaftInput.Trim(long unwantedIndex) -> replica.trim(unwantedIndex, out);
            case RaftInput.EvictEntries(long bytesMax) ->
                    replica.log().evict(replica.applyLimit(), bytesMax);
            case RaftInput.Clock clock -> replica.clock(clock);
            case RaftInput.Sleep request -> sleep.ask(now, request, out);
            case RaftInput.Awake() -> {} // see SleepProtocol.before
            case RaftInput.AnnounceCommit() -> leaderProtocol.announceCommit(now, out);
            case RaftInput.Wakeup() -> wakeup(now, out);
        }
    }

    /// Emits the effects of the steps since the last flush, within the available credits.
    ///
    /// @return whether an effect waits for a credit: flush again when one was returned
    public boolean flush(Moment now, Credits credits, Effects out) {
        return flush(now, credits, out, /* mayDeferApply= */ false);
    }

    /// Like [#flush(Moment, Credits, Effects)].
    ///
    /// @param mayDeferApply whether nothing waits for this replica's state: a follower then applies
    ///   entries when they are many, or at the next heartbeat
    public boolean flush(Moment now, Credits credits, Effects out, boolean mayDeferApply) {
        if (replica.role() instanceof Leader leader) {
            leaderProtocol.flush(now, leader, out);
        }
        Persistence persistence = replica.persistence();
        boolean starving = persistence.write(now.nanos(), credits, out);
        persistence.release(replica.term(), out);
        if (replica.role() instanceof Follower follower) {
            followerProtocol.acknowledge(follower, out);
        }
        starving |= installer.advance(credits, out);
        if (!(mayDeferApply
                && replica.role() instanceof Follower idle
                && followerProtocol.defersApply(idle))) {
            starving |= replica.applier().advance(replica.log(), submitLimit(), credits, out);
        }
        evict();
        replica.announceConfiguration(out);
        if (replica.takeRoleChanged()) {
            out.emit(new RaftEffect.RoleChanged(replica.term(), role(), leader()));
        }
        return starving;
    }

    /// Limit of the entries to pass to the state machine; none if it has stopped.
    private long submitLimit() {
        return replica.applyFailed() ? 0 : replica.applyLimit();
    }

    /// Evicts entries from memory: applied ones above the cache limits, then unapplied ones above
    /// the limit for messages. Entries that are not both committed and durable always stay.
    private void evict() {
        RaftConfig.Limits limits = replica.limits();
        long applied = replica.applier().appliedIndex();
        replica.log().evict(Math.min(applied, replica.role().sentIndex()), limits.sentBytes());
        replica.log().evict(applied, limits.cacheBytes());
        replica.log().evict(replica.applyLimit(), limits.inflightBytes());
    }

    private void receive(Moment now, Member from, RaftMessage message, Effects out) {
        if (replica.ignores(from, message)) {
            return;
        }
        if (message instanceof PreVoteRequest request) {
            elections.preVote(now, from, request, out);
            return;
        }
        if (message instanceof VoteRequest request
                && request.term() >= term()
                && !request.handover()
                && replica.withholdsVote(now.nanos())) {
            // a leader exists, and the candidate was cut off from it (thesis §4.2.3); its term may
            // have arrived before this request, so an equal term counts as well (rule R11)
            return;
        }
        boolean preVoteGranted = message instanceof PreVoteReply reply && reply.granted();
        if (message.term() > term() && !preVoteGranted) {
            replica.enterTerm(now, message.term(), null, out);
        }
        switch (message) {
            case PreVoteRequest _ -> throw new IllegalStateException("handled above");
            case PreVoteReply reply -> elections.countPreVote(now, from, reply, out);
            case VoteRequest request -> elections.vote(now, from, request);
            case VoteReply reply -> elections.countVote(now, from, reply);
            case TimeoutNow(long asked) -> elections.timeoutNow(now, from, asked, out);
            case AppendRequest request -> followerProtocol.append(now, from, request, out);
            case Heartbeat beat -> followerProtocol.heartbeat(now, from, beat, out);
            case SnapshotOffer offer -> installer.offered(now, from, offer, out);
            case ReadIndexReply reply -> followerProtocol.readIndex(from, reply, out);
            case AppendAccepted reply -> leaderProtocol.accepted(now, from, reply, out);
            case AppendRejected reply -> leaderProtocol.rejected(now, from, reply, out);
            case HeartbeatReply reply -> leaderProtocol.beatAnswered(now, from, reply, out);
            case FollowerStatus status -> leaderProtocol.followerStatus(now, from, status, out);
            case ReadIndexRequest request -> leaderProtocol.readIndex(now, from, request, out);
            case RaftMessage.Removed(long _, long configIndex) -> removed(configIndex, out);
            case RaftMessage.Sleep request -> sleep.asked(now, from, request, out);
            case RaftMessage.SleepAgreed reply -> sleep.agreed(now, from, reply);
            case RaftMessage.AppliedRequest _ -> followerProtocol.reportApplied(from);
            case RaftMessage.AppliedReply reply -> leaderProtocol.applied(now, from, reply, out);
            case RaftMessage.DataLost loss -> followerProtocol.dataLost(from, loss, out);
        }
    }

    /// Handles a leader's message that the group has removed this replica. Ignored if this replica
    /// knows of a later configuration.
    private void removed(long configIndex, Effects out) {
        if (!isLeader() && configIndex > replica.configurations().latestIndex()) {
            replica.remove(configIndex, out);
        }
    }

    private void propose(Moment now, RaftInput.Propose propose, Effects out) {
        if (replica.role() instanceof Leader leader) {
            leaderProtocol.propose(now, leader, propose, out);
        } else {
            refuse(propose.requestId(), out);
        }
    }

    private void read(Moment now, long requestId, boolean lease, Effects out) {
        boolean taken =
                switch (replica.role()) {
                    case Leader leader -> {
                        Reads.PendingRead read =
                                new Reads.PendingRead(requestId, /* follower= */ null);
                        leaderProtocol.read(now, leader, read, lease, out);
                        yield true;
                    }
                    case Follower follower ->
                            followerProtocol.askReadIndex(follower, requestId, lease);
                    case PreCandidate _, Candidate _ -> false;
                };
        if (!taken) {
            refuse(requestId, out);
        }
    }

    private void refuse(long requestId, Effects out) {
        out.emit(new Rejected(requestId, Reason.NOT_LEADER, leader()));
    }

    private void persisted(Moment now, long ticket, Effects out) {
        replica.persistence().persisted(now.nanos(), ticket);
        installer.persisted(now, out);
        replica.persistence().release(replica.term(), out);
        elections.persisted(now);
    }

    private void applied(long index) {
        replica.applier().applied(index);
        replica.stalls().applied();
    }

    private void opened(Moment now, long durableApplied, Effects out) {
        EntryApplier applier = replica.applier();
        if (applier.isOpen() && durableApplied <= applier.appliedIndex()) {
            return; // a snapshot has replaced it since it was closed
        }
        Log log = replica.log();
        SnapshotMeta begun = installer.meta();
        if (durableApplied > log.lastIndex()
                && (begun == null || durableApplied != begun.index())) {
            // applied entries were durable here (rule R2)
            out.emit(
                    new RaftEffect.DataLost(
                            ("its state machine has applied entry %d, but its log ends at %d: the"
                                            + " disk has lost data that it had reported as durable")
                                    .formatted(durableApplied, log.lastIndex())));
            return;
        }
        if (begun == null && durableApplied < log.compacted().index()) {
            out.emit(
                    new RaftEffect.StateLost(
                            ("the state machine has lost data: it includes entries up to %d, but"
                                            + " the log begins after %s; a snapshot from the leader"
                                            + " will replace it")
                                    .formatted(durableApplied, log.compacted())));
            installer.applyStopped(now);
            return;
        }
        boolean again = begun == null && durableApplied > log.compacted().index();
        applier.opened(durableApplied, again);
        if (begun == null) {
            replica.commitTo(durableApplied);
        }
        installer.opened(durableApplied);
    }

    private void logRead(
            Moment now, ReplicaId peer, List<Entry> entries, Credits credits, Effects out) {
        if (peer.equals(replica.self())) {
            replica.applier().logRead(entries, submitLimit(), credits, out);
        } else if (replica.role() instanceof Leader leader) {
            leaderProtocol.logRead(now, leader, peer, entries, out);
        }
    }

    private void wakeup(Moment now, Effects out) {
        if (now.nanos() - nextDeadlineNanos() < 0) {
            return;
        }
        switch (replica.role()) {
            case Follower _, PreCandidate _, Candidate _ -> elections.preCampaign(now, out);
            case Leader leader -> {
                sleep.cancel();
                leaderProtocol.beat(now, leader, out);
            }
        }
    }

    @Override
    public String toString() {
        return replica.toString();
    }
}
