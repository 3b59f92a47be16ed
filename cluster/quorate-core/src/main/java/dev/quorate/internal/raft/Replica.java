package dev.quorate.internal.raft;

import dev.quorate.internal.raft.Role.Follower;
import dev.quorate.internal.raft.Role.Leader;
import dev.quorate.internal.types.Moment;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import dev.quorate.types.ReplicaId;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The state that all parts of a replica share, and the transitions that they all use.
final class Replica {
    private final RaftConfig config;
    private final Log log;
    private final Configurations configurations;
    private final Persistence persistence;
    private final EntryApplier applier;
    private final ElectionTimer electionTimer;
    private final Stalls stalls;

    private RaftConfig.Limits limits;
    private long term;
    private @Nullable ReplicaId votedFor;
    private long promisedNanos;
    private Role role;
    private ReplicaId preferred;
    private long commitIndex;
    private long compactsUpTo;
    private long compactableIndex;
    private boolean installing;
    private boolean applyFailed;
    private boolean lacksRoom;
    private boolean removed;
    private long removedIndex;
    private boolean retired;
    private boolean defersElection;
    private RaftInput.Clock clock = RaftInput.Clock.RIGHT;
    private boolean roleChanged = true;
    private long announcedIndex = -1;
    private boolean announcedCommitted;

    Replica(RaftConfig config, RandomGenerator random, Moment now, Restored restored) {
        this.config = config;
        this.limits = config.limits();
        this.log = new Log(restored);
        this.configurations = new Configurations(config.initial(), restored.configurations());
        this.persistence = new Persistence(config.limits(), log);
        this.applier = new EntryApplier(config.self().replica(), config.limits().applyBytes());
        this.term = restored.hardState().term();
        this.votedFor = restored.hardState().votedFor();
        this.promisedNanos = restored.hardState().promisedNanos();
        this.commitIndex = restored.compacted().index();
        this.compactableIndex = commitIndex;
        this.preferred = config.preferred();
        this.role = new Follower(null, commitIndex);
        this.electionTimer = new ElectionTimer(config.timing(), random);
        this.stalls = new Stalls(electionTimer.electionNanos());
        electionTimer.boot(now.nanos(), isPreferred(), promisedNanos);
        SnapshotMeta begun = restored.installing();
        if (begun != null && begun.position().term() > term) {
            // earlier versions could write the mark of an installation before its term
            term = begun.position().term();
            votedFor = null;
            hardStateChanged();
        }
    }

    /// Checks the restored state for consistency.
    void check() {
        if (log.lastTerm() > term) {
            throw new InvariantBroken(
                    "the log ends in term "
                            + log.lastTerm()
                            + ", but the hard state is in term "
                            + term);
        }
    }

    RaftConfig config() {
        return config;
    }

    /// The limits of the configuration, for the group's present share of the work.
    RaftConfig.Limits limits() {
        return limits;
    }

    void share(int groups) {
        limits = config.limits().times(groups);
        if (role instanceof Role.Leader leader) {
            leader.followers().forEach(follower -> follower.limit(limits));
        }
    }

    ReplicaId self() {
        return config.self().replica();
    }

    Log log() {
        return log;
    }

    Configurations configurations() {
        return configurations;
    }

    /// The configuration in force.
    Configuration configuration() {
        return configurations.latest();
    }

    Persistence persistence() {
        return persistence;
    }

    EntryApplier applier() {
        return applier;
    }

    ElectionTimer electionTimer() {
        return electionTimer;
    }

    Stalls stalls() {
        return stalls;
    }

    /// Checks whether the state machine makes progress. Called at every heartbeat.
    void sampleApply(Moment now) {
        // entries also wait while the state machine opens, or its lane has no credit
        boolean isApplying =
                !applyFailed
                        && ((applier.isOpen() && !applier.isIdle())
                                || applier.appliedIndex() < applyLimit());
        stalls.beat(now.nanos(), isApplying, applier.appliedIndex());
    }

    long term() {
        return term;
    }

    @Nullable ReplicaId votedFor() {
        return votedFor;
    }

