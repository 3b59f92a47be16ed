package dev.quorate.internal.core;

import dev.quorate.api.Outcome;
import dev.quorate.check.CheckRecord;
import dev.quorate.internal.check.CheckEntry;
import dev.quorate.internal.check.CheckMessage;
import dev.quorate.internal.check.CheckTable;
import dev.quorate.internal.core.Request.Kind;
import dev.quorate.internal.effect.EffectEvaluator;
import dev.quorate.internal.raft.Configuration;
import dev.quorate.internal.raft.Effects;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.raft.Raft;
import dev.quorate.internal.raft.RaftEffect;
import dev.quorate.internal.raft.RaftInput;
import dev.quorate.internal.raft.RaftMessage;
import dev.quorate.internal.raft.SnapshotMeta;
import dev.quorate.internal.session.GroupEntry;
import dev.quorate.internal.session.KeptResults;
import dev.quorate.internal.shard.Tick;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.metadata.MetadataView;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import dev.quorate.types.SlotSet;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One replica on this node and the requests that wait for it. [Raft] decides what is in the log;
/// this class executes its effects and completes the requests.
final class GroupReplica {
    /// The time after which a leader looks again whether it may propose a tick.
    private static final long TICK_RETRY_MICROS = 500_000;

    private final int slot;
    private final ReplicaRecord record;
    private final Raft raft;
    private final Turn turn;
    private final Requests requests;
    private final GroupHost host;
    private final Applier applier;

    private final GroupWrites writes = new GroupWrites();
    private final GroupReads reads;
    private final ReadQuestions questions = new ReadQuestions();
    private final CatalogWait catalogWait = new CatalogWait();
    private final GroupChanges changes = new GroupChanges();
    private final LaneWork lane;
    private final Effects effects = this::execute;

    private @Nullable GroupLocks locks;
    private @Nullable GroupEvaluations evaluations;
    private @Nullable Request proposing;
    private int share = 1;
    private long tickAtMicros = Long.MAX_VALUE;
    private boolean tickProposed;
    private Tick lastTick = Tick.TIME;
    private boolean led;
    private boolean wasOpened;

    private @Nullable String halted;
    private @Nullable String applyStopped;
    private String fetchFailure = "";
    private boolean hasCaughtUp;
    private boolean wasApplyStalled;
    // the entry before which the state machine is suspended
    private CheckEntry.@Nullable Replace suspendedAt;
    private boolean gone;
    private boolean queued;

    GroupReplica(
            int slot,
            ReplicaRecord record,
            Raft raft,
            Turn turn,
            Requests requests,
            GroupHost host,
            Applier applier) {
        this.slot = slot;
        this.record = record;
        this.raft = raft;
        this.turn = turn;
        lane = new LaneWork(turn);
        this.requests = requests;
        this.host = host;
        this.applier = applier;
        this.reads = new GroupReads(read -> applier.query(this, read), raft, turn);
        raft.applyOnly(entry -> GroupEntry.catalogIndexIn(entry) <= turn.catalogIndex());
    }

    int slot() {
        return slot;
    }

    /// Marks the group as queued for the flush at the end of the turn.
    ///
    /// @return false if it was queued already
    boolean queue() {
        boolean added = !queued;
        queued = true;
        return added;
    }

    void unqueue() {
        queued = false;
    }

    GroupId id() {
        return record.group();
    }

    ReplicaRecord record() {
        return record;
    }

    Raft raft() {
        return raft;
    }

    GroupReads reads() {
        return reads;
    }

    /// See [dev.quorate.metadata.RoutingTable#shareOf].
    int share() {
        return share;
    }

    void share(int groups) {
        if (groups != share) {
            share = groups;
            step(new RaftInput.Share(groups));
            turn.emit(new NodeEffect.Share(id(), groups));
        }
    }

    /// Null until the state machine is open, and if it supports no transactions.
    @Nullable GroupLocks locks() {
        return locks;
    }

    void locks(GroupLocks reported) {
        locks = reported;
    }

