package dev.quorate.internal.core;

import dev.quorate.internal.check.CheckTable;
import dev.quorate.internal.raft.Configuration;
import dev.quorate.internal.raft.DiskState;
import dev.quorate.internal.raft.Raft;
import dev.quorate.internal.raft.RaftConfig;
import dev.quorate.internal.raft.RaftEffect;
import dev.quorate.internal.raft.RaftInput;
import dev.quorate.internal.raft.Restored;
import dev.quorate.internal.types.ClusterFeature;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RoutingChange;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import dev.quorate.types.ReplicaId;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The replicas of a node: creates and removes them and orders their writes.
///
/// A replica is created only if group 0 has placed it here (rule R6), and its existence is durable
/// before it sends its first message. It is removed after its group has removed it, and is never
/// created again.
final class ReplicaRegistry implements GroupHost {
    private final NodeConfig config;
    private final RandomGenerator random;
    private final Turn turn;
    private final MetadataGroup metadata;
    private final LeaderHints hints;
    private final Reconciler reconciler;
    private final Quarantine quarantine;
    private final ClusterController controller;
    private final ReplicaTable replicas = new ReplicaTable();
    private final SleepingGroups sleeping;
    private final DiskWatch disk;
    private final Set<ReplicaId> tombstones;
    private final Requests requests;

    private final ArrayDeque<InFlight> inFlight = new ArrayDeque<>();
    private final ArrayDeque<ReplicaRecord> toCreate = new ArrayDeque<>();
    private final ArrayDeque<GroupReplica> toDestroy = new ArrayDeque<>();
    private final Set<GroupId> changing = new HashSet<>();
    private final RemovedReplicas removedReplicas;
    private final ArrayDeque<NodeEffect.Open> toOpen = new ArrayDeque<>();
    private final Set<GroupId> empty = new HashSet<>();
    private final ArrayDeque<GroupReplica> touched = new ArrayDeque<>();
    private final ArrayDeque<GroupReplica> waitingForCredit = new ArrayDeque<>();
    private long lastTicket;
    private RaftInput.Clock clock = RaftInput.Clock.UNKNOWN;
    private DiskState announcedDisk = DiskState.FAST;
    private boolean retiring;
    private boolean mustReconcile;
    private int version;

    /// @param gone replicas that were here once and may never return
    ReplicaRegistry(
            NodeConfig config,
            RandomGenerator random,
            Turn turn,
            MetadataGroup metadata,
            LeaderHints hints,
            List<ReplicaId> gone,
            MetadataReports reports,
            Quarantine quarantine,
            Requests requests) {
        this.config = config;
        this.random = random;
        this.turn = turn;
        this.metadata = metadata;
        this.hints = hints;
        this.reconciler = new Reconciler(metadata, reports, quarantine, requests, turn);
        this.quarantine = quarantine;
        this.requests = requests;
        this.controller = new ClusterController(config, turn);
        this.removedReplicas = new RemovedReplicas(turn);
        this.tombstones = new HashSet<>(gone);
        this.disk = new DiskWatch(config.timing());
        this.sleeping =
                new SleepingGroups(
                        config.self(), config.timing(), turn.now(), turn, replicas, this::step);
    }

    /// Hosts the replicas that the journal holds.
    void restore(List<StoredReplica> stored) {
        for (StoredReplica replica : stored) {
            host(replica.replica(), replica.log());
        }
    }

    // ---- lookup ---------------------------------------------------------------------------------

    @Nullable GroupReplica find(GroupId group) {
        return replicas.find(group);
    }

    /// The replica to which a lane's result belongs; it may have been removed already.
    @Nullable GroupReplica findOnLane(GroupId group) {
        GroupReplica here = replicas.find(group);
        return here == null ? removedReplicas.of(group) : here;
    }

    SleepingGroups sleeping() {
        return sleeping;
    }

    /// All hosted replicas.
    List<GroupReplica> all() {
        return replicas.all();
    }