    Role role() {
        return role;
    }

    long commitIndex() {
        return commitIndex;
    }

    /// Index up to which the log may be compacted, because no follower needs these entries.
    long compactableIndex() {
        return compactableIndex;
    }

    // ---- permissions ---------------------------------------------------------------------------

    ReplicaId preferred() {
        return preferred;
    }

    void preferred(ReplicaId replica) {
        preferred = replica;
    }

    boolean isPreferred() {
        return preferred.equals(self());
    }

    /// Whether a snapshot is being installed. Meanwhile the replica neither serves reads nor
    /// campaigns (rule R4).
    boolean installing() {
        return installing;
    }

    void installing(boolean underWay) {
        installing = underWay;
    }

    /// Whether the state machine has stopped, so that another replica should lead (rule R9).
    boolean applyFailed() {
        return applyFailed;
    }

    void applyFailed(boolean failed) {
        applyFailed = failed;
    }

    /// Whether this node has too little disk space to lead (rule R8).
    boolean lacksRoom() {
        return lacksRoom;
    }

    void lacksRoom(boolean isShort) {
        lacksRoom = isShort;
    }

    /// Whether the group has removed this replica. It takes part again if a later configuration
    /// contains it before group 0 has ended the replica.
    boolean removed() {
        return removed;
    }

    /// Whether to ignore the message. A removed replica still serves leaders and candidates: a
    /// later change may have added it again, and its vote may be needed to commit the configuration
    /// that says so (thesis §4.2.2).
    boolean ignores(Member from, RaftMessage message) {
        boolean concernsRemoved =
                message instanceof RaftMessage.AppendRequest
                        || message instanceof RaftMessage.Heartbeat
                        || message instanceof RaftMessage.SnapshotOffer
                        || message instanceof RaftMessage.PreVoteRequest
                        || message instanceof RaftMessage.VoteRequest;
        return from.replica().equals(self()) || (removed && !concernsRemoved);
    }

    void remove(long configIndex, Effects out) {
        if (!removed) {
            removed = true;
            removedIndex = configIndex;
            out.emit(new RaftEffect.RemovedFromGroup(configIndex));
        }
    }

    /// From now on, another replica should lead if there is one.
    void retire() {
        retired = true;
    }

    void clock(RaftInput.Clock known) {
        clock = known;
    }

    /// This node's estimate of the current time, in microseconds since the epoch (rule R14).
    long logMicros(Moment now) {
        return now.wallMicros() + clock.correctionMicros();
    }

    /// Log time of the next entry. Stamps strictly increase, even if the clock does not. Until the
    /// clock was compared with others, log time does not follow it (rule R14).
    long nextStampMicros(Moment now) {
        long least = log.lastStampMicros() + 1;
        return clock.known() || least == 1 ? Math.max(least, logMicros(now)) : least;
    }

    /// Whether this node's clock was compared with others.
    boolean clockIsKnown() {
        return clock.known();
    }

    /// Whether a node's clock is wrong, so that the node should not lead.
    boolean clockIsOff(NodeId node) {
        return clock.off().contains(node);
    }

    /// Leaves elections to other replicas until a leader is known.
    void deferElection() {
        defersElection = true;
    }

    /// Whether to leave this election to other replicas: because this node's clock is wrong,
    /// followers refused entries with its stamps, or the disk is short of space.
    boolean leavesElectionToOthers() {
        return (defersElection || lacksRoom || clockIsOff(config.self().node()))
                && electionTimer.defer();
    }

    /// Whether another replica should lead.
    boolean shouldNotLead() {
        return applyFailed || retired;
    }

    /// Whether this replica may campaign. A replica that is being removed may campaign until the
    /// change is committed, because it may be the only one with the entry of the change (thesis
    /// §4.2.2).
    boolean mayCampaign() {
        return !applyFailed && mayCampaignWithoutState();
    }

    /// Like [#mayCampaign], but for a replica whose state machine has failed.
    boolean mayCampaignWithoutState() {
        boolean votes =
                configuration().isVoter(self()) || configurations.at(commitIndex).isVoter(self());
        boolean alone = configuration().everyone().size() == 1;
        return !installing && !removed && (!retired || alone) && votes;
    }