    /// The state machine has an evaluator, which is in this mode.
    void evaluatorMode(EffectEvaluator.Mode mode, Supplier<MetadataView> view) {
        if (evaluations == null) {
            evaluations = new GroupEvaluations(this, turn, requests, view, mode);
        }
        evaluations.mode(mode);
    }

    /// Appends the effects that the lane has computed.
    void evaluated(NodeInput.Evaluated done) {
        if (evaluations != null && works()) {
            evaluations.evaluated(done);
        }
    }

    /// Whether it is known if the state machine has an evaluator. Until then a message could enter
    /// the log in the place of its effect (rule E1).
    boolean wasOpened() {
        return wasOpened;
    }

    private void firstOpened() {
        if (!wasOpened && raft.isLeader()) {
            requests.leaderKnown(id());
        }
        wasOpened = true;
    }

    /// Whether the state machine has an evaluator, and has not applied a marker.
    boolean awaitsMarker() {
        return evaluations != null && !evaluations.isMarked();
    }

    /// The slots whose writes have passed the gate, and are not appended yet (rule E7).
    SlotSet reservedSlots() {
        return evaluations == null ? SlotSet.NONE : evaluations.reservedSlots();
    }

    /// Why the whole replica has halted, or null.
    @Nullable String halted() {
        return halted;
    }

    /// Why the state machine has stopped, or null.
    @Nullable String applyStopped() {
        return applyStopped;
    }

    /// Whether the replica has left this node.
    boolean gone() {
        return gone;
    }

    /// Whether the replica is on this node and takes part in its group.
    boolean works() {
        return halted == null && !gone;
    }

    @Nullable NodeId leader() {
        Member leader = raft.leader();
        return leader == null ? null : leader.node();
    }

    /// See [ReplicaProgress#isCurrent].
    boolean isCurrent() {
        return raft.leader() != null
                && applyStopped == null
                && !raft.isBehind()
                && !raft.isStalled();
    }

    /// See [ReplicaProgress#hasCaughtUp].
    boolean hasCaughtUp() {
        return hasCaughtUp;
    }

    ReplicaProgress progress(boolean diskHangs) {
        return new ReplicaProgress(
                isCurrent(),
                hasCaughtUp,
                diskHangs,
                fetchFailure,
                evaluations != null && evaluations.replaysHandlers());
    }

    void fetchFailed(String cause) {
        fetchFailure = cause;
    }

    long nextDeadlineNanos() {
        if (!works()) {
            return turn.now().nanos() + NodeCore.FOREVER_NANOS;
        }
        long raftDeadline = raft.nextDeadlineNanos();
        if (tickAtMicros == Long.MAX_VALUE || tickProposed || !raft.isLeader()) {
            return raftDeadline;
        }
        long waitMicros = Math.max(0, tickAtMicros - turn.now().wallMicros());
        long tickNanos = turn.now().nanos() + Math.min(waitMicros, 1_000_000_000L) * 1_000;
        return tickNanos - raftDeadline < 0 ? tickNanos : raftDeadline;
    }

    // ---- inputs --------------------------------------------------------------------------------

    /// Handles a message. Drops it if it is addressed to another replica, or if its sending replica
    /// is known to be on another node (R6).
    void received(NodeId from, PeerMessage.Raft envelope) {
        Member known = raft.member(envelope.from());
        if (!envelope.to().equals(record.self()) || (known != null && !known.node().equals(from))) {
            turn.trace(
                    new Trace.MessageRefused(
                            from, id(), "sent by " + envelope.from() + " to " + envelope.to()));
            return;
        }
        step(new RaftInput.Received(new Member(from, envelope.from()), envelope.message()));
    }

    /// Appends a write, after its handler has run if it is a message.
    void propose(Request request) {
        if (evaluations == null || !evaluations.takes(request)) {
            append(request, applier.proposal(request));
        }
    }