    /// Number of replicas in memory: the hosted ones and those removed with outstanding lane work.
    int inMemory() {
        return replicas.all().size() + removedReplicas.size();
    }

    /// Drops a removed replica if this lane result was its last outstanding one.
    void settle(GroupReplica group) {
        if (group.gone()) {
            removedReplicas.isFinished(group.id());
        }
    }

    /// Passes an input to a replica, if it is hosted here.
    void step(GroupId id, RaftInput input) {
        GroupReplica group = replicas.find(id);
        if (group != null) {
            step(group, input);
        }
    }

    /// The state machine of a replica is open.
    void opened(GroupId id, long durableApplied) {
        GroupReplica group = findOnLane(id);
        if (group != null) {
            step(group, new RaftInput.Opened(durableApplied));
            settle(group);
        }
    }

    void step(GroupReplica group, RaftInput input) {
        group.step(input);
        touched(group);
    }

    /// Queues a group for the flush at the end of the turn.
    void touched(GroupReplica group) {
        if (!group.gone() && group.queue()) {
            touched.add(group);
        }
    }

    void touchWaiting() {
        while (!waitingForCredit.isEmpty()) {
            touched(waitingForCredit.removeFirst());
        }
    }

    /// Prepares the node's stop: it hands over leadership and takes none again.
    void retire() {
        retiring = true;
        replicas.all().forEach(group -> step(group, new RaftInput.Retire()));
    }

    /// The state of a group up to `index` survives a crash.
    void flushed(GroupId id, long index) {
        if (id.equals(GroupId.METADATA)) {
            metadata.saved(index);
        }
        step(id, new RaftInput.DurablyApplied(index));
        freeMetadataShare(id);
    }

    /// A group has begun or ceased to exceed its share of the journal.
    void shareChanged(GroupId id, boolean isOver) {
        if (id.equals(GroupId.METADATA)) {
            metadata.overShare(isOver);
        }
        freeMetadataShare(id);
        step(id, new RaftInput.Compact());
    }

    private void freeMetadataShare(GroupId id) {
        GroupReplica zero = id.equals(GroupId.METADATA) ? replicas.find(id) : null;
        if (zero != null) {
            metadata.freeShare(zero);
        }
    }

    /// The free disk space has changed.
    void roomChanged() {
        replicas.all().forEach(group -> step(group, room(group.id())));
    }

    private RaftInput.Room room(GroupId group) {
        return new RaftInput.Room(turn.admission().isShort(group));
    }

    DiskState diskState() {
        return announcedDisk;
    }

    private void announceDisk() {
        if (disk.state() == announcedDisk) {
            return;
        }
        if (disk.state().isStalled() != announcedDisk.isStalled()) {
            turn.trace(new Trace.DiskStalled(disk.state().isStalled()));
        }
        announcedDisk = disk.state();
        replicas.all().forEach(group -> step(group, new RaftInput.Disk(announcedDisk)));
    }

    /// The clock estimate has changed.
    void clock(RaftInput.Clock known) {
        clock = known;
        replicas.all().forEach(group -> step(group, known));
    }

    /// Compacts all logs, because the journal exceeds its target size.
    void compact() {
        GroupReplica zero = replicas.find(GroupId.METADATA);
        if (zero != null) {
            metadata.save(zero, 1);
        }
        replicas.all().forEach(group -> step(group, new RaftInput.Compact()));
    }

    /// See [NodeInput.Purge].
    void purge(NodeInput.Purge purge) {
        boolean isTrimmed = true;
        for (Map.Entry<GroupId, Long> before : purge.before().entrySet()) {
            GroupReplica group = replicas.find(before.getKey());
            if (group != null && group.raft().compacted().index() < before.getValue() - 1) {
                isTrimmed = false;
                if (group.works()) {
                    turn.emit(new NodeEffect.FlushState(group.id()));
                    step(group, new RaftInput.Trim(before.getValue()));
                }
            }
        }
        if (isTrimmed && purge.number() != 0) {
            turn.emit(new NodeEffect.PurgeJournal(purge.number()));
        }
    }

