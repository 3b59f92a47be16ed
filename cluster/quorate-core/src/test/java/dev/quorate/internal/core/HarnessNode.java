package dev.quorate.internal.core;

import dev.quorate.api.StateMachine;
import dev.quorate.api.StateMachineFactory;
import dev.quorate.internal.lane.CheckResources;
import dev.quorate.internal.lane.JournalWorker;
import dev.quorate.internal.lane.LaneLog;
import dev.quorate.internal.lane.LaneWorker;
import dev.quorate.internal.lane.LogStore;
import dev.quorate.internal.lane.MachineWorkers;
import dev.quorate.internal.lane.MetadataStore;
import dev.quorate.internal.lane.MetadataWorker;
import dev.quorate.internal.lane.ReplicaList;
import dev.quorate.internal.lane.SnapshotExchange;
import dev.quorate.internal.lane.StateMachineWorker;
import dev.quorate.internal.lane.StateStore;
import dev.quorate.internal.machine.GoneBack;
import dev.quorate.internal.raft.Configuration;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.raft.HardState;
import dev.quorate.internal.raft.Restored;
import dev.quorate.internal.raft.Restored.TermStart;
import dev.quorate.internal.raft.SnapshotMeta;
import dev.quorate.internal.types.JournalPosition;
import dev.quorate.internal.types.Moment;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import dev.quorate.types.ReplicaId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A node of a [ClusterHarness]: its durable data, and the process while it runs. The production
/// lane workers run on files in memory and complete at once.
final class HarnessNode implements LogStore, ReplicaList, MetadataStore {
    private static final long NEVER_NANOS = Long.MAX_VALUE / 4;

    final NodeId id;
    final Map<GroupId, ReplicaRecord> records = new TreeMap<>();
    final Map<GroupId, List<Entry>> logs = new HashMap<>();
    final Map<GroupId, HardState> hardStates = new HashMap<>();
    final Map<GroupId, List<String>> machines = new HashMap<>();
    final List<ReplicaId> gone = new ArrayList<>();
    final List<LostReplica> lost = new ArrayList<>();
    final ArrayDeque<NodeInput> inputs = new ArrayDeque<>();
    private final List<NodeInput> reads = new ArrayList<>();
    private final Map<GroupId, NodeInput> ends = new HashMap<>();
    private final Map<GroupId, Long> durablyApplied = new HashMap<>();
    private int keptOfNextBatch = -1;
    private long readableIndex = Long.MAX_VALUE;
    private @Nullable GroupId destroyed;
    MetadataSnapshot kept;
    NodeCore core;

    /// Opens the machines that are not open yet.
    StateMachineFactory factory = CommandList::new;

    private JournalWorker journal;
    private StateMachineWorker stateMachines;
    private MetadataWorker metadata;

    HarnessNode(NodeId id) {
        this.id = id;
    }

    /// Starts the process.
    void start(NodeCore started) {
        core = started;
        LaneLog log = new FailOnError();
        SnapshotExchange snapshots = new EmptySnapshots();
        journal = new JournalWorker(this, this, this::post, log);
        stateMachines =
                new MachineWorkers(
                                group -> factory.open(group),
                                snapshots,
                                StateStore.NONE,
                                CheckResources.WITHOUT_FILES,
                                this::post,
                                log,
                                NEVER_NANOS,
                                NEVER_NANOS)
                        .create(new GroupId(1));
        metadata = new MetadataWorker(this, snapshots, this::post, log);
    }

    void execute(Moment now, NodeEffect.ForJournal effect) {
        process(now, journal, List.of(effect));
    }

    @SuppressWarnings("ReferenceEquality") // the same ticket may be reported again later
    private boolean isWaiting(@Nullable NodeInput end) {
        return inputs.stream().anyMatch(input -> input == end);
    }

    void execute(Moment now, NodeEffect.ForStateMachine effect) {
        if (effect instanceof NodeEffect.Drop(GroupId group) && isWaiting(ends.get(group))) {
            throw new AssertionError(
                    "the removal of the replica of " + group + " is not durable yet");
        }
        process(now, stateMachines, effect);
    }

    void execute(Moment now, NodeEffect.ForMetadata effect) {
        process(now, metadata, effect);
    }