    /// Appends an entry.
    ///
    /// @param request gets the entry's result; null for none
    /// @return whether Raft has accepted it
    boolean append(@Nullable Request request, RaftInput.Propose proposal) {
        long before = raft.lastPosition().index();
        proposing = request;
        step(proposal);
        proposing = null;
        return raft.lastPosition().index() > before;
    }

    /// Starts a membership change.
    void change(Request request, List<Member> voters, List<Member> learners) {
        request.proposed(LogPosition.ZERO);
        changes.change(new GroupChanges.Wanted(request, voters, learners));
        step(new RaftInput.ChangeMembers(request.id(), voters, learners));
    }

    /// Starts a leadership transfer.
    ///
    /// @param target null for the most up-to-date voter
    void transfer(Request request, @Nullable Member target) {
        request.proposed(LogPosition.ZERO);
        changes.transfer(request, target == null ? null : target.node());
        step(new RaftInput.Transfer(target == null ? null : target.replica()));
    }

    /// This leader holds a write back for the appliers of its node.
    void awaitCatalog(long index) {
        if (catalogWait.handsOver(index, turn.catalogIndex(), turn.now().nanos())) {
            step(new RaftInput.Transfer(/* target= */ null));
        }
    }

    void read(Request request) {
        request.reading();
        questions.add(request);
    }

    void wakeup() {
        if (raft.isLeader() && !tickProposed && turn.now().wallMicros() >= tickAtMicros) {
            tickProposed = true;
            if (!applier.mayTick()) {
                postponeTick(turn.now().wallMicros() + TICK_RETRY_MICROS);
            } else if (evaluations == null) {
                proposeTick();
            } else {
                evaluations.takeTick();
            }
        }
        step(new RaftInput.Wakeup());
    }

    void proposeTick() {
        lastTick = applier.nextTick(lastTick);
        step(new RaftInput.ProposeTick(lastTick.payload()));
    }

    /// A tick that was due has led to no entry; the next one is due at this log time.
    void postponeTick(long atMicros) {
        tickAtMicros = atMicros;
        tickProposed = false;
    }

    void step(RaftInput input) {
        if (input instanceof RaftInput.Opened(long durableApplied)) {
            lane.opened();
            firstOpened();
            // it was reopened during a call, whose results are lost
            markUnknown(durableApplied, "its state machine was reopened and may include the write");
        }
        if (!works()) {
            return;
        }
        try {
            raft.step(turn.now(), input, turn.credits(), effects);
        } catch (RuntimeException failure) {
            halt(failure);
        }
    }

    /// Checks the restored log before the replica takes any input.
    void check() {
        try {
            raft.check();
        } catch (RuntimeException failure) {
            halt(failure);
        }
    }

    /// Emits the effects of the replica's steps.
    ///
    /// @return whether the replica waits for a credit
    boolean flush() {
        if (!works()) {
            return false;
        }
        try {
            reads.release(); // an installed snapshot advances the state without an Applied
            checkProgress();
            questions.ask(requests::nextId, this::step);
            if (reads.asksForCommit()) {
                step(new RaftInput.Read(GroupReads.NO_READ, false));
            }
            if (evaluations != null) {
                evaluations.flush();
            }
            boolean isUnused =
                    !id().equals(GroupId.METADATA)
                            && !reads.isInUse()
                            && firstAwaited() == Long.MAX_VALUE;
            return raft.flush(turn.now(), turn.credits(), effects, isUnused);
        } catch (RuntimeException failure) {
            halt(failure);
            return false;
        }
    }

    private void checkProgress() {
        if (isCurrent()) {
            hasCaughtUp = true;
            fetchFailure = "";
        } else if (!raft.isLeader() && raft.leader() != null) {
            reads.takeMovable().forEach(requests::retry);
        }
        if (raft.isApplyStalled() && !wasApplyStalled) {
            Entry waiting = raft.heldBack();
            turn.trace(
                    new Trace.ApplyStalled(
                            id(), waiting == null ? 0 : GroupEntry.catalogIndexIn(waiting)));
        }
        wasApplyStalled = raft.isApplyStalled();
    }