    // ---- time ----------------------------------------------------------------------------------

    long nextDeadlineNanos() {
        long support = sleeping.nextDeadlineNanos();
        long own = quarantine.nextDeadlineNanos();
        return replicas.earlierNanos(disk.earlierNanos(support - own < 0 ? support : own));
    }

    void wakeup() {
        disk.wakeup(turn.now().nanos());
        announceDisk();
        reconciler.reportLost();
        sleeping.wakeup(metadata.view());
        for (int left = replicas.all().size(); left > 0; left--) {
            GroupReplica group = replicas.due(turn.now().nanos());
            if (group == null) {
                return;
            }
            group.wakeup();
            reconciler.beat(group);
            if (reconciler.isSettled(group)) {
                sleeping.beat(group);
            }
            if (group.id().equals(GroupId.METADATA)) {
                controller.beat(group, metadata.view());
            }
            touched(group);
            replicas.plan(group);
        }
    }

    // ---- the end of a turn ---------------------------------------------------------------------

    void flush() {
        for (int count = touched.size(); count > 0; count--) {
            GroupReplica group = touched.removeFirst();
            group.unqueue();
            if (group.flush()) {
                waitingForCredit.add(group);
            }
            GroupReplica metadataGroup = metadata.finish();
            if (metadataGroup != null) {
                touched(metadataGroup);
            }
            replicas.plan(group);
        }
        reconciler.reportTransfers();
        reconcile();
        create();
        destroy();
    }

    boolean isFlushed() {
        return touched.isEmpty() && toOpen.isEmpty();
    }

    int touchedCount() {
        return touched.size();
    }

    /// Creates and removes replicas as group 0 assigns them, and passes on its preferred leaders.
    private void reconcile() {
        GroupReplica zero = replicas.find(GroupId.METADATA);
        if (zero != null) {
            metadata.foundIfNeeded(zero);
        }
        if (!metadata.takeChanged() && !mustReconcile) {
            return;
        }
        mustReconcile = false;
        quarantine.reportSoon();
        MetadataView view = metadata.view();
        tickAtUpgrade(view.version());
        for (GroupReplica hosted : replicas.all()) {
            if (view.routing().isRemoved(hosted.id())) {
                end(hosted);
            }
        }
        for (GroupInfo info : view.routing().groups()) {
            GroupReplica hosted = replicas.find(info.id());
            if (hosted != null && info.isQuarantined(hosted.record().self())) {
                // this node reported the loss itself, but its own record of it is lost too
                hosted.lose("group 0 lists it as quarantined after data loss");
                replicas.plan(hosted);
            } else if (hosted != null && RemovedReplicas.isGone(hosted, info)) {
                end(hosted);
            } else if (hosted != null && !info.members().isEmpty()) {
                hosted.step(new RaftInput.Prefer(info.members().getFirst().replica()));
                hosted.share(view.routing().shareOf(info.id()));
                if (hosted.awaitsMarker()) {
                    touched(hosted); // the cluster version may have risen
                }
                if (hosted.raft().isLeader() && !reconciler.isSettled(hosted)) {
                    hosted.step(new RaftInput.Awake());
                }
                replicas.plan(hosted); // it may have been asleep
            }
            for (Member member : info.members()) {
                if (member.node().equals(config.self())
                        && hosted == null
                        && !tombstones.contains(member.replica())
                        && !quarantine.excludes(info.id(), member.replica())
                        && mayCreate(info.id())
                        && changing.add(info.id())) {
                    toCreate.add(new ReplicaRecord(info.id(), member.replica(), info.founders()));
                }
            }
        }
    }