    private static <T> void process(Moment now, LaneWorker<T> worker, T work) {
        worker.process(now, new ArrayDeque<>(List.of(work)));
    }

    private void post(NodeInput input) {
        if (input instanceof NodeInput.Persisted && destroyed != null) {
            ends.put(destroyed, input);
            destroyed = null;
        }
        boolean isHeld =
                input instanceof NodeInput.LogRead read
                        && !read.entries().isEmpty()
                        && read.entries().getLast().index() > readableIndex;
        if (isHeld) {
            reads.add(input);
        } else {
            inputs.add(input);
        }
    }

    /// The state of a replica as found at a start.
    Restored restored(GroupId group) {
        List<Entry> log = logs.getOrDefault(group, List.of());
        List<TermStart> terms = new ArrayList<>();
        for (Entry entry : log) {
            if (terms.isEmpty() || terms.getLast().term() != entry.term()) {
                terms.add(new TermStart(entry.term(), entry.index()));
            }
        }
        List<Restored.Configured> configurations =
                log.stream()
                        .filter(entry -> entry.kind() == Entry.Kind.CONFIGURATION)
                        .map(entry ->
                                new Restored.Configured(
                                        entry.index(), Configuration.decode(entry.payload())))
                        .toList();
        return new Restored(
                hardStates.getOrDefault(group, HardState.INITIAL),
                LogPosition.ZERO,
                terms,
                log.size(),
                log.isEmpty() ? 0 : log.getLast().stampMicros(),
                configurations,
                null);
    }

    /// Removes the data of a group's replica. The journal records the loss.
    LostReplica lose(GroupId group) {
        LostReplica replica =
                new LostReplica(group, records.get(group).self(), "its records are damaged");
        lose(replica);
        return replica;
    }

    private void lose(LostReplica replica) {
        records.remove(replica.group());
        logs.remove(replica.group());
        hardStates.remove(replica.group());
        gone.add(replica.replica());
        lost.add(replica);
    }

    /// Restores the disk from a copy that was made before the replica was lost.
    void restore(LostReplica replica, List<Member> founders) {
        lost.remove(replica);
        gone.remove(replica.replica());
        records.put(
                replica.group(), new ReplicaRecord(replica.group(), replica.replica(), founders));
    }

    /// Removes the newest entries of a group without any sign of it, like a disk that ignored a
    /// force.
    void loseEntries(GroupId group, int entries) {
        List<Entry> log = logs.get(group);
        log.subList(log.size() - entries, log.size()).clear();
    }

    /// Delays reads of log entries behind this index, until the limit is raised.
    void limitReads(long index) {
        readableIndex = index;
        inputs.addAll(reads);
        reads.clear();
    }

    // ---- state machines ------------------------------------------------------------------------

    /// Makes the next state machine with a larger batch keep this number of its commands, and lose
    /// the others while the process keeps running.
    void loseCommandsAfter(int commands) {
        keptOfNextBatch = commands;
    }

    /// A state machine whose state is the list of all commands.
    private final class CommandList implements StateMachine {
        private final GroupId group;
        private final List<String> state;

        CommandList(GroupId group) {
            this.group = group;
            if (durableApplied() == 0) {
                machines.remove(group);
            }
            state = machines.computeIfAbsent(group, _ -> new ArrayList<>());
        }

        @Override
        public long durableApplied() {
            return durablyApplied.getOrDefault(group, 0L);
        }

        @Override
        public List<Bytes> apply(List<Command> commands) {
            boolean losesCommands = keptOfNextBatch >= 0 && commands.size() > keptOfNextBatch;
            List<Command> applied = losesCommands ? commands.subList(0, keptOfNextBatch) : commands;
            applied.forEach(command -> state.add(command.command().toUtf8()));
            if (losesCommands) {
                keptOfNextBatch = -1;
                durablyApplied.put(group, applied.getLast().index());
                throw new GoneBack("it has lost some commands");
            }
            return commands.stream().map(Command::command).toList();
        }

        @Override
        public Bytes query(Bytes query, QueryContext context) {
            return Bytes.utf8(state.toString());
        }

        @Override
        public List<Remembered> remembered() {
            return List.of();
        }

        @Override
        public Checkpoint checkpoint() {
            throw new AssertionError("logs are not compacted in this test");
        }