    /// The first entry whose result a request, or the overlay of effects, needs.
    long firstAwaited() {
        return Math.min(
                writes.firstIndex(),
                evaluations == null ? Long.MAX_VALUE : evaluations.firstIndex());
    }

    /// Handles the result of applied entries up to `index`.
    void applied(long index, Results results, long nextTickMicros, KeptResults kept) {
        tickAtMicros = nextTickMicros;
        tickProposed = false;
        if (!gone) {
            turn.admission().results().update(id(), kept);
        }
        for (List<Entry> batch = lane.done(index); batch != null; batch = lane.done(index)) {
            if (works()) {
                settle(batch, index, results);
            }
        }
        if (works()) {
            step(new RaftInput.Applied(index));
            reads.release();
        }
        if (locks != null) {
            locks.applied(index);
        }
    }

    private void settle(List<Entry> batch, long index, Results results) {
        for (Entry entry : batch) {
            if (entry.index() <= index) {
                reads.applied(entry.term(), entry.stampMicros());
                Outcome outcome = results.of(entry);
                if (evaluations != null) {
                    evaluations.applied(entry, outcome);
                }
                writes.applied(
                        entry.position(),
                        new WriteCompletion(
                                requests,
                                outcome,
                                results.locked(),
                                results.isStale(),
                                entry.stampMicros()));
            }
        }
    }

    /// Handles a stopped state machine: entries handed to it get no answer.
    void applyFailed(String cause) {
        stopped(cause);
        step(new RaftInput.ApplyStopped());
    }

    /// Reopens the state machine after it has lost volatile state; that is applied again.
    void wentBack() {
        if (gone) {
            lane.stopped();
            return;
        }
        suspendedAt = null;
        lane.reopen();
        resetEvaluations();
        reads.applied(0, 0);
        step(new RaftInput.Closed());
        turn.emit(new NodeEffect.Open(id()));
    }

    /// Stops the state machine before an entry that it must not apply; Raft then asks for a
    /// snapshot.
    void suspend(CheckEntry.Replace entry) {
        suspendedAt = entry;
        turn.emit(
                new NodeEffect.Suspend(
                        id(), "a repair replaces its state with that of " + entry.source().node()));
    }

    /// Whether the state machine waits for the snapshot of a repair.
    boolean awaitsRepair() {
        return suspendedAt != null;
    }

    /// Reopens a suspended state machine if a later repair has this replica as its source.
    ///
    /// @return whether it did
    boolean resumeIfSpared(CheckTable checks) {
        if (suspendedAt == null
                || applyStopped == null
                || !raft.servesReads()
                || !suspendedAt.spares(record.self(), checks.repair(id()))) {
            return false;
        }
        applyStopped = null;
        wentBack();
        step(new RaftInput.ApplyResumed());
        turn.trace(new Trace.ApplyResumed(id()));
        return true;
    }

    /// Starts to copy the state to a file before it is overwritten or deleted, if the group's
    /// replicas are known to differ: it may be the only correct one. At most one copy per complete
    /// comparison.
    void copyIfDisputed(CheckTable checks) {
        CheckRecord known = checks.record(id());
        if (!known.mismatches().isEmpty()) {
            turn.emit(
                    new NodeEffect.Inspect(
                            id(), null, new CheckMessage.AskCopy(known.clearedMicros())));
        }
    }

    /// Handles a failed restore: the content of the state machine is undefined now.
    void restoreFailed(String cause) {
        lane.restored();
        stopped(cause);
        step(new RaftInput.SnapshotNotRestored());
    }

    private void stopped(String cause) {
        lane.stopped();
        applyStopped = cause;
        resetEvaluations();
        turn.trace(new Trace.ApplyStopped(id(), cause));
        markUnknown(Long.MAX_VALUE, whyStopped());
    }

    private void resetEvaluations() {
        if (evaluations != null) {
            evaluations.reset();
        }
    }

    /// Why this replica does not serve requests, though it takes part in its group.
    String whyStopped() {
        return applyStopped == null
                ? id() + " is receiving its state from another node"
                : "the state machine of " + id() + " has stopped on this node: " + applyStopped;
    }

