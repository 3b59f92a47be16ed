package dev.quorate.internal.rows.machine;

import dev.quorate.api.StateScan;
import dev.quorate.api.StorageFull;
import dev.quorate.api.TransactionStep;
import dev.quorate.api.TransactionalStateMachine;
import dev.quorate.api.UnknownCommand;
import dev.quorate.internal.backup.ArchiveTick;
import dev.quorate.internal.effect.EffectCommands;
import dev.quorate.internal.effect.Revision;
import dev.quorate.internal.entity.wire.EntityRequest;
import dev.quorate.internal.machine.GoneBack;
import dev.quorate.internal.read.ExportRequest;
import dev.quorate.internal.read.GroupQuery;
import dev.quorate.internal.read.HeldViews;
import dev.quorate.internal.read.RecordedQuery;
import dev.quorate.internal.rows.engine.Engine;
import dev.quorate.internal.rows.engine.EngineReference;
import dev.quorate.internal.rows.engine.WriteSet;
import dev.quorate.internal.rows.keyspace.Generations;
import dev.quorate.internal.rows.keyspace.KeyChanges;
import dev.quorate.internal.rows.keyspace.KeyMarks;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.internal.rows.keyspace.Rows;
import dev.quorate.internal.rows.keyspace.SavedChanges;
import dev.quorate.internal.rows.keyspace.Status;
import dev.quorate.internal.rows.keyspace.Work;
import dev.quorate.internal.rows.transfer.ChangeRecording;
import dev.quorate.internal.rows.transfer.KeyCopy;
import dev.quorate.internal.rows.transfer.KeyExport;
import dev.quorate.internal.rows.transfer.Recordings;
import dev.quorate.internal.rows.transfer.RowEffect;
import dev.quorate.internal.rows.transfer.RowQuery;
import dev.quorate.internal.rows.transfer.RowReplies;
import dev.quorate.internal.rows.transfer.RowWrites;
import dev.quorate.internal.rows.transfer.ShardRows;
import dev.quorate.internal.rows.transfer.SnapshotRows;
import dev.quorate.internal.rows.transfer.StateFile;
import dev.quorate.internal.storage.Disk;
import dev.quorate.internal.storage.snapshot.SnapshotReader;
import dev.quorate.internal.transaction.KeyedQueries;
import dev.quorate.internal.transaction.LockSet;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import dev.quorate.types.MalformedBytes;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// State machine that holds the rows of one group. It moves, saves, archives and checks them; its
/// [RowProgram]s give commands and queries their meaning.
///
/// Time comes from the log (rule R14): a key expires when an entry stamped at or after its expiry
/// time is applied. Expired keys are removed before the entry takes effect, so the result does not
/// depend on how entries are split into batches.
public class RowMachine implements TransactionalStateMachine, KeyedQueries, HeldViews.Holder {
    /// Most expired keys that one entry removes; later entries remove the rest.
    public static final int SWEEP_MAX = 1_000;

    /// First byte of the command that executes a [TransactionStep]; it is in no log.
    private static final byte TRANSACTING = -2;

    private final EngineReference engineReference;
    private final Engine engine;
    private final Generations generations;
    private final GroupId group;
    private final int sweepMax;
    private final @Nullable StateFile file;
    private final KeyChanges changes;
    private final KeyExport export = new KeyExport();
    private final Recordings recordings;
    private final List<Function<Keyspace, RowProgram>> factories;
    private volatile Keyspace keys;
    private List<RowProgram> programs;
    private long durableApplied;

    /// The last entry that the next flush, or the one that was started, makes durable, and its last
    /// write.
    private long preparedIndex;

    private long preparedWrite;

    /// What the present entry asks of the archive's recording.
    private Recording recording = Recording.UNCHANGED;

    private enum Recording {
        UNCHANGED,
        /// A piece of a move comes from a group that records, so this one must, too.
        BEGINS_WITH_ARRIVAL
    }