        @Override
        public void restore(long index, SnapshotReader in) {
            durablyApplied.put(group, index);
        }

        @Override
        public void destroy() {
            machines.remove(group);
            durablyApplied.remove(group);
        }

        @Override
        public void flush() {
            // nothing is durable before a restart
        }

        @Override
        public void close() {
            // no resources
        }
    }

    /// Snapshots without content.
    private static final class EmptySnapshots implements SnapshotExchange {
        @Override
        public void take(
                GroupId group,
                LogPosition position,
                long stampMicros,
                StateMachine.Checkpoint checkpoint) {
            throw new AssertionError("logs are not compacted in this test");
        }

        @Override
        public Content fetched(GroupId group, SnapshotMeta meta) {
            return new Content() {
                @Override
                public int read(byte[] bytes, int offset, int length) {
                    return -1;
                }

                @Override
                public void close() {
                    // no resources
                }
            };
        }
    }

    // ---- group 0's state -----------------------------------------------------------------------

    @Override
    public void save(MetadataSnapshot state) {
        kept = state;
    }

    @Override
    public void delete() {
        kept = null;
    }

    // ---- the journal ---------------------------------------------------------------------------

    @Override
    public void create(ReplicaRecord replica) {
        if (gone.contains(replica.self())) {
            throw new AssertionError(replica + " was removed earlier");
        }
        records.put(replica.group(), replica);
    }

    @Override
    public void created(ReplicaRecord replica) {
        // not needed, because records are never lost silently here
    }

    @Override
    public void save() {
        // see created()
    }

    @Override
    public void append(GroupId group, @Nullable HardState hardState, List<Entry> entries) {
        if (!records.containsKey(group)) {
            return;
        }
        if (hardState != null) {
            hardStates.put(group, hardState);
        }
        if (!entries.isEmpty()) {
            List<Entry> log = logs.computeIfAbsent(group, _ -> new ArrayList<>());
            log.subList((int) entries.getFirst().index() - 1, log.size()).clear();
            log.addAll(entries);
        }
    }

    @Override
    public void compact(GroupId group, long index, long term, Configuration configuration) {
        // the whole log is kept
    }

    @Override
    public void markInstalling(GroupId group, SnapshotMeta meta) {
        // no node restarts while it installs a snapshot here
    }

    @Override
    public void installed(GroupId group, SnapshotMeta meta, Suffix suffix) {
        logs.remove(group);
    }

    @Override
    public void destroy(GroupId group, ReplicaId replica) {
        records.remove(group);
        logs.remove(group);
        hardStates.remove(group);
        gone.add(replica);
        destroyed = group;
    }

    @Override
    public void quarantine(GroupId group, ReplicaId replica, String cause) {
        lose(new LostReplica(group, replica, cause));
    }

    @Override
    public Corruption quarantineCorrupt() {
        return new Corruption(List.of(), List.of());
    }

    @Override
    public @Nullable ReplicaId hosted(GroupId group) {
        ReplicaRecord record = records.get(group);
        return record == null ? null : record.self();
    }

    @Override
    public void commit() {
        // all changes are durable at once
    }

    @Override
    public boolean idle() {
        return false;
    }

    /// Returns at most two entries.
    @Override
    public List<Entry> read(GroupId group, long fromIndex, int bytesMax) {
        List<Entry> log = logs.getOrDefault(group, List.of());
        return log.stream().skip(fromIndex - 1).limit(2).toList();
    }

    @Override
    public boolean isPressed() {
        return false;
    }

    @Override
    public boolean isShort() {
        return false;
    }

    @Override
    public List<NodeInput.JournalShare> takeShareChanges() {
        return List.of();
    }

    @Override
    public JournalPosition end() {
        return JournalPosition.UNKNOWN;
    }

    /// Fails the test if a lane reports an error.
    private static final class FailOnError implements LaneLog {
        @Override
        public void info(String event) {
            // the trace shows it
        }

        @Override
        public void warn(String event, @Nullable Throwable cause) {
            error(event, cause);
        }

        @Override
        public void error(String event, @Nullable Throwable cause) {
            if (cause != null) {
                throw new AssertionError(event, cause);
            }
        }
    }
}