    /// Handles a restored snapshot.
    void restored(SnapshotMeta meta) {
        lane.restored();
        firstOpened();
        applyStopped = null;
        suspendedAt = null;
        if (!works()) {
            return;
        }
        tickAtMicros = Long.MAX_VALUE;
        tickProposed = false;
        reads.applied(meta.position().term(), meta.stampMicros());
        step(new RaftInput.SnapshotRestored(meta.index()));
        markUnknown(meta.index(), "a snapshot was installed here that may include the write");
        turn.trace(new Trace.SnapshotInstalled(id(), meta.position(), meta.sizeBytes()));
    }

    /// Answers writes up to `index` as unknown: their results are missing.
    private void markUnknown(long index, String why) {
        for (Request request : writes.skipped(index)) {
            requests.answer(request, new Outcome.Unknown(why));
        }
    }

    /// Handles the state machine's answer to a read.
    void answered(Request request, Outcome answer) {
        if (request.leaseTerm() > 0 && !raft.holdsLease(turn.now(), request.leaseTerm())) {
            request.leaseEnded(); // another node may have led during the read (R11)
            requests.retry(request);
            return;
        }
        requests.answer(request, answer);
    }

    /// Whether no lane work is outstanding, so that no further completion follows.
    boolean isSettled() {
        return lane.isSettled();
    }

    /// Ends the replica on this node.
    void leave() {
        gone = true;
        turn.admission().results().update(id(), KeptResults.NONE);
        host.ended(this);
        requests.failAll(this, "this node no longer holds a replica of " + id());
    }

    /// Drops a request that was answered or abandoned.
    void forget(Request request) {
        reads.forget(request);
        switch (request.stage()) {
            case PROPOSED -> {
                writes.forget(request);
                changes.forget(request);
            }

            case EVALUATING -> Objects.requireNonNull(evaluations).forget(request);
            case GATED -> Objects.requireNonNull(locks).forget(request);
            case BATCHED, PARKED, FORWARDED, READING, SETTLED -> {}
        }
    }

    // ---- effects -------------------------------------------------------------------------------

    private void execute(RaftEffect effect) {
        switch (effect) {
            case RaftEffect.Send(Member to, RaftMessage message) -> send(to, message);
            case RaftEffect.ForLog change -> host.write(this, change);
            case RaftEffect.Apply(List<Entry> entries) -> {
                lane.apply(entries);
                applier.apply(this, entries);
            }
            case RaftEffect.ReadLog(var peer, long from, int bytesMax) ->
                    turn.emit(new NodeEffect.ReadLog(id(), peer, from, bytesMax));
            case RaftEffect.Compact(long index, long term, Configuration configuration) ->
                    turn.emit(new NodeEffect.Compact(id(), index, term, configuration));
            case RaftEffect.Proposed(_, long term, long index) -> proposed(term, index);
            case RaftEffect.ReadReady(long requestId, long index, boolean lease) ->
                    readReady(requestId, index, lease);
            case RaftEffect.Rejected(long requestId, RaftEffect.Reason reason, Member _) ->
                    rejected(requestId, reason);
            case RaftEffect.RoleChanged changed -> roleChanged(changed);
            case RaftEffect.ConfigurationChanged changed -> configurationChanged(changed);
            case RaftEffect.TransferEnded(var target) -> transferEnded(target.toString());
            case RaftEffect.RemovedFromGroup(long _) -> host.removed(this);
            case RaftEffect.DataLost(String cause) -> lose(cause);
            case RaftEffect.StateLost(String cause) -> stopped(cause);
            case RaftEffect.TakeSnapshot() -> applier.takeSnapshot(this);
            case RaftEffect.ReleaseSnapshot() -> turn.emit(new NodeEffect.ReleaseSnapshot(id()));
            case RaftEffect.FetchSnapshot(Member from, SnapshotMeta meta) ->
                    turn.emit(new NodeEffect.FetchSnapshot(id(), from.node(), meta));
            case RaftEffect.DropFetched() -> turn.emit(new NodeEffect.DropFetched(id()));
            case RaftEffect.RestoreSnapshot(SnapshotMeta meta) -> {
                fetchFailure = "";
                lane.restore();
                applier.restore(this, meta);
            }
        }
    }

