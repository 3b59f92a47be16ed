package dev.quorate.internal.core;

import dev.quorate.api.Outcome;
import dev.quorate.api.Outcome.Code;
import dev.quorate.api.Outcome.Retry;
import dev.quorate.internal.core.Request.Content;
import dev.quorate.internal.metadata.MetadataFormatException;
import dev.quorate.internal.placement.ClusterLoad;
import dev.quorate.internal.placement.NodeLoad;
import dev.quorate.internal.raft.Credits;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.raft.RaftInput;
import dev.quorate.internal.raft.RaftMessage;
import dev.quorate.internal.raft.SnapshotMeta;
import dev.quorate.internal.transaction.TransactionStatus;
import dev.quorate.internal.types.Limits;
import dev.quorate.internal.types.Moment;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataView;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import dev.quorate.types.ReplicaId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A whole node as one deterministic state machine: its replicas, group 0 and the requests in
/// progress.
///
/// One turn is: [#step] for each input, then [#flush] once. Equal inputs, moments and random
/// numbers give equal effects. Not thread-safe: one reactor owns it.
public final class NodeCore {
    /// Largest command, in bytes: it must fit a frame and a journal record with room to spare.
    public static final int COMMAND_BYTES_MAX = Limits.COMMAND_BYTES_MAX;

    static final long FOREVER_NANOS = Long.MAX_VALUE / 4;
    private static final int FLUSH_ROUNDS_MAX = 1_000;

    /// How many groups may have been created that this node does not know yet.
    private static final int GROUPS_AHEAD_MAX = 16;

    private static final long REQUEST_ID_BASE_MAX = 1L << 62;

    private final NodeId self;
    private final RequestCheck check;
    private final Turn turn;
    private final Requests requests;
    private final LinkOutages outages;
    private final MetadataGroup metadata;
    private final LeaderHints hints;
    private final Quarantine quarantine;
    private final ReplicaRegistry registry;
    private final ShardMover mover;
    private final ReplicaChecker checker;
    private final OperatorRequests operators;
    private final NodeTransactions transactions;
    private final Clocks clocks;

    private final LogMemory memory;
    private final DiskReserve reserve;
    private @Nullable String failed;
    private final RemovalNotices removals;

    /// Restores a node from its journal.
    ///
    /// @param replicas by group id; group 0 among them on any node that belongs to a cluster
    /// @param gone replicas, quarantined ones included, that may never return (rules R6, R7)
    /// @param lost replicas in quarantine; reported to group 0 until it has recorded them
    /// @param kept the last state that [NodeEffect.KeepMetadata] or [NodeEffect.RestoreMetadata]
    ///   stored; null for none
    public NodeCore(
            NodeConfig config,
            CoreOptions options,
            RandomGenerator random,
            Moment now,
            List<StoredReplica> replicas,
            List<ReplicaId> gone,
            List<LostReplica> lost,
            @Nullable MetadataSnapshot kept) {
        self = config.self();
        check = new RequestCheck(options);
        turn =
                new Turn(
                        new Credits(
                                config.limits().journalCredits(), config.limits().applyCredits()),
                        options.checkedWrites());
        turn.admission().results().limit(options.resultBytes());
        metadata =
                new MetadataGroup(
                        turn, config.founding(), kept, config.raftLimits().compactEntries());
        hints = new LeaderHints(config.self(), turn);
        removals = new RemovalNotices(turn);
        MetadataReports reports = new MetadataReports(turn);
        quarantine = new Quarantine(config.self(), turn, reports, lost);
        OwnAnswers ownAnswers = new OwnAnswers();
        turn.begin(now, effect -> {});
        outages = new LinkOutages(config.self(), now.wallMicros());
        requests =
                new Requests(
                        turn,
                        new Directory(),
                        config.limits(),
                        random.nextLong(REQUEST_ID_BASE_MAX),
                        ownAnswers);
        requests.limitBatches(options.batches());
        registry =
                new ReplicaRegistry(
                        config, random, turn, metadata, hints, gone, reports, quarantine, requests);
        mover = new ShardMover(config, turn, metadata, requests, ownAnswers, registry::find);
        checker = new ReplicaChecker(self, options, turn, metadata, requests, ownAnswers, registry);
        operators = new OperatorRequests(config, turn, requests, registry);
        transactions =
                new NodeTransactions(
                        config,
                        options.transactions(),
                        random,
                        new NodeTransactions.Parts(
                                turn, metadata, new Directory(), requests, ownAnswers, check));
        memory = new LogMemory(config, now, turn);
        reserve = newReserve(options, reports);
        clocks = new Clocks(config.self(), config.timing().heartbeat().toNanos(), now, turn);
        registry.restore(replicas);
        turn.end();
    }