    private List<Bytes> interrupted = List.of();

    /// The storage of a machine, and sizes that a simulator reduces to reach every stage with few
    /// keys.
    ///
    /// @param engine closed together with the machine
    /// @param files directory for state files, used by engines without persistence; null for none
    /// @param sweepMax rows that one entry removes; equal on all replicas
    /// @param burstBytesMax see [KeyChanges#BURST_BYTES_MAX]
    public record Setup(
            EngineReference engine,
            GroupId group,
            @Nullable Disk files,
            int sweepMax,
            int burstBytesMax) {
        /// With the sizes of a real node.
        public Setup(EngineReference engine, GroupId group, @Nullable Disk files) {
            this(engine, group, files, SWEEP_MAX, KeyChanges.BURST_BYTES_MAX);
        }
    }

    /// Opens the group's rows.
    ///
    /// @param factories a request goes to the first program that accepts it
    protected RowMachine(Setup setup, List<Function<Keyspace, RowProgram>> factories) {
        this.factories = factories;
        changes = new KeyChanges(setup.burstBytesMax());
        sweepMax = setup.sweepMax();
        engineReference = setup.engine();
        engine = engineReference.buffered();
        group = setup.group();
        Disk files = setup.files();
        this.generations = new Generations(engine, group);
        this.recordings = new Recordings(engineReference, engine, group);

        if (engine.persistent()) {
            file = null;
            generations.dropOthers();
            // rows written by an earlier state machine of this process may not be durable yet
            engine.flush(engine.lastWrite());
        } else {
            file = files == null ? null : new StateFile(files, group);
            generations.removeAll();
            if (file != null) {
                file.load(in -> load(in, 0));
            }
        }
        keys = new Keyspace(engine, generations.current(), changes);
        recordings.open(keys);
        programs = programsOn(keys, factories);
        durableApplied = keys.status().index();
        changes.begin(durableApplied);
        SavedChanges.load(engine, group, durableApplied, changes);
    }

    private static List<RowProgram> programsOn(
            Keyspace keys, List<Function<Keyspace, RowProgram>> factories) {
        return factories.stream().map(factory -> factory.apply(keys)).toList();
    }

    @Override
    public void holdViewsIn(HeldViews views) {
        export.holdViewsIn(views);
        views.offerRows(this::freeze);
    }

    @Override
    public long durableApplied() {
        if (preparedIndex > durableApplied && engine.isDurable(preparedWrite)) {
            durableApplied = preparedIndex;
        }
        return durableApplied;
    }

    @Override
    public List<Bytes> apply(List<Command> commands) {
        return applyFirst(commands, Long.MAX_VALUE);
    }

    @Override
    public List<Bytes> applyFirst(List<Command> commands, long resultBytesMax) {
        // after a call that ran out of space, commands that were written are not applied again
        int done = 0;
        while (done < interrupted.size() && commands.get(done).index() <= keys.status().index()) {
            done++;
        }
        List<Bytes> results = new ArrayList<>(interrupted.subList(0, done));
        long bytes = 0;
        try {
            for (Command command : commands.subList(done, commands.size())) {
                if (recordings.isArchived()) {
                    keys.holdWrites();
                }
                results.add(apply(command));
                write(ArchiveTick.in(command.command()));
                bytes += results.getLast().length();
                if (bytes >= resultBytesMax) {
                    break;
                }
            }
            if (done < commands.size()) {
                recordings.write(keys);
            }
            changes.written(keys.status().index());
            // no part of the state; queries may never come again
            endIfIdle(keys.status().stampMicros());
        } catch (StorageFull none) {
            keys.undo();
            changes.written(keys.status().index());
            interrupted = results;
            throw none;
        }
        interrupted = List.of();
        return results;
    }

