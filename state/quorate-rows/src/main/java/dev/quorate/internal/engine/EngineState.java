package dev.quorate.internal.engine;

import dev.quorate.api.StateMachine;
import dev.quorate.engine.RowEngine;
import dev.quorate.internal.backup.ArchiveTick;
import dev.quorate.internal.rows.engine.EngineReference;
import dev.quorate.internal.rows.engine.WriteSet;
import dev.quorate.internal.rows.keyspace.KeptRows;
import dev.quorate.internal.rows.keyspace.KeyChanges;
import dev.quorate.internal.rows.keyspace.ObservedRows;
import dev.quorate.internal.rows.keyspace.RowObserver;
import dev.quorate.internal.rows.keyspace.Rows;
import dev.quorate.internal.rows.keyspace.Status;
import dev.quorate.internal.rows.machine.FrozenRows;
import dev.quorate.internal.rows.transfer.ChangeRecording;
import dev.quorate.internal.rows.transfer.Recordings;
import dev.quorate.internal.rows.transfer.ShardRows;
import dev.quorate.internal.types.PrintableText;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The state in one open engine: applies entries to it, and reports the changed rows to moves and
/// to the archive. One lane owns it.
final class EngineState implements ObservedRows, ShardRows.Target {
    /// What one command removes of a vShard that has left.
    private static final int REMOVED_ROWS_MAX = 1_000;

    private static final int REMOVED_BYTES_MAX = 4 << 20;

    final OpenEngine engine;
    final Recordings recordings;

    private final EngineProgram program;
    private final RowLayout layout;
    private final EngineReference reference;
    private final KeptRows kept;
    private final NamingAudit audit;
    private final List<RowObserver> observers = new ArrayList<>();
    private Status status;
    private long committedIndex;
    private boolean isArrival;

    /// @param recordedBytes see [EngineReference#recordedBytes]
    EngineState(
            EngineProgram program,
            OpenEngine engine,
            RowLayout layout,
            GroupId group,
            AtomicLong recordedBytes) {
        this.program = program;
        this.engine = engine;
        this.layout = layout;
        reference = EngineReference.first(engine, recordedBytes);
        kept = new KeptRows(engine, layout.rows, engine::pending);
        audit = new NamingAudit(engine, layout);
        Bytes stored = engine.get(layout.rows.status());
        status = stored == null ? Status.NEW : Status.decode(stored);
        committedIndex = status.index();
        recordings = new Recordings(reference, engine, group);
    }

    Bytes apply(StateMachine.Command entry) {
        Bytes command = entry.command();
        ChangeRecording recorded = recordings.changes();
        if (recorded != null) {
            recorded.next(entry);
        }
        entry.forget().forEach(kept::forget);
        isArrival = false;
        Bytes result = Bytes.EMPTY;
        if (ShardRows.isCommand(command)) {
            result = ShardRows.execute(command, this);
        } else if (!EngineProgram.isReserved(command)) {
            result = execute(entry);
        }
        Bytes name = entry.rememberAs();
        if (name != null) {
            kept.remember(name, result);
            recordings.ownership().kept(name);
        }
        status = new Status(entry.index(), entry.stampMicros(), 0);
        engine.count((long) command.length() + result.length());
        recordings.applied(ArchiveTick.in(command), isArrival, this);
        if (recordings.isWriteDue()) {
            recordings.write(this);
        }
        return result;
    }

    private Bytes execute(StateMachine.Command entry) {
        Run run = new Run(entry, program.commands().vshardsOf(entry.command()));
        audit.begin(run.vshards);
        Bytes result =
                engine.call(own ->
                        Objects.requireNonNull(
                                own.execute(entry.command(), run),
                                "execute() of the engine returned null"));
        Bytes unnamed = audit.end();
        if (unnamed != null) {
            throw run.broken(
                    unnamed,
                    "which it has not named: call Execution.changed for each row that it inserts,"
                            + " changes or removes");
        }
        if (run.foreign != null) {
            throw run.broken(
                    run.foreign,
                    "which is none of its vShards: name that one in the router, or leave the row"
                            + " alone");
        }
        for (Bytes row : run.changed) {
            // copies read the row themselves, later
            report(row, recordings.isArchived() ? engine.get(row) : null);
        }
        return result;
    }