    private DiskReserve newReserve(CoreOptions options, MetadataReports reports) {
        DiskReserve created =
                new DiskReserve(
                        self,
                        turn,
                        metadata::view,
                        outages::reaches,
                        options.mayGrow(),
                        entry ->
                                requests.accept(
                                        null, Requests.NODE_ITSELF, reports.request(entry)));
        turn.admission().reserve(created);
        return created;
    }

    /// The transactions that this node coordinates, and the locks of the groups that it leads.
    public TransactionStatus transactions() {
        return transactions.status();
    }

    /// The number of this node's transactions that wait for its other ones.
    public int queuedTransactions() {
        return transactions.queued();
    }

    /// The latest monotonic time at which [NodeInput.Wakeup] must be stepped.
    public long nextDeadlineNanos() {
        long deadline = requests.nextDeadlineNanos();
        if (metadata.founded() && deadline - hints.nextDeadlineNanos() > 0) {
            deadline = hints.nextDeadlineNanos();
        }
        if (deadline - clocks.nextDeadlineNanos() > 0) {
            deadline = clocks.nextDeadlineNanos();
        }
        if (deadline - mover.nextDeadlineNanos() > 0) {
            deadline = mover.nextDeadlineNanos();
        }
        if (deadline - checker.nextDeadlineNanos() > 0) {
            deadline = checker.nextDeadlineNanos();
        }
        if (deadline - transactions.nextDeadlineNanos() > 0) {
            deadline = transactions.nextDeadlineNanos();
        }
        if (removals.isPending() && deadline - removals.deadlineNanos() > 0) {
            deadline = removals.deadlineNanos();
        }
        long hosted = registry.nextDeadlineNanos();
        return deadline - hosted < 0 ? deadline : hosted;
    }

    /// How many more small writes, or linearizable reads, it takes until waiting ones start. Fewer
    /// need not be stepped before [#nextDeadlineNanos].
    public int missingInBatch(boolean isWrite) {
        return requests.missingInBatch(isWrite);
    }

    /// The view of group 0 that this node has applied.
    public MetadataView view() {
        return metadata.view();
    }

    /// This node's estimate of the cluster's time (rule R14).
    public ClusterClock clusterClock() {
        return clocks.clusterClock();
    }

    /// Status of every replica of this node, for display.
    public List<GroupStatus> groups() {
        List<GroupStatus> all = new ArrayList<>(registry.all().size());
        registry.all().forEach(group -> all.add(GroupStatus.of(group, registry.diskState())));
        quarantine.describe(view(), all);
        return all;
    }

    /// The cluster's load, if this node leads group 0.
    public ClusterLoad load() {
        GroupReplica zero = registry.find(GroupId.METADATA);
        return zero != null && zero.raft().isLeader()
                ? turn.loads().current()
                : ClusterLoad.UNKNOWN;
    }

    /// Number of replicas in memory, including removed ones with which the lanes have not finished.
    public int replicasInMemory() {
        return registry.inMemory();
    }

    /// Bytes of the entries that all logs together keep in memory.
    public long logMemoryBytes() {
        return LogMemory.held(registry.all());
    }