    /// A tick stores the identity of each replica, also of those that were upgraded last (rule H2).
    private void tickAtUpgrade(int next) {
        if (version > 0
                && !ClusterFeature.STATE_OWNERS.isIn(version)
                && ClusterFeature.STATE_OWNERS.isIn(next)) {
            for (GroupReplica hosted : replicas.all()) {
                if (!hosted.id().equals(GroupId.METADATA) && hosted.raft().isLeader()) {
                    hosted.proposeTick();
                    touched(hosted);
                }
            }
        }
        version = next;
    }

    /// Handles an invitation to host a replica of group 0. An existing replica is replaced only if
    /// it never learned from the log that it belongs to the group.
    void invited(PeerMessage.Invitation invitation) {
        GroupReplica here = replicas.find(GroupId.METADATA);
        ReplicaId replica = invitation.replica();
        if (config.admission() != NodeConfig.Admission.MEMBER
                || tombstones.contains(replica)
                || quarantine.excludes(GroupId.METADATA, replica)) {
            return;
        }
        if (here != null) {
            ReplicaId known = here.record().self();
            if (known.compareTo(replica) < 0 && !here.raft().configuration().contains(known)) {
                end(here);
            }
        } else if (mayCreate(GroupId.METADATA) && changing.add(GroupId.METADATA)) {
            toCreate.add(new ReplicaRecord(GroupId.METADATA, replica, invitation.founders()));
        }
    }

    /// Whether a new replica of the group may be created: no lane result of the previous one is
    /// outstanding, which would be taken for the new one's.
    private boolean mayCreate(GroupId id) {
        boolean isSaving = id.equals(GroupId.METADATA) && metadata.isSaving();
        boolean isFinished = !isSaving && removedReplicas.isFinished(id);
        mustReconcile |= !isFinished; // retried after the last completion
        return isFinished;
    }

    private void end(GroupReplica group) {
        if (changing.add(group.id())) {
            toDestroy.add(group);
        }
    }

    private void create() {
        while (!toCreate.isEmpty() && turn.credits().takeJournal()) {
            ReplicaRecord replica = toCreate.removeFirst();
            long ticket = ++lastTicket;
            begin(new InFlight.Creation(ticket, replica));
            turn.emit(new NodeEffect.Create(ticket, replica));
        }
    }

    private void destroy() {
        while (!toDestroy.isEmpty() && turn.credits().takeJournal()) {
            GroupReplica group = toDestroy.removeFirst();
            group.copyIfDisputed(new CheckTable(metadata.view()));
            long ticket = ++lastTicket;
            remove(group);
            begin(new InFlight.End(ticket, group.id()));
            turn.emit(new NodeEffect.Destroy(ticket, group.id(), group.record().self()));
            turn.trace(new Trace.ReplicaDestroyed(group.id(), group.record().self()));
        }
    }

    private void remove(GroupReplica group) {
        tombstones.add(group.record().self());
        replicas.remove(group);
        removedReplicas.add(group);
        group.leave();
        settle(group);
    }

    // ---- quarantine ----------------------------------------------------------------------------

    /// Handles a replica's data loss. The journal has already recorded it and stores nothing more
    /// of the replica (rule R7).
    void lost(LostReplica replica) {
        GroupReplica group = replicas.find(replica.group());
        if (group != null && group.record().self().equals(replica.replica())) {
            if (toDestroy.remove(group)) {
                changing.remove(replica.group());
            }
            remove(group);
            turn.emit(new NodeEffect.Drop(replica.group()));
            removedReplicas.ended(replica.group());
        }
        tombstones.add(replica.replica());
        quarantine.add(replica);
        mustReconcile = true;
        turn.trace(new Trace.ReplicaQuarantined(replica));
    }

    // ---- opening state machines -----------------------------------------------------------------

    void openPending() {
        while (!toOpen.isEmpty()) {
            NodeEffect.Open open = toOpen.removeFirst();
            GroupId id = open.group();
            GroupReplica zero = replicas.find(GroupId.METADATA);
            GroupReplica here = replicas.find(id);
            if (here != null) {
                here.check();
            }
            if (zero != null && id.equals(GroupId.METADATA)) {
                empty.remove(id);
                step(zero, new RaftInput.Opened(metadata.open(zero)));
            } else {
                if (empty.remove(id)) {
                    // a crash may have left the data of an earlier replica
                    turn.emit(new NodeEffect.Drop(id));
                }
                turn.emit(open);
            }
        }
    }

