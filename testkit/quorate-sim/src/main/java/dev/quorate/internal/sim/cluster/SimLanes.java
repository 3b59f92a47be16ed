package dev.quorate.internal.sim.cluster;

import dev.quorate.api.StateMachine.Checkpoint;
import dev.quorate.api.StateMachine.SnapshotReader;
import dev.quorate.internal.core.MetadataSnapshot;
import dev.quorate.internal.core.NodeEffect;
import dev.quorate.internal.core.NodeEffect.ForJournal;
import dev.quorate.internal.core.NodeEffect.ForMetadata;
import dev.quorate.internal.core.NodeEffect.ForStateMachine;
import dev.quorate.internal.core.NodeInput;
import dev.quorate.internal.core.ReplicaRecord;
import dev.quorate.internal.lane.CheckResources;
import dev.quorate.internal.lane.JournalWorker;
import dev.quorate.internal.lane.MachineWorkers;
import dev.quorate.internal.lane.MetadataStore;
import dev.quorate.internal.lane.MetadataWorker;
import dev.quorate.internal.lane.NoSpace;
import dev.quorate.internal.lane.ReplicaList;
import dev.quorate.internal.lane.SnapshotExchange;
import dev.quorate.internal.lane.StateGuard;
import dev.quorate.internal.lane.StateStore;
import dev.quorate.internal.raft.SnapshotMeta;
import dev.quorate.internal.read.HeldViews;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.SimApplication;
import dev.quorate.internal.sim.cluster.SimLog.Injected;
import dev.quorate.internal.storage.Journal;
import dev.quorate.internal.types.JournalPosition;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The lanes of one simulated process: the production workers on simulated files, with one lane for
/// the journal, one for each state machine and one for group 0's state.
public final class SimLanes {
    /// Why a fetched snapshot could not be restored.
    static final String DAMAGED = "the fetched snapshot is damaged";

    /// So low that commands are applied while a state is scanned.
    private static final long CHECK_BYTES_PER_SECOND = 200_000;

    private final SimNode node;
    private final SimStorage storage;
    private final SimMachines factory;
    private final SimLane<List<ForJournal>> journal;
    private final JournalWorker journalWorker;
    private final MachineWorkers workers;
    private final Map<GroupId, SimLane<ForStateMachine>> machines = new TreeMap<>();
    private final Map<GroupId, Long> longBatchNanos = new TreeMap<>();
    private final SimLane<ForMetadata> metadata;
    private final Journal opened;
    private List<ForJournal> journalTurn = new ArrayList<>();
    private JournalPosition lastBatchStart = JournalPosition.UNKNOWN;
    private JournalPosition lastBatchEnd = JournalPosition.UNKNOWN;

    SimLanes(SimNode node, SimStorage storage, Journal opened) {
        this.node = node;
        this.storage = storage;
        this.opened = opened;
        factory = new SimMachines(node, storage.machines);
        SimLog log = new SimLog(node);
        Snapshots snapshots = new Snapshots();
        StateGuard guard = storage.guard;
        ReplicaList created = guard == null ? new Created() : guard.following(new Created());
        journalWorker = new JournalWorker(opened, created, this::post, log);
        journal =
                new SimLane<>(
                        node, journalWorker, storage.disk::forceNanos, node::diesWhileWriting);
        long flushNanos = node.world().config.shell().flushEvery().toNanos();
        workers =
                new MachineWorkers(
                        factory,
                        snapshots,
                        node.world().savesStates ? storage.states : StateStore.NONE,
                        new CheckResources(CHECK_BYTES_PER_SECOND, storage.replaced, () -> 0),
                        this::post,
                        log,
                        flushNanos,
                        node.now().nanos() + node.random().nextLong(flushNanos));
        if (guard != null) {
            workers.guardStates(guard);
        }
        if (node.world().savesStates) {
            workers.saveAtStop();
        }
        SimApplication application = node.world().application;
        if (application != null) {
            workers.lendViewsTo(ticket -> application.borrower(node.id(), ticket));
        }
        metadata =
                new SimLane<>(
                        node,
                        new MetadataWorker(new StateFile(), snapshots, this::post, log),
                        storage.disk::forceNanos,
                        () -> false);
    }

    /// Makes the next batch of a group's state machine take this much longer.
    public void prolong(GroupId group, long nanos) {
        longBatchNanos.merge(group, nanos, Long::sum);
    }

    private long applyNanos(GroupId group) {
        Long extraNanos = longBatchNanos.remove(group);
        return (extraNanos == null ? 1_000 : extraNanos)
                + storage.disk.engineWaitNanos()
                + node.random().nextLong(node.world().config.shell().applyCost().toNanos());
    }

    private void post(NodeInput completion) {
        switch (completion) {
            case NodeInput.JournalFailed(String cause) -> node.journalFailed(cause);
            case NodeInput.JournalRoom(NodeInput.Room room) when room == NodeInput.Room.NONE -> {
                node.world().disksFull++;
                node.post(completion);
            }
            case NodeInput.Persisted _ when !opened.end().equals(lastBatchEnd) -> {
                lastBatchStart =
                        lastBatchEnd.equals(JournalPosition.ALL)
                                ? JournalPosition.UNKNOWN
                                : lastBatchEnd;
                lastBatchEnd = opened.end();
                node.post(completion);
            }
            default -> node.post(completion);
        }
    }

    void submit(ForJournal effect) {
        journalTurn.add(effect);
    }