    /// Whether this node's replica may answer reads now without asking other nodes.
    public boolean holdsLease(Moment now, GroupId group) {
        GroupReplica here = registry.find(group);
        return here != null && here.raft().holdsLease(now, here.raft().term());
    }

    /// Processes one input. Most effects appear only at [#flush], in batches.
    public void step(Moment now, NodeInput input, NodeEffects out) {
        boolean isRequest =
                input instanceof NodeInput.Write
                        || input instanceof NodeInput.SessionWrite
                        || input instanceof NodeInput.Read
                        || input instanceof NodeInput.ChangeMembers
                        || input instanceof NodeInput.Transfer;
        if (failed != null && !isRequest) {
            return;
        }
        turn.begin(now, out);
        updateClocks();
        // a state machine is opened before it is queried
        registry.openPending();
        take(input);
        turn.end();
    }

    /// Updates the clock estimate before the time is used.
    private void updateClocks() {
        clocks.detectJump();
        RaftInput.Clock changed = clocks.takeChange();
        if (changed != null) {
            registry.clock(changed);
        }
        if (clocks.isConfirmed() != turn.isClockConfirmed()) {
            turn.clockConfirmed(clocks.isConfirmed());
            requests.clockChanged();
        }
    }

    private void take(NodeInput input) {
        switch (input) {
            case NodeInput.Received(NodeId from, PeerMessage message) -> received(from, message);
            case NodeInput.LinkChanged(NodeId peer, boolean up) -> linkChanged(peer, up);
            case NodeInput.Write write -> accept(null, write.requestId(), Content.of(write));
            case NodeInput.SessionWrite write -> accept(null, write.requestId(), Content.of(write));
            case NodeInput.Read read -> accept(null, read.requestId(), Content.of(read));
            case NodeInput.Cancel(long requestId) -> requests.cancelled(null, requestId);
            case NodeInput.NotSent news -> requests.notSent(news);
            case NodeInput.ChangeMembers change -> operators.changeMembers(change);
            case NodeInput.Transfer transfer -> operators.transfer(transfer);
            case NodeInput.Drain() -> registry.retire();
            case NodeInput.CatalogApplied(long index) -> catalogApplied(index);
            case NodeInput.Persisted(long ticket) -> registry.persisted(ticket);
            case NodeInput.Opened(GroupId group, long durableApplied) ->
                    registry.opened(group, durableApplied);
            case NodeInput.WentBack(GroupId id) -> onLane(id, GroupReplica::wentBack);
            case NodeInput.Applied applied ->
                    onLane(applied.group(), group -> applied(group, applied));
            case NodeInput.EvaluatorMode(GroupId id, var mode) ->
                    onLane(id, group -> group.evaluatorMode(mode, metadata::view));
            case NodeInput.Evaluated done -> onLane(done.group(), group -> group.evaluated(done));
            case NodeInput.Yielded(GroupId group) -> turn.emit(new NodeEffect.Resume(group));
            case NodeInput.QueryDetached(long requestId) -> requests.repeatRead(requestId);
            case NodeInput.SlotCrowded(GroupId group, int slot) -> transactions.drain(group, slot);
            case NodeInput.LocksChanged change ->
                    onLane(change.group(), group -> transactions.locksChanged(group, change));
            case NodeInput.Transact(var step) -> transactions.take(step);
            case NodeInput.Answered answered -> answered(answered);
            case NodeInput.QueryFailed failure -> queryFailed(failure);
            case NodeInput.Flushed(GroupId group, long index) -> registry.flushed(group, index);
            case NodeInput.MetadataRestored restored ->
                    onLane(GroupId.METADATA, group -> metadataRestored(group, restored));
            case NodeInput.ApplyFailed(GroupId id, String cause) ->
                    onLane(id, group -> group.applyFailed(cause));
            case NodeInput.RestoreFailed(GroupId id, String cause) ->
                    onLane(id, group -> group.restoreFailed(cause));
            case NodeInput.LogRead(GroupId group, ReplicaId peer, List<Entry> entries) ->
                    registry.step(group, new RaftInput.LogRead(peer, entries));
            case NodeInput.ShardCopied copied -> mover.copied(copied);
            case NodeInput.Inspected(GroupId group, NodeId asker, var response) ->
                    checker.send(asker, group, response);
            case NodeInput.SnapshotTaken taken -> snapshotTaken(taken);
            case NodeInput.SnapshotFetched(GroupId group, SnapshotMeta meta) ->
                    registry.step(group, new RaftInput.SnapshotFetched(meta));
            case NodeInput.SnapshotFailed failure -> snapshotFailed(failure);
            case NodeInput.Restored(GroupId id, SnapshotMeta meta) ->
                    onLane(id, group -> group.restored(meta));
            case NodeInput.ReplicaLost(LostReplica replica) -> registry.lost(replica);
            case NodeInput.JournalRoom(NodeInput.Room room) -> {
                turn.admission().room(room);
                registry.roomChanged();
            }
            case NodeInput.StateRoom(GroupId group, boolean isFull) -> stateRoom(group, isFull);
            case NodeInput.JournalShare(GroupId group, boolean isOver) -> {
                turn.admission().share(group, isOver);
                registry.shareChanged(group, isOver);
            }
            case NodeInput.JournalPressed() -> registry.compact();
            case NodeInput.Purge purge -> registry.purge(purge);
            case NodeInput.DiskMeasured(var space) -> reserve.measured(space, registry);
            case NodeInput.LoadMeasured(NodeLoad load) -> report(load);
            case NodeInput.TurnedAway notice -> removals.received(notice);
            case NodeInput.JournalFailed(String cause) -> {
                failed = "the journal has failed: " + cause;
                requests.close(failed);
            }
            case NodeInput.Wakeup() -> runTimers();
        }
    }

