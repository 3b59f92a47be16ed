package dev.quorate.internal.sim.invariant;

import dev.quorate.internal.core.NodeEffect;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.raft.HardState;
import dev.quorate.internal.raft.RaftEffect;
import dev.quorate.internal.raft.RaftMessage;
import dev.quorate.internal.raft.SnapshotMeta;
import dev.quorate.internal.sim.invariant.ReplicaFacts.PendingWrite;
import dev.quorate.internal.sim.world.SimTrace;
import dev.quorate.internal.sim.world.World;
import dev.quorate.types.LogPosition;
import dev.quorate.types.ReplicaId;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Checks everything that one replica does: Raft's properties (figure 3) and the safety rules on
/// durability.
///
/// The cost of a check depends on the change only, not on the length of the log.
public final class GroupChecks {
    private final World world;
    private final GroupFacts group;
    private final ReplicaFacts replica;
    private final CheckCounter counter;

    /// Counts checks.
    public interface CheckCounter {
        void checked();
    }

    public GroupChecks(World world, GroupFacts group, ReplicaFacts replica, CheckCounter counter) {
        this.world = world;
        this.group = group;
        this.replica = replica;
        this.counter = counter;
    }

    private String who() {
        return replica.node + " " + group.group + " " + replica.id;
    }

    // ---- the journal ---------------------------------------------------------------------------

    public void write(long ticket, RaftEffect.ForLog change) {
        switch (change) {
            case RaftEffect.Persist persist -> persist(ticket, persist);
            case RaftEffect.MarkInstalling mark -> marked(mark.meta());
            case RaftEffect.Installed installed -> installed(ticket, installed);
        }
    }

    private void persist(long ticket, RaftEffect.Persist persist) {
        requireAlive();
        HardState next = persist.hardState();
        if (next != null) {
            hardState(next);
        }
        for (Entry entry : persist.entries()) {
            long index = entry.index();
            require(
                    index > replica.handedToApply
                            || !replica.opened
                            || replica.written.holds(index, entry.term()),
                    () -> who() + " overwrites applied entry " + index);
            require(
                    replica.leadsTerm == 0
                            || replica.leadsTerm != replica.hardState.term()
                            || index > replica.written.lastIndex(),
                    () -> who() + " leads and overwrites its own entry " + index);
            write(entry);
        }
        replica.pending.add(new PendingWrite.Entries(ticket, persist));
    }

    private void hardState(HardState next) {
        HardState before = replica.hardState;
        require(next.term() >= before.term(), () -> who() + ": term goes back");
        require(
                next.term() > before.term()
                        || before.votedFor() == null
                        || before.votedFor().equals(next.votedFor()),
                () -> who() + " changes its vote in term " + next.term());
        require(
                next.promisedNanos() >= before.promisedNanos(),
                () -> who() + ": the promise to leaders goes back (rule R11)");
        replica.hardState = next;
    }

    private void write(Entry entry) {
        long previousTerm = replica.written.termAt(entry.index() - 1);
        require(
                group.matches(entry, previousTerm),
                () -> who() + " breaks log matching at " + entry.position());
        require(
                entry.index() <= replica.written.lastIndex() + 1,
                () -> who() + " leaves a gap before entry " + entry.index());
        replica.written.truncate(entry.index() - 1);
        if (previousTerm < entry.term()) {
            requireCommittedBefore(replica.written, entry.term());
        }
        replica.written.add(entry.term(), SimTrace.hashOf(entry));
    }

    /// Leader completeness (§5.4.3): a log contains all entries committed in earlier terms before
    /// its first entry of a term. Checked when the log enters the term and not at the election:
    /// entries of a new leader may still be queued for the journal.
    private void requireCommittedBefore(LogModel log, long term) {
        long missing = group.firstMissing(log, term);
        require(
                missing == 0,
                () ->
                        "%s enters term %d without committed entry %d"
                                .formatted(who(), term, missing));
    }