    /// Writes an applied entry if that is due, and begins, trims or ends the recording.
    private void write(@Nullable ArchiveTick tick) {
        boolean isArrival = recording == Recording.BEGINS_WITH_ARRIVAL;
        boolean isRecorded = tick != null || isArrival || recordings.changes() != null;
        if (isRecorded) {
            keys.holdWrites();
        }
        if (keys.work().isWriteDue() || keys.isPartlyWritten() || isRecorded) {
            keys.write();
            changes.written(keys.status().index());
        }
        if (isRecorded) {
            recording = Recording.UNCHANGED;
            recordings.applied(tick, isArrival, keys);
            if (recordings.isWriteDue() || !recordings.isArchived()) {
                recordings.write(keys);
            }
        }
    }

    private void endIfIdle(long nowMicros) {
        export.endIfIdle(nowMicros);
        recordings.endIfIdle(keys, nowMicros);
    }

    private Bytes apply(Command command) {
        Status status = keys.status();
        if (command.index() <= status.index() || command.stampMicros() <= status.stampMicros()) {
            throw new IllegalStateException(
                    "entry "
                            + command.index()
                            + " stamped "
                            + command.stampMicros()
                            + " after entry "
                            + status.index()
                            + " stamped "
                            + status.stampMicros());
        }
        changes.next(command.index(), command.stampMicros());
        TransactionStep step = stepOf(command.command());
        ChangeRecording recorded = recordings.changes();
        if (recorded != null) {
            recorded.next(command);
        }
        keys.beginEntry(command.stampMicros());
        keys.sweep(command.stampMicros(), sweepMax);
        keys.sweepFields(sweepMax);
        command.forget().forEach(keys.kept()::forget);
        keys.work().begin(Work.STEPS_MAX);
        Bytes result = Bytes.EMPTY;
        if (step != null) {
            if (recorded != null) {
                recorded.transacting(step, keys.unwrittenRows(), this::slotsOf);
            }
            transact(step, command);
        } else if (ShardRows.isCommand(command.command())) {
            result =
                    ShardRows.execute(
                            command.command(),
                            new MovedKeys(
                                    keys,
                                    sweepMax,
                                    () -> recording = Recording.BEGINS_WITH_ARRIVAL));
        } else if (!command.command().isEmpty() && ArchiveTick.in(command.command()) == null) {
            result = execute(command);
        }
        Bytes name = EffectCommands.isStale(result) ? null : command.rememberAs();
        if (name != null) {
            keys.kept().remember(name, result);
            recordings.ownership().kept(name);
        }
        keys.replaced(command.forget(), name);
        if (command.command().isEmpty()
                && name == null
                && !keys.entities().revisions().isMarked()
                && keys.entities().due(command.stampMicros()) != null) {
            programs.getFirst().fireTimers(command.stampMicros(), sweepMax);
        }
        keys.applied(command.index(), command.stampMicros());
        return result;
    }

    /// The step in a command from [#transacting]; null for any other command.
    public static @Nullable TransactionStep stepOf(Bytes command) {
        if (command.isEmpty() || command.at(0) != TRANSACTING) {
            return null;
        }
        BytesReader in = new BytesReader(command);
        in.u8();
        return TransactionStep.read(in);
    }

    private void transact(TransactionStep step, Command entry) {
        for (Bytes write : step.writes()) {
            keys.work().begin(Work.STEPS_MAX);
            BytesReader rows = RowWrites.body(write);
            if (rows == null) {
                execute(new Command(entry.index(), entry.stampMicros(), write));
            } else {
                RowWrites.apply(rows, keys, changes);
            }
        }
        keys.transacted(step, entry.forget());
    }