    // ---- roles ---------------------------------------------------------------------------------

    /// Enters a term, or ends the role in the current one, and becomes a follower.
    ///
    /// @param leader null if unknown
    void enterTerm(Moment now, long newTerm, @Nullable Member leader, Effects out) {
        switch (role) {
            case Leader deposed -> {
                deposed.reads().fail(out);
                if (deposed.snapshot() != null || deposed.takingSnapshot()) {
                    out.emit(new RaftEffect.ReleaseSnapshot());
                }
            }
            case Follower follower -> follower.failReads(out);
            case Role.PreCandidate _, Role.Candidate _ -> {}
        }
        if (newTerm != term) {
            term = newTerm;
            votedFor = null;
            hardStateChanged();
        }
        become(new Follower(leader, commitIndex));
        electionTimer.arm(now.nanos());
    }

    /// Accepts `from` as the leader of the current term, which has no other (§5.2).
    Follower follow(Moment now, Member from, Effects out) {
        if (role instanceof Leader) {
            throw new InvariantBroken(from + " leads term " + term + ", but so does this replica");
        }
        Member known = role instanceof Follower follower ? follower.leader() : null;
        if (known != null && !known.equals(from)) {
            throw new InvariantBroken(from + " leads term " + term + ", but so does " + known);
        }
        if (known == null) {
            enterTerm(now, term, from, out);
        }
        defersElection = false;
        electionTimer.heard(now.nanos(), known == null);
        return (Follower) role;
    }

    void become(Role next) {
        role = next;
        roleChanged = true;
    }

    /// Announces the role again at the next flush, although it has not changed.
    void announceRole() {
        roleChanged = true;
    }

    boolean takeRoleChanged() {
        boolean was = roleChanged;
        roleChanged = false;
        return was;
    }

    /// Votes for a replica; allowed once per term.
    void voteFor(ReplicaId candidate) {
        if (votedFor != null) {
            throw new InvariantBroken(
                    "second vote in term " + term + ": for " + candidate + " after " + votedFor);
        }
        votedFor = candidate;
        if (!candidate.equals(self())) {
            // the first heartbeat will request this promise: this saves a write then
            promisedNanos = Math.max(promisedNanos, config.timing().lease().toNanos());
        }
        hardStateChanged();
    }

    /// Enters a later term and votes for this replica itself.
    void campaignIn(long laterTerm) {
        term = laterTerm;
        votedFor = null;
        voteFor(self());
    }

    /// Confirms the leader's lease: this replica does not vote for others during that time. A
    /// longer lease than before is made durable before the answer is sent (rule R11).
    void promise(long nowNanos, long leaseNanos) {
        electionTimer.promise(nowNanos, leaseNanos);
        if (leaseNanos > promisedNanos) {
            promisedNanos = leaseNanos;
            hardStateChanged();
        }
    }

    private void hardStateChanged() {
        persistence.changed(new HardState(term, votedFor, promisedNanos));
    }

    /// Whether this replica must not vote for another one, because a leader may rely on it.
    boolean withholdsVote(long nowNanos) {
        return switch (role) {
            case Leader _ -> true;
            case Follower follower ->
                    (follower.leader() != null && electionTimer.hearsLeader(nowNanos))
                            || electionTimer.isBound(nowNanos);
            case Role.PreCandidate _, Role.Candidate _ -> electionTimer.isBound(nowNanos);
        };
    }

    // ---- the log -------------------------------------------------------------------------------

    /// Appends an entry. A configuration is in force from then on (thesis §4.1).
    ///
    /// @throws IllegalArgumentException if the payload of a configuration entry is invalid
    void append(Entry entry) {
        Configuration next =
                entry.kind() == Entry.Kind.CONFIGURATION
                        ? Configuration.decode(entry.payload())
                        : null;
        log.append(entry);
        if (next != null) {
            configurations.append(entry.index(), next);
            removed &= !next.contains(self()) || entry.index() <= removedIndex;
        }
    }