    /// Rule R4: a snapshot that is about to be installed is a prefix of the committed log, and
    /// newer than the replica's state.
    void marked(SnapshotMeta meta) {
        requireTermBefore(meta);
        requireAlive();
        requireCommitted("installs a snapshot of", meta.position());
        require(
                !replica.opened
                        || meta.index() > replica.handedToApply
                        || (replica.stopped && meta.index() == replica.handedToApply),
                () -> who() + " installs " + meta.position() + ", but has applied more");
        require(
                group.configurationAt(meta.index()).equals(meta.configuration()),
                () ->
                        "%s installs %s with %s instead of %s"
                                .formatted(
                                        who(),
                                        meta.position(),
                                        meta.configuration(),
                                        group.configurationAt(meta.index())));
    }

    /// The journal must know a term before it stores a position of that term.
    private void requireTermBefore(SnapshotMeta meta) {
        require(
                replica.hardState.term() >= meta.position().term(),
                () ->
                        "%s writes %s before the term that it belongs to"
                                .formatted(who(), meta.position()));
    }

    private void installed(long ticket, RaftEffect.Installed installed) {
        requireTermBefore(installed.meta());
        requireAlive();
        SnapshotMeta meta = installed.meta();
        boolean keeps = installed.keepsSuffix();
        require(
                keeps == replica.written.holds(meta.index(), meta.position().term()),
                () -> who() + " keeps a suffix that does not follow: " + keeps);
        if (!keeps) {
            replica.written.copyFrom(group.committed);
            replica.written.truncate(meta.index());
        }
        replica.compacted = Math.max(replica.compacted, meta.index());
        replica.machineDurable = Math.max(replica.machineDurable, meta.index());
        replica.handedToApply = meta.index();
        replica.applied = meta.index();
        replica.restoring = false;
        replica.stopped = false;
        replica.pending.add(new PendingWrite.Boundary(ticket, meta.index(), keeps));
    }

    void persisted(long ticket) {
        while (!replica.pending.isEmpty() && replica.pending.peek().ticket() <= ticket) {
            switch (replica.pending.remove()) {
                case PendingWrite.Entries(_, var persist) -> {
                    replica.durable.replace(persist.entries());
                    if (persist.hardState() != null) {
                        replica.durableHardState = persist.hardState();
                        vote(persist.hardState().term(), persist.hardState().votedFor());
                    }
                }
                case PendingWrite.Boundary(long _, long index, boolean keeps) -> {
                    if (!keeps) {
                        replica.durable.copyFrom(group.committed);
                        replica.durable.truncate(index);
                    }
                }
            }
        }
    }

    /// The log keeps the entries that the state machine needs after a crash.
    public void compact(NodeEffect.Compact compact) {
        requireCommitted("compacts to", new LogPosition(compact.term(), compact.index()));
        require(
                compact.index() <= replica.machineDurable,
                () ->
                        "%s compacts to %d, but its state machine keeps only %d"
                                .formatted(who(), compact.index(), replica.machineDurable));
        require(
                group.configurationAt(compact.index()).equals(compact.configuration()),
                () -> who() + " compacts with the configuration of another index");
        replica.compacted = Math.max(replica.compacted, compact.index());
    }

    // ---- elections -----------------------------------------------------------------------------

    /// One vote per term, across restarts (§5.2).
    private void vote(long term, @Nullable ReplicaId candidate) {
        if (candidate != null) {
            ReplicaId before = replica.votes.putIfAbsent(term, candidate);
            require(
                    before == null || before.equals(candidate),
                    () ->
                            "%s votes for %s and %s in term %d"
                                    .formatted(who(), before, candidate, term));
        }
    }

    /// Election safety (§5.2).
    public void leads(long term) {
        if (replica.leadsTerm == term) {
            return;
        }
        ReplicaId other = group.leaders.putIfAbsent(term, replica.id);
        require(
                other == null || other.equals(replica.id),
                () -> "%s and %s both lead in term %d".formatted(other, who(), term));
        require(
                replica.durableHardState.term() >= term,
                () -> "%s leads in term %d before the term is durable".formatted(who(), term));
        replica.leadsTerm = term;
    }

    // ---- messages ------------------------------------------------------------------------------