    private Bytes execute(Command command) {
        if (RowEffect.isCommand(command.command())) {
            Bytes result = RowEffect.apply(command, keys);
            Revision revision = RowEffect.revisionOf(command.command());
            if (revision != null && !EffectCommands.isStale(result)) {
                effectApplied(revision);
            }
            return result;
        }
        if (EntityRequest.isOne(command.command()) && keys.entities().revisions().isMarked()) {
            return EffectCommands.STALE;
        }
        RowProgram program = programOf(command.command());
        if (program != null) {
            return program.apply(command);
        }
        if (RowWrites.body(command.command()) != null) {
            return Bytes.EMPTY; // valid only within a transaction
        }
        throw new UnknownCommand(
                "entry "
                        + command.index()
                        + " is a command of another program than this node runs");
    }

    private @Nullable RowProgram programOf(Bytes request) {
        for (RowProgram program : programs) {
            if (program.accepts(request)) {
                return program;
            }
        }
        return null;
    }

    /// Called after the rows of an effect are stored.
    protected void effectApplied(Revision revision) {}

    /// Checks that the rows which were read since the last entry are those of this state.
    ///
    /// @throws GoneBack if the engine has lost writes
    protected final void requireKept() {
        engine.requireKept(keys.lastWrite());
    }

    /// Makes new ids of marks durable, so that an index of idle rows outlasts a restart. Without
    /// room, a later entry stores them.
    protected final void saveMarks(KeyMarks marks) {
        if (marks.hasNewIds() && engine.persistent() && keys.entities().count() > 0) {
            try {
                keys.write();
                engine.flush(keys.lastWrite());
            } catch (StorageFull _) {
                keys.undo();
            }
        }
    }

    /// Removes the marks of a program that had indexes, if there is room for that.
    protected final void removeMarks() {
        try {
            KeyMarks.remove(engine, group);
        } catch (StorageFull _) {
            // they cover no later entry, so no index relies on them
        }
    }

    /// Whether it keeps changes for the archive that are as old as this log time.
    public final boolean recordsChangesUpTo(long micros) {
        return recordings.hasChangesUpTo(micros);
    }

    /// Drops the events that name erased entities, and those that its last stop has saved.
    public final void forgetErasures() {
        changes.forgetErasures();
        SavedChanges.remove(engine, group);
    }

    /// Whether the rows outlast a restart, with their marks.
    protected final boolean isPersistent() {
        return engine.persistent();
    }

    /// The present state; a snapshot replaces it.
    protected final Keyspace keys() {
        return keys;
    }

    @Override
    public Bytes query(Bytes query, QueryContext context) {
        // after a restart the node's log time may be behind the rows, and expired keys must not
        // reappear
        endIfIdle(context.nowMicros());
        long logMicros = Math.max(context.appliedMicros(), keys.status().stampMicros());
        try {
            if (ExportRequest.isOne(query)) {
                engine.requireKept(keys.lastWrite());
                return export.answer(ExportRequest.decode(query), this::exported);
            }
            if (GroupQuery.decode(query) instanceof RecordedQuery recorded) {
                engine.requireKept(keys.lastWrite());
                return recordings.answer(recorded, keys);
            }
            RowQuery rows = RowQuery.of(query);
            if (rows != null) {
                Bytes found = RowReplies.answer(rows, engine, keys, logMicros);
                engine.requireKept(keys.lastWrite());
                return found;
            }
        } catch (MalformedBytes _) {
            // the program reports it in its own format
        }
        RowProgram program = programOf(query);
        if (program == null) {
            throw new IllegalArgumentException(
                    "the query is one of another program than this node runs");
        }
        Bytes reply = program.query(query, logMicros, context.nowMicros());
        engine.requireKept(keys.lastWrite());
        return reply;
    }

    private KeyExport.Frozen exported() {
        return new KeyExport.Frozen(
                keys.status(),
                keys.status().keys() + keys.entities().count(),
                engine.view(),
                engineReference.another(),
                generations.current());
    }

    @Override
    public List<VShardId> vshardsOf(Bytes command) {
        try {
            if (isOfEntities(command)) {
                return slotsOf(command).vshards();
            }
            RowProgram program = programOf(command);
            return program == null ? List.of() : program.vshardsOf(command);
        } catch (MalformedBytes _) {
            return List.of();
        }
    }