    private void send(Member to, RaftMessage message) {
        turn.emit(
                new NodeEffect.Send(
                        to.node(),
                        new PeerMessage.Raft(id(), record.self(), to.replica(), message)));
    }

    private void proposed(long term, long index) {
        Request request = proposing;
        if (request != null) {
            writes.proposed(request, new LogPosition(term, index));
        }
    }

    private void readReady(long id, long index, boolean lease) {
        List<Request> asked = questions.answered(id);
        if (asked == null) {
            reads.commitKnown();
            return;
        }
        for (Request read : asked) {
            if (!read.hasEnded()) {
                reads.ready(read, index, lease);
            }
        }
    }

    private void rejected(long id, RaftEffect.Reason reason) {
        List<Request> asked = questions.answered(id);
        if (asked == null) {
            requests.rejected(id, reason);
        } else {
            asked.forEach(read -> requests.rejected(read.id(), reason));
        }
    }

    private void roleChanged(RaftEffect.RoleChanged changed) {
        boolean leads = changed.role() == RaftEffect.RoleName.LEADER;
        if (leads) {
            turn.trace(new Trace.LeaderElected(id(), changed.term()));
            host.elected();
        } else if (led) {
            turn.trace(new Trace.SteppedDown(id(), changed.term()));
        }
        led = leads;
        writes.term(changed.term(), leads);
        Member leader = changed.leader();
        NodeId node = leader == null ? null : leader.node();
        turn.emit(new NodeEffect.LeaderChanged(id(), changed.term(), node));
        if (leader != null) {
            requests.leaderKnown(id());
            if (!leader.replica().equals(record.self())) {
                List<Request> transfers = changes.completedBy(leader.node());
                if (!transfers.isEmpty()) {
                    host.transferred(id(), leader.node(), changed.term());
                }
                transfers.forEach(this::complete);
            }
        }
    }

    private void configurationChanged(RaftEffect.ConfigurationChanged changed) {
        turn.emit(
                new NodeEffect.ConfigurationChanged(
                        id(), changed.index(), changed.configuration(), changed.committed()));
        if (changed.committed()) {
            changes.completedBy(changed.configuration()).forEach(this::complete);
        }
    }

    private void complete(Request request) {
        requests.answer(
                request,
                new Outcome.Applied(
                        id(),
                        new LogPosition(raft.term(), raft.commitIndex()),
                        reads.appliedMicros(),
                        Outcome.Served.WRITTEN,
                        Bytes.EMPTY));
    }

    private void transferEnded(String target) {
        for (Request request : changes.abandoned()) {
            requests.answer(request, GroupChanges.notElected(target));
        }
    }

    /// Halts the replica after a broken invariant or a bug; its group continues on other nodes.
    private void halt(RuntimeException failure) {
        if (turn.hasShellFailed()) {
            throw failure;
        }
        String dump = HaltReport.dump(failure, raft);
        turn.trace(new Trace.InvariantBroken(id(), dump));
        halt(dump);
    }

    /// Halts the replica after data loss, before its quarantine is durable (R7).
    void lose(String cause) {
        if (halted == null) {
            halt(cause);
            turn.emit(new NodeEffect.Quarantine(new LostReplica(id(), record.self(), cause)));
        }
    }

    private void halt(String cause) {
        halted = cause;
        raft.halt();
        host.ended(this);
        requests.failAll(this, id() + " has halted on this node; see its status for the cause");
    }

    /// Whether this replica can serve a request of this kind.
    boolean serves(Kind kind) {
        return kind.hasEffect()
                // another replica may lead and apply
                ? applyStopped == null || !raft.isLeader()
                : applyStopped == null && raft.servesReads();
    }
}