    void submit(ForStateMachine effect) {
        machines.computeIfAbsent(
                        effect.group(),
                        group ->
                                new SimLane<>(
                                        node,
                                        workers.create(group),
                                        () -> applyNanos(group),
                                        () -> false))
                .submit(effect instanceof NodeEffect.CopyShard copy ? fitting(copy) : effect);
    }

    /// The simulated journal takes smaller entries than a real one, so moves need smaller pieces. A
    /// piece may have six times the requested size.
    private NodeEffect.CopyShard fitting(NodeEffect.CopyShard copy) {
        return new NodeEffect.CopyShard(
                copy.group(),
                copy.vshard(),
                copy.attempt(),
                copy.number(),
                Math.min(copy.bytesMax(), storage.entryBytesMax() / 8),
                copy.move());
    }

    /// Lets the state machines finish their work, and closes them as a clean stop does.
    void close() {
        machines.values().forEach(SimLane::close);
    }

    void submit(ForMetadata effect) {
        metadata.submit(effect);
    }

    /// Flushes the group's state machine after the work that it has now, and opens it from its
    /// storage.
    public void reopen(GroupId group) {
        factory.reopenAtFlush(group);
        submit(new NodeEffect.FlushState(group));
        node.plan(0, this::kick);
    }

    /// Whether the machine has lost changes, and the core does not know yet how many.
    public boolean hasGoneBack(GroupId group) {
        return factory.hasGoneBack(group);
    }

    /// Tells of an input that the core takes: from two of them it learns a machine's index.
    void delivered(NodeInput input) {
        if (input instanceof NodeInput.Opened opened) {
            factory.indexReported(opened.group());
        } else if (input instanceof NodeInput.Restored restored) {
            factory.indexReported(restored.group());
        }
    }

    /// Makes the group's state machine throw at its next command.
    public void poison(GroupId group) {
        factory.poison(group);
    }

    /// Ends a turn: the lanes start to work on its effects.
    void kick() {
        if (!journalTurn.isEmpty()) {
            journal.submit(journalTurn);
            journalTurn = new ArrayList<>();
        }
        journal.kick();
        machines.values().forEach(SimLane::kick);
        metadata.kick();
    }

    boolean isIdle() {
        return journal.isIdle()
                && metadata.isIdle()
                && machines.values().stream().allMatch(SimLane::isIdle);
    }

    boolean isJournalIdle() {
        return journal.isIdle();
    }

    /// Whether a position is in the last batch, while the journal has yet to record its fsync.
    boolean isUnconfirmed(JournalPosition position) {
        return journal.hasTimer()
                && position.segment() == lastBatchEnd.segment()
                && position.compareTo(lastBatchStart) >= 0
                && position.compareTo(lastBatchEnd) < 0;
    }

    /// The process dies: of the work under way, a part may have been done.
    ///
    /// @return whether the journal was torn
    boolean tear(Prng random) {
        boolean torn = false;
        if (random.nextBoolean() && !storage.disk.isFailing()) {
            storage.disk.disk().cutPowerAfter(random.nextInt(8));
            try {
                torn = journal.tear(random);
            } catch (PowerCut _) {
                torn = true;
            }
        }
        machines.values().forEach(lane -> lane.tear(random));
        metadata.tear(random);
        return torn;
    }

    /// The replicas that were created, listed outside the journal.
    private final class Created implements ReplicaList {
        private final List<ReplicaRecord> unsaved = new ArrayList<>();

        @Override
        public void created(ReplicaRecord replica) {
            unsaved.add(replica);
        }

        @Override
        public void save() {
            unsaved.forEach(storage::created);
            unsaved.clear();
        }
    }

    /// The file with group 0's state.
    private final class StateFile implements MetadataStore {
        @Override
        public void save(MetadataSnapshot state) {
            if (storage.disk.refusesState()) {
                throw new NoSpace("no space for the state of group 0");
            }
            node.sawState(GroupId.METADATA, state.position().index(), hash(state.state()));
            storage.kept = state;
        }

        @Override
        public void delete() {
            storage.kept = null;
        }
    }

    /// The node's snapshots, as its lanes use them.
    private final class Snapshots implements SnapshotExchange {
        @Override
        public void take(
                GroupId group, LogPosition position, long stampMicros, Checkpoint checkpoint) {
            SimSnapshots.Content content = storage.snapshots.freeze(group, checkpoint);
            long hash =
                    group.equals(GroupId.METADATA)
                            ? hash(content.bytes())
                            : node.world().machines.snapshotHash(content.bytes());
            node.sawState(group, position.index(), hash);
            node.post(
                    new NodeInput.SnapshotTaken(
                            group, position, stampMicros, content.sizeBytes(), content.sha256()));
        }

        @Override
        public Content fetched(GroupId group, SnapshotMeta meta) {
            SimSnapshots.Content content = storage.snapshots.toInstall(node, group, meta);
            return new Content() {
                private final SnapshotReader reader =
                        content == null
                                ? (_, _, _) -> {
                                    throw new Injected(DAMAGED);
                                }
                                : content.reader();

                @Override
                public int read(byte[] bytes, int offset, int length) {
                    return reader.read(bytes, offset, length);
                }

                @Override
                public void close() {}
            };
        }
    }

    private static long hash(Bytes state) {
        long hash = state.length();
        for (int i = 0; i < state.length(); i++) {
            hash = hash * 31 + state.at(i);
        }
        return hash;
    }

    /// The views of snapshots, backups and checks that are open.
    public Stream<HeldViews.View> heldViews() {
        return factory.heldViews();
    }

    /// See [JournalWorker#purged].
    public long purgedJournal() {
        return journalWorker.purged();
    }
}