    @Override
    public List<VShardId> vshardsOfQuery(Bytes query) {
        try {
            BytesReader rows = RowQuery.body(query);
            if (rows != null) {
                return List.of(KeySlot.vshardOfSlot(RowWrites.slotOf(rows)));
            }
            RowProgram program = programOf(query);
            return program == null ? List.of() : program.vshardsOfQuery(query);
        } catch (MalformedBytes _) {
            return List.of();
        }
    }

    @Override
    public SlotSet slotsOf(Bytes command) {
        try {
            if (isOfEntities(command)) {
                return slotsOfEntity(command);
            }
            BytesReader rows = RowWrites.body(command);
            if (rows != null) {
                return SlotSet.of(RowWrites.slotOf(rows));
            }
            RowProgram program = programOf(command);
            return program == null ? SlotSet.NONE : program.slotsOf(command);
        } catch (MalformedBytes _) {
            return SlotSet.NONE;
        }
    }

    /// After the marker these need no program, so a recovery can replay them without classes.
    private static boolean isOfEntities(Bytes command) {
        return RowEffect.isCommand(command) || EntityRequest.isOne(command);
    }

    private static SlotSet slotsOfEntity(Bytes command) {
        if (EntityRequest.isOne(command)) {
            return SlotSet.of(EntityRequest.slotOf(command));
        }
        return SlotSet.of(
                RowEffect.slotsOf(command).stream().mapToInt(RowEffect.Slot::number).toArray());
    }

    @Override
    public SlotSet slotsOfQuery(Bytes query) {
        return locksOfQuery(query).slots();
    }

    @Override
    public LockSet locksOfQuery(Bytes query) {
        try {
            BytesReader rows = RowQuery.body(query);
            if (rows != null) {
                return LockSet.of(SlotSet.of(RowWrites.slotOf(rows)));
            }
            RowProgram program = ExportRequest.isOne(query) ? null : programOf(query);
            return program == null ? LockSet.NONE : program.locksOfQuery(query);
        } catch (MalformedBytes _) {
            return LockSet.NONE;
        }
    }

    @Override
    public Bytes transacting(TransactionStep step) {
        return step.writeTo(new BytesWriter().u8(TRANSACTING)).finish();
    }

    @Override
    public Copy copy(VShardId vshard) {
        return new KeyCopy(
                vshard, engine, generations.current(), keys, changes, recordings::isArchived);
    }

    @Override
    public Bytes loading(Bytes piece, List<Remembered> results) {
        return ShardRows.loading(piece, results);
    }

    @Override
    public List<String> backupFormats() {
        return programs.stream().flatMap(program -> program.backupFormats().stream()).toList();
    }

    @Override
    public Bytes removing(VShardId vshard) {
        return ShardRows.removing(vshard);
    }

    @Override
    public boolean needsTick(long stampMicros) {
        return keys.hasRemains() || !keys.expired(stampMicros, 0).isEmpty();
    }

    @Override
    public long tickAtMicros() {
        return keys.hasRemains()
                ? 0
                : Math.min(keys.firstExpiryMicros(), keys.entities().firstTimerMicros());
    }

    @Override
    public boolean limitsTicks() {
        return true;
    }

    @Override
    public List<Remembered> remembered() {
        return keys.kept().all();
    }

    @Override
    public Checkpoint checkpoint() {
        return new KvCheckpoint(freeze());
    }

    /// The rows at this moment.
    protected final FrozenRows freeze() {
        FrozenRows frozen =
                new FrozenRows(
                        generations.current(),
                        keys.status(),
                        engine.view(),
                        engineReference.another());
        try {
            engine.requireKept(keys.lastWrite());
            return frozen;
        } catch (GoneBack back) {
            frozen.close();
            throw back;
        }
    }