    public void sent(ReplicaId to, RaftMessage message) {
        requireAlive();
        switch (message) {
            case RaftMessage.VoteReply(long term, boolean granted) -> {
                HardState durable = replica.durableHardState;
                require(
                        !granted || (durable.term() == term && to.equals(durable.votedFor())),
                        () ->
                                "%s grants %s a vote in term %d, but only %s is durable"
                                        .formatted(who(), to, term, durable));
                vote(term, granted ? to : null);
            }
            case RaftMessage.AppendRequest append -> {
                leads(append.term());
                long previousTerm = append.previous().term();
                for (Entry entry : append.entries()) {
                    require(
                            group.matches(entry, previousTerm),
                            () -> who() + " sends a wrong entry " + entry.position());
                    previousTerm = entry.term();
                }
                committed(append.commitIndex(), append.term());
            }
            case RaftMessage.Heartbeat beat -> {
                leads(beat.term());
                committed(beat.commitIndex(), beat.term());
            }
            case RaftMessage.SnapshotOffer offer -> {
                leads(offer.term());
                requireCommitted("offers a snapshot of", offer.meta().position());
            }
            case RaftMessage.AppendAccepted(long term, long matchIndex, long _) ->
                    accepted(term, matchIndex);
            case RaftMessage.HeartbeatReply(long term, long round) ->
                    require(
                            round == 0
                                    || (replica.durableHardState.term() >= term
                                            && replica.durableHardState.promisedNanos()
                                                    >= replica.hardState.promisedNanos()),
                            () ->
                                    who()
                                            + " confirms a lease before its promise is durable"
                                            + " (rule R11)");
            case RaftMessage.Removed(long _, long configIndex) ->
                    require(
                            group.committed.lastIndex() >= configIndex
                                    && !group.configurationAt(configIndex).contains(to),
                            () -> who() + " reports " + to + " as removed, which it is not");
            case RaftMessage.PreVoteRequest _,
                    RaftMessage.PreVoteReply _,
                    RaftMessage.VoteRequest _,
                    RaftMessage.TimeoutNow _,
                    RaftMessage.ReadIndexRequest _,
                    RaftMessage.ReadIndexReply _,
                    RaftMessage.FollowerStatus _,
                    RaftMessage.Sleep _,
                    RaftMessage.SleepAgreed _,
                    RaftMessage.AppliedRequest _,
                    RaftMessage.AppliedReply _,
                    RaftMessage.AppendRejected _ -> {}
            case RaftMessage.DataLost(long _, long matchIndex) ->
                    require(
                            hasSilentLoss(to),
                            () ->
                                    "%s reports that %s lost entry %d, which it did not"
                                            .formatted(who(), to, matchIndex));
        }
    }

    private boolean hasSilentLoss(ReplicaId other) {
        ReplicaFacts facts = group.replicas.get(other);
        return facts != null && facts.hasSilentLoss;
    }

    /// Rule R1: an acknowledged entry is durable, and equal to the one that the leader of that term
    /// wrote.
    private void accepted(long term, long matchIndex) {
        long durableTerm = replica.durable.termAt(matchIndex);
        require(
                matchIndex <= replica.durable.lastIndex()
                        && replica.written.termAt(matchIndex) == durableTerm,
                () ->
                        "%s acknowledges %d, but only %d is durable"
                                .formatted(who(), matchIndex, replica.durable.lastIndex()));
        require(
                replica.durableHardState.term() >= term,
                () ->
                        "%s acknowledges in term %d before the term is durable"
                                .formatted(who(), term));
        ReplicaId leader = group.leaders.get(term);
        if (leader != null && matchIndex > 0) {
            ReplicaFacts lead = group.replicas.get(leader);
            require(
                    lead == null
                            || lead.leadsTerm != term
                            || lead.hardState.term() != term
                            || lead.written.lastIndex() < matchIndex
                            || lead.written.holds(matchIndex, durableTerm),
                    () ->
                            "%s acknowledges %d/%d, which its leader %s does not have"
                                    .formatted(who(), durableTerm, matchIndex, leader));
        }
    }

    // ---- commitment ----------------------------------------------------------------------------

    /// A leader reports its log as committed up to `index`.
    private void committed(long index, long term) {
        long until = Math.min(index, replica.written.lastIndex());
        for (long at = group.committed.lastIndex() + 1; at <= until; at++) {
            commit(at, term);
        }
        requireQuorum(until);
    }