    private void catalogApplied(long index) {
        turn.catalogApplied(index);
        for (GroupReplica group : registry.all()) {
            if (group.raft().heldBack() != null) {
                registry.touched(group);
            }
        }
        requests.catalogChanged();
    }

    private void stateRoom(GroupId group, boolean isFull) {
        turn.admission().full(group, isFull);
        checker.stateRoom(group, isFull);
        registry.roomChanged();
    }

    private void linkChanged(NodeId peer, boolean up) {
        outages.changed(peer, up, turn.now().wallMicros());
        if (up) {
            requests.linkUp(peer);
        } else {
            hints.forget(peer);
            requests.linkDown(peer);
        }
    }

    private void runTimers() {
        requests.sweep();
        clocks.ask(view(), registry.all());
        hints.announce(view(), registry.all());
        registry.wakeup();
        checker.wakeup();
        transactions.wakeup();
        memory.enforce(registry);
    }

    /// Ends a turn: emits the effects of its inputs, within the lanes' credits.
    public void flush(Moment now, NodeEffects out) {
        if (failed != null) {
            return;
        }
        turn.begin(now, out);
        updateClocks();
        registry.openPending();
        requests.startBatches();
        int rounds = 0;
        long appliedIndex = view().index();
        do {
            // group 0 applies one batch in each round, and its backlog is finite
            if (view().index() > appliedIndex) {
                appliedIndex = view().index();
                rounds = 0;
            }
            if (++rounds > FLUSH_ROUNDS_MAX) {
                throw new IllegalStateException(
                        "a turn does not end; touched: " + registry.touchedCount());
            }
            registry.openPending();
            mover.run();
            requests.reroute();
            transactions.flush();
            registry.flush();
        } while (!registry.isFlushed()
                || requests.mustReroute()
                || mover.hasWork()
                || transactions.hasWork());
        registry.sleeping().flush();
        if (removals.isPending()) {
            GroupReplica zero = registry.find(GroupId.METADATA);
            removals.check(zero != null && zero.leader() != null);
        }
        turn.end();
    }