    /// The execution of one command.
    private final class Run implements RowEngine.Execution {
        private final StateMachine.Command entry;
        private final List<VShardId> vshards;
        private final BitSet allowed = new BitSet();
        private final Set<Bytes> changed = new LinkedHashSet<>();
        private @Nullable Bytes foreign;

        Run(StateMachine.Command entry, List<VShardId> vshards) {
            this.entry = entry;
            this.vshards = vshards;
            vshards.forEach(one -> allowed.set(one.value()));
        }

        @Override
        public long stampMicros() {
            return entry.stampMicros();
        }

        @Override
        public void changed(int vshard, Bytes key) {
            boolean isAllowed = allowed.get(vshard);
            if (isAllowed && observers.isEmpty() && !audit.isOn()) {
                return;
            }
            Bytes row = layout.rows.dataFrom(vshard, key);
            audit.named(row);
            changed.add(row);
            foreign = isAllowed ? foreign : row;
        }

        IllegalStateException broken(Bytes row, String how) {
            return new IllegalStateException(
                    "the command of entry %d has changed the row %s in vShard %d, %s. Nothing is lost: restart the node with a corrected engine"
                            .formatted(
                                    entry.index(),
                                    PrintableText.line(Rows.keyOfData(row).toUtf8()),
                                    Rows.shardOf(row),
                                    how));
        }
    }

    private void report(Bytes row, @Nullable Bytes value) {
        for (RowObserver observer : observers) {
            observer.changed(row, Optional.ofNullable(value));
        }
    }

    @Override
    public void load(Bytes suffix, @Nullable Bytes value) {
        Bytes row = layout.rows.withSuffix(suffix);
        engine.store(row, value);
        report(row, value);
    }

    @Override
    public boolean remove(VShardId vshard) {
        List<Bytes> some = new ArrayList<>();
        long[] bytes = {0};
        BooleanSupplier hasRoom =
                () -> some.size() < REMOVED_ROWS_MAX && bytes[0] < REMOVED_BYTES_MAX;
        engine.scan(
                layout.start(vshard.value()),
                layout.start(vshard.value() + 1),
                (row, value) -> {
                    some.add(Rows.suffix(row));
                    bytes[0] += value.length();
                    return hasRoom.getAsBoolean();
                });
        some.forEach(suffix -> load(suffix, null));
        engine.count(bytes[0]);
        return !hasRoom.getAsBoolean();
    }

    /// Makes all applied entries durable, with their index (rule R3).
    void commit() {
        if (status.index() > committedIndex) {
            engine.pending().put(layout.rows.status(), status.encode());
            engine.flush(0);
            committedIndex = status.index();
        }
    }

    long committedIndex() {
        return committedIndex;
    }

    /// The rows at this moment. Its view is an [EngineView].
    FrozenRows freeze() {
        commit();
        return new FrozenRows(layout.rows, status, engine.view(), reference.another());
    }

    /// Ends this state. Its engine stays open until its last view is closed.
    void release() {
        recordings.release(this);
        reference.close();
    }

    @Override
    public @Nullable KeyChanges history() {
        return null;
    }

    @Override
    public void arrivesArchived() {
        isArrival = true;
    }

    @Override
    public Status status() {
        return status;
    }

    @Override
    public KeptRows kept() {
        return kept;
    }

    @Override
    public long oldestLockMicros() {
        return Long.MAX_VALUE;
    }

    @Override
    public void observe(RowObserver observer) {
        observers.add(observer);
    }

    @Override
    public void ignore(RowObserver observer) {
        observers.remove(observer);
    }

    @Override
    public void writeWith(WriteSet others) {
        engine.write(others);
    }
}