    private void commit(long index, long byTerm) {
        long term = replica.written.termAt(index);
        long hash = replica.written.hashAt(index);
        if (index == group.committed.lastIndex() + 1) {
            group.commit(term, hash, byTerm);
        }
        require(
                group.committed.holds(index, term) && group.committed.hashAt(index) == hash,
                () ->
                        "%s treats %d/%d as committed, others %d/%d"
                                .formatted(
                                        who(), term, index, group.committed.termAt(index), index));
    }

    /// A committed entry is durable on a quorum of the configuration in force at the decision: the
    /// replica's current one, the one before this turn changed it, or the leader's.
    private void requireQuorum(long index) {
        if (index <= group.quorumHolds) {
            return;
        }
        long term = group.committed.termAt(index);
        require(
                group.isHeld(replica.configuration, index, term)
                        || group.isHeld(replica.configurationBefore, index, term)
                        || isHeldForLeader(index, term),
                () ->
                        "%s treats entry %d as committed, which no quorum of %s holds durably"
                                .formatted(who(), index, replica.configuration));
        group.quorumHolds = index;
    }

    /// The leader decides by its own configuration. A follower that receives the commit index and a
    /// new configuration together applies entries before it reports the new configuration.
    private boolean isHeldForLeader(long index, long term) {
        return group.replicas.values().stream()
                .filter(leader -> leader.leadsTerm == replica.hardState.term())
                .anyMatch(leader -> group.isHeld(leader.configuration, index, term));
    }

    /// The configuration in force here has changed or is committed.
    public void configured(NodeEffect.ConfigurationChanged changed) {
        replica.configurationBefore = replica.configuration;
        replica.configuration = changed.configuration();
        if (changed.committed()) {
            committed(changed.index(), replica.hardState.term());
        }
    }

    /// State machine safety (§5.4.3) and rule R2.
    public void apply(NodeEffect.Apply apply) {
        requireAlive();
        require(replica.opened, () -> who() + " applies before it is open");
        require(!replica.restoring, () -> who() + " applies while it is restored");
        require(!apply.entries().isEmpty(), () -> who() + " applies nothing");
        for (Entry entry : apply.entries()) {
            long index = entry.index();
            require(
                    index == replica.handedToApply + 1 || isRepeated(index),
                    () ->
                            "%s applies entry %d after %d"
                                    .formatted(who(), index, replica.handedToApply));
            require(
                    replica.durable.holds(index, entry.term())
                            && replica.durable.hashAt(index) == SimTrace.hashOf(entry),
                    () ->
                            "%s applies %s, which is not durable here (rule R2)"
                                    .formatted(who(), entry.position()));
            commit(index, replica.hardState.term());
            replica.handedToApply = index;
        }
        requireQuorum(replica.handedToApply);
    }

    /// The entry that the state machine had applied last when it was opened is delivered again,
    /// with its term.
    private boolean isRepeated(long index) {
        return index == replica.openedAt && index == replica.handedToApply;
    }

    /// The node has applied group 0 up to this position and stores the state.
    public void keeps(LogPosition at) {
        require(
                replica.durable.holds(at.index(), at.term()),
                () -> "%s keeps %s, which is not durable here (rule R2)".formatted(who(), at));
        offers(at);
    }

    /// The node has applied group 0 up to this position and offers the state to others.
    public void offers(LogPosition at) {
        requireAlive();
        committed(at.index(), replica.hardState.term());
        requireQuorum(at.index());
    }

    private void requireCommitted(String does, LogPosition position) {
        require(
                group.committed.holds(position.index(), position.term()),
                () -> "%s %s %s, which is not committed".formatted(who(), does, position));
    }

    private void requireAlive() {
        require(!replica.gone, () -> who() + " acts, but no longer exists (rule R6)");
        require(
                !replica.hasDetectedLoss,
                () -> who() + " acts after it detected a data loss (rule R7)");
    }

    private void require(boolean holds, Supplier<String> otherwise) {
        counter.checked();
        if (!holds) {
            throw world.unsafe(otherwise.get());
        }
    }
}