    /// Sends this node's load to the leader of group 0.
    private void report(NodeLoad load) {
        GroupReplica zero = registry.find(GroupId.METADATA);
        NodeId leader = zero == null ? null : zero.leader();
        if (self.equals(leader)) {
            turn.loads().add(self, load, turn.now().nanos());
        } else if (leader != null) {
            turn.emit(new NodeEffect.Send(leader, new PeerMessage.LoadReport(load)));
            if (!load.stored().isEmpty()) {
                turn.emit(new NodeEffect.Send(leader, new PeerMessage.SizeReport(load.stored())));
            }
        }
    }

    // ---- requests ------------------------------------------------------------------------------

    private void received(NodeId from, PeerMessage message) {
        transactions.heard(from);
        switch (message) {
            case PeerMessage.Raft envelope -> {
                GroupReplica group = registry.find(envelope.group());
                if (group == null || !group.works()) {
                    deriveLeader(from, envelope, group);
                } else if (envelope.message() instanceof RaftMessage.Sleep request
                        && !registry.sleeping().admits(from, request)) {
                    return; // the leader goes on with heartbeats
                } else if (turn.admission().takes(envelope)) {
                    group.received(from, envelope);
                    registry.touched(group);
                }
            }
            case PeerMessage.Forward forward ->
                    accept(from, forward.requestId(), Content.of(forward, turn.now().nanos()));
            case PeerMessage.Answer answer -> requests.answered(from, answer);
            case PeerMessage.Leads leads ->
                    hints.learn(from, leads, view()).forEach(requests::leaderKnown);
            case PeerMessage.Cancel(long requestId) -> requests.cancelled(from, requestId);
            case PeerMessage.Pending(long requestId) -> requests.pending(from, requestId);
            case PeerMessage.Invitation invitation -> registry.invited(invitation);
            case PeerMessage.ClockRequest request -> clocks.requested(from, request);
            case PeerMessage.ClockReply reply -> clocks.answered(from, reply);
            case PeerMessage.LoadReport(NodeLoad load) ->
                    turn.loads().add(from, load, turn.now().nanos());
            case PeerMessage.SizeReport(var sizes) ->
                    turn.loads().stored(from, sizes, turn.now().nanos());
            case PeerMessage.Check(GroupId group, var content) ->
                    checker.received(from, group, content);
            case PeerMessage.AboutGrant(var content) -> transactions.received(from, content);
            case PeerMessage.Support support -> registry.sleeping().received(from, support);
            // a refused request is answered separately; a refused Raft message counts as lost, and
            // the shell has logged it
            case PeerMessage.Refusal _ -> {}
            // handled by the shell: failure detector, queries and transport
            case PeerMessage.AnswerPart _,
                    PeerMessage.Gossip _,
                    PeerMessage.QueryFrame _,
                    PeerMessage.OwnAddress _,
                    PeerMessage.PeerAddress _ -> {}
        }
    }

    /// Derives the leader from a message to a replica that has halted or lost its data, which does
    /// not process it.
    private void deriveLeader(
            NodeId from, PeerMessage.Raft envelope, @Nullable GroupReplica halted) {
        boolean isOurs =
                halted == null
                        ? quarantine.isForLostMetadata(envelope)
                        : envelope.to().equals(halted.record().self());
        if (isOurs && hints.derive(from, envelope)) {
            requests.leaderKnown(envelope.group());
        }
    }

    private void accept(@Nullable NodeId origin, long id, Content content) {
        requests.acceptInBatch(origin, id, content, request -> check.refusal(request, view()));
    }

    // ---- results of the lanes -------------------------------------------------------------------

    /// Passes a lane's result to its replica; credits may have been returned.
    private void onLane(GroupId id, Consumer<GroupReplica> what) {
        GroupReplica group = registry.findOnLane(id);
        if (group != null) {
            what.accept(group);
            registry.touched(group);
            registry.settle(group);
        }
        registry.touchWaiting();
    }