    /// The present rows, for a reader that has its own way to them.
    protected final FrozenRows rowsThrough(Engine.View access) {
        return new FrozenRows(keys.rows(), keys.status(), access, anotherReference());
    }

    /// The engine without the group's buffer; the caller closes the reference.
    protected final EngineReference anotherReference() {
        return engineReference.another();
    }

    @Override
    public StateScan scan() {
        return new KvScan(freeze());
    }

    /// Loads the rows under an unused generation, then switches to this generation and stores its
    /// index in one flushed write, and removes the old rows last (rule R4). A crash before the
    /// flush leaves the old state, and rows that are removed at the next start.
    @Override
    public void restore(long index, SnapshotReader in) {
        load(in, index);
        recordings.end(keys);
        keys = new Keyspace(engine, generations.current(), changes);
        recordings.open(keys);
        programs = programsOn(keys, factories);
        if (file != null) {
            save(file);
        }
        durableApplied = engine.persistent() || file != null ? index : 0;
        preparedIndex = 0;
        changes.begin(index);
        generations.dropOthers();
    }

    /// Replaces the state by the content of a snapshot, durably if the engine is persistent.
    ///
    /// @param index log index of the snapshot; higher than that of its last command if entries
    ///   without commands followed
    private void load(SnapshotReader in, long index) {
        // removals must be durable before their generation is used again
        engine.flush(engine.lastWrite());
        Rows rows = generations.unused();
        SnapshotRows.RowReader reader = new SnapshotRows.RowReader(in);
        try (Engine.Load load = engine.load()) {
            SnapshotRows.RowReader.Row row = reader.next();
            while (row != null) {
                load.add(rows.withSuffix(row.key()), row.value());
                row = reader.next();
            }
            load.finish();
        }
        Bytes stored = engine.get(rows.status());
        Status status = stored == null ? Status.NEW : Status.decode(stored);
        if (index > 0 && status.index() > index) {
            throw new IllegalStateException(
                    "the snapshot at %d includes the later entry %d"
                            .formatted(index, status.index()));
        }
        WriteSet change = new WriteSet();
        change.put(rows.status(), status.at(Math.max(index, status.index())).encode());
        generations.makeCurrent(change, rows);
        engine.flush(engine.write(change));
    }

    @Override
    public void destroy() {
        if (file != null) {
            file.delete();
        }
        recordings.release(keys);
        generations.removeAll();
        durableApplied = 0;
        preparedIndex = 0;
    }

    @Override
    public void prepareFlush() {
        // if more is prepared than durable, the last flush has not ended
        if (engine.persistent() && durableApplied() >= preparedIndex) {
            engine.writeOut();
            preparedIndex = keys.status().index();
            preparedWrite = keys.lastWrite();
        }
    }

    @Override
    public void flush() {
        if (engine.persistent()) {
            long reached = keys.status().index();
            engine.flush(keys.lastWrite());
            durableApplied = reached;
        } else if (file != null && file.isDue(keys.writtenBytes())) {
            save(file);
        }
    }

    @Override
    public boolean startFlush() {
        if (!engine.persistent()) {
            flush();
            return true;
        }
        if (durableApplied() >= preparedIndex) {
            prepareFlush(); // has failed before, or there was nothing to write
        }
        if (durableApplied == 0) {
            engine.flush(preparedWrite); // an index of 0 would say that this machine keeps nothing
        } else {
            engine.startFlush(preparedWrite);
        }
        return durableApplied() >= keys.status().index();
    }

    private void save(StateFile target) {
        long reached = keys.status().index();
        try (Checkpoint checkpoint = checkpoint()) {
            target.save(checkpoint, keys.writtenBytes());
        }
        durableApplied = reached;
    }

    @Override
    public void close() {
        SavedChanges.save(engine, group, keys, changes);
        recordings.release(keys);
        export.close();
        engineReference.close();
    }

    @Override
    public String toString() {
        return "keys of " + group;
    }
}