    /// Removes all entries from `index` on; the caller appends others there at once.
    void truncateFrom(long index) {
        log.truncateFrom(index);
        persistence.truncated(index);
        configurations.truncateFrom(index);
    }

    void commitTo(long index) {
        commitIndex = Math.max(commitIndex, index);
    }

    /// Index up to which entries may be applied: they must be committed and durable *here* (rule
    /// R2).
    long applyLimit() {
        return installing ? 0 : Math.min(commitIndex, persistence.durableIndex());
    }

    void compactableTo(long index) {
        compactableIndex = Math.max(compactableIndex, Math.min(index, commitIndex));
    }

    /// Compacts the log. Keeps the last applied entry, so that the log always has its last log
    /// time.
    void compact(Effects out) {
        long limit = Math.min(compactableIndex, applier.durablyApplied()) - 1;
        if (limit - log.compacted().index() >= config.limits().compactEntries()) {
            compactTo(limit, out);
        }
    }

    /// See [RaftInput.Trim].
    void trim(long unwantedIndex, Effects out) {
        compactableTo(unwantedIndex);
        compactTo(Math.min(compactableIndex, applier.durablyApplied()) - 1, out);
    }

    /// Compacts all entries that this replica does not need itself, also if they are few: they may
    /// be large. Followers that need them will fetch a snapshot.
    void compactHard(Effects out) {
        compactsUpTo = commitIndex;
        compactAll(out);
    }

    /// The state machine has made entries durable, which may have been missing for [#compactHard].
    void durablyApplied(long index, Effects out) {
        applier.durablyApplied(index);
        if (log.compacted().index() + 1 < compactsUpTo) {
            compactAll(out);
        }
    }

    private void compactAll(Effects out) {
        compactableTo(applier.durablyApplied());
        compactTo(applier.durablyApplied() - 1, out);
    }

    private void compactTo(long limit, Effects out) {
        if (!installing && limit > log.compacted().index()) {
            long limitTerm = log.termAt(limit);
            Configuration configuration = configurations.at(limit);
            log.compact(limit);
            configurations.compact(limit);
            out.emit(new RaftEffect.Compact(limit, limitTerm, configuration));
        }
    }

    /// Adjusts to an installed snapshot: the log now begins after it.
    void snapshotInstalled(SnapshotMeta meta, boolean keepsSuffix) {
        if (keepsSuffix) {
            log.compact(meta.index());
            configurations.compact(meta.index());
        } else {
            log.reset(meta.position(), meta.stampMicros());
            configurations.reset(meta.index(), meta.configuration());
            removed &= !meta.configuration().contains(self()) || meta.index() <= removedIndex;
        }
        persistence.snapshotInstalled(meta.index(), keepsSuffix);
        applier.restored(meta.index());
        commitTo(meta.index());
        compactableIndex = Math.max(compactableIndex, meta.index());
        installing = false;
    }

    /// Announces the configuration if it is new or newly committed.
    void announceConfiguration(Effects out) {
        long index = configurations.latestIndex();
        boolean committed = commitIndex >= index;
        if (index == announcedIndex && committed == announcedCommitted) {
            return;
        }
        boolean first = announcedIndex < 0;
        announcedIndex = index;
        announcedCommitted = committed;
        Configuration configuration = configurations.latest();
        out.emit(new RaftEffect.ConfigurationChanged(index, configuration, committed));
        if (!first
                && committed
                && !configuration.isJoint()
                && !configuration.contains(self())
                && configurations.everContained(self())) {
            remove(index, out);
        }
    }

    @Override
    public String toString() {
        return ("Raft[self=%s, role=%s, term=%d, votedFor=%s, log=%s..%s, durable=%d, commit=%d,"
                        + " applied=%d, %s]")
                .formatted(
                        config.self(),
                        role,
                        term,
                        votedFor,
                        log.compacted(),
                        log.last(),
                        persistence.durableIndex(),
                        commitIndex,
                        applier.appliedIndex(),
                        configuration());
    }
}