    private static void applied(GroupReplica group, NodeInput.Applied applied) {
        group.applied(
                applied.index(),
                new LaneResults(group.id(), applied.results()),
                applied.tickAtMicros(),
                applied.remembered());
    }

    private void answered(NodeInput.Answered answered) {
        Request request = requests.find(answered.requestId());
        GroupReplica group = registry.find(answered.group());
        if (request != null && group != null) {
            request.waitedFor(answered.at(), answered.stampMicros());
            group.answered(
                    request,
                    new Outcome.Applied(
                            answered.group(),
                            request.position(),
                            request.stampMicros(),
                            request.served(),
                            answered.result()));
        }
    }

    private void queryFailed(NodeInput.QueryFailed failure) {
        Request request = requests.find(failure.requestId());
        if (request != null
                && failure.code() == Code.NOT_LEADER
                && request.isConfirmedOnNearest()) {
            request.moveToLeader();
            requests.repeatRead(request.id());
        } else if (request != null) {
            boolean isTemporary =
                    failure.code() == Code.OVERLOADED || failure.code() == Code.CHANGE_UNDER_WAY;
            Retry retry = isTemporary ? Retry.LATER : Retry.NEVER;
            requests.answer(
                    request,
                    new Outcome.Rejected(
                            failure.code(), retry, /* leader= */ null, failure.sentence()));
        }
    }

    private void snapshotTaken(NodeInput.SnapshotTaken taken) {
        registry.step(
                taken.group(),
                new RaftInput.SnapshotTaken(
                        taken.position(), taken.stampMicros(), taken.sizeBytes(), taken.sha256()));
    }

    private void metadataRestored(GroupReplica group, NodeInput.MetadataRestored restored) {
        try {
            if (!group.gone()) {
                metadata.restored(group, restored.meta(), restored.state());
            }
            group.restored(restored.meta());
        } catch (MetadataFormatException unreadable) {
            group.restoreFailed(String.valueOf(unreadable.getMessage()));
        }
    }

    private void snapshotFailed(NodeInput.SnapshotFailed failure) {
        turn.trace(new Trace.SnapshotFailed(failure.group(), failure.cause()));
        SnapshotMeta meta = failure.meta();
        GroupReplica group = registry.find(failure.group());
        if (group != null && meta != null) {
            group.fetchFailed(failure.cause());
        }
        registry.step(
                failure.group(),
                meta == null
                        ? new RaftInput.SnapshotNotTaken()
                        : new RaftInput.SnapshotNotFetched(meta));
    }

    /// Group lookup for requests.
    private final class Directory implements GroupDirectory {
        @Override
        public @Nullable GroupReplica hosted(GroupId group) {
            GroupReplica here = registry.find(group);
            return here != null && here.works() ? here : null;
        }

        @Override
        public @Nullable NodeId leader(GroupId group) {
            return hints.leaderOf(group);
        }

        @Override
        public @Nullable NodeId member(GroupId group) {
            GroupInfo info = view().routing().group(group);
            return info == null ? null : hints.memberOf(info);
        }

        @Override
        public String lostQuorum(GroupId group) {
            GroupReplica here = hosted(group);
            GroupInfo info = view().routing().group(group);
            List<Member> voters =
                    here != null
                            ? here.raft().configuration().voters()
                            : info != null ? info.voters() : List.of();
            return outages.lostQuorum(group, voters);
        }

        @Override
        public boolean reaches(NodeId node) {
            return outages.reaches(node);
        }

        @Override
        public long metadataIndex() {
            return view().index();
        }

        @Override
        public boolean mayExist(GroupId group) {
            // another node may have applied the creation of new groups already
            long next = view().routing().nextGroup().value();
            return !metadata.founded()
                    || (group.value() < next + GROUPS_AHEAD_MAX && !wasRemoved(group));
        }

        @Override
        public boolean wasRemoved(GroupId group) {
            return view().routing().isRemoved(group);
        }

        @Override
        public void touched(GroupReplica group) {
            registry.touched(group);
        }
    }
}