    private void host(ReplicaRecord replica, Restored log) {
        RaftConfig raftConfig =
                new RaftConfig(
                        new Member(config.self(), replica.self()),
                        Configuration.of(replica.founders()),
                        replica.founders().getFirst().replica(),
                        config.timing(),
                        config.raftLimits(),
                        Request::givenStamp);
        Applier applier =
                replica.group().equals(GroupId.METADATA)
                        ? metadata
                        : new Applier.OnLane(turn, metadata);
        GroupReplica group =
                new GroupReplica(
                        replicas.nextSlot(),
                        replica,
                        new Raft(raftConfig, random, turn.now(), log),
                        turn,
                        requests,
                        this,
                        applier);
        replicas.add(group);
        if (log.lastIndex() == 0 && log.installing() == null) {
            empty.add(replica.group());
        }
        toOpen.add(
                new NodeEffect.Open(replica.group(), log.compacted(), log.compactedStampMicros()));
        group.step(clock);
        group.step(new RaftInput.Disk(announcedDisk));
        group.step(room(group.id()));
        if (retiring) {
            group.step(new RaftInput.Retire());
        }
        mustReconcile = true;
        touched(group);
    }

    // ---- writes --------------------------------------------------------------------------------

    private void begin(InFlight write) {
        inFlight.add(write);
        disk.writing(turn.now().nanos());
    }

    /// Everything up to `ticket` is on stable storage.
    void persisted(long ticket) {
        while (!inFlight.isEmpty() && inFlight.getFirst().ticket() <= ticket) {
            turn.credits().returnJournal();
            switch (inFlight.removeFirst()) {
                case InFlight.Write(long _, GroupReplica group, long raftTicket) ->
                        step(group, new RaftInput.Persisted(raftTicket));
                case InFlight.Creation(long _, ReplicaRecord replica) -> {
                    changing.remove(replica.group());
                    turn.trace(new Trace.ReplicaCreated(replica));
                    host(replica, Restored.NOTHING);
                }
                case InFlight.End(long _, GroupId group) -> {
                    // only now: if a crash undid the end but not the drop, the log would start
                    // after the state
                    turn.emit(
                            group.equals(GroupId.METADATA)
                                    ? new NodeEffect.DropMetadata()
                                    : new NodeEffect.Drop(group));
                    removedReplicas.ended(group);
                    changing.remove(group);
                    mustReconcile = true;
                }
            }
        }
        disk.completed(turn.now().nanos(), !inFlight.isEmpty());
        announceDisk();
        touchWaiting();
    }

    @Override
    public void write(GroupReplica group, RaftEffect.ForLog change) {
        long ticket = ++lastTicket;
        begin(new InFlight.Write(ticket, group, change.ticket()));
        turn.emit(new NodeEffect.WriteLog(ticket, group.id(), change));
    }

    @Override
    public void elected() {
        hints.announceSoon();
    }

    @Override
    public void ended(GroupReplica group) {
        hints.ended(group.id(), group.raft().term());
    }

    @Override
    public void removed(GroupReplica group) {
        if (group.id().equals(GroupId.METADATA)) {
            // every node of the cluster is at least a learner of group 0
            turn.trace(new Trace.NodeDismissed(metadata.view().topology().stateOf(config.self())));
            turn.emit(new NodeEffect.Dismissed("it was drained or declared lost, and was removed"));
        }
        mustReconcile = true; // group 0 may have removed the replica already
    }

    @Override
    public void transferred(GroupId group, NodeId leader, long term) {
        reconciler.transferred(new RoutingChange.LeadershipTransfer(group, leader, term));
    }
}
