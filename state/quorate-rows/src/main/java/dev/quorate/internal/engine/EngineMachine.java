package dev.quorate.internal.engine;

import dev.quorate.api.ShardedStateMachine;
import dev.quorate.api.StateScan;
import dev.quorate.api.Viewable;
import dev.quorate.internal.read.ExportRequest;
import dev.quorate.internal.read.GroupQuery;
import dev.quorate.internal.read.HeldViews;
import dev.quorate.internal.read.RecordedQuery;
import dev.quorate.internal.rows.engine.EngineReference;
import dev.quorate.internal.rows.keyspace.Status;
import dev.quorate.internal.rows.machine.FrozenRows;
import dev.quorate.internal.rows.machine.KvCheckpoint;
import dev.quorate.internal.rows.transfer.KeyCopy;
import dev.quorate.internal.rows.transfer.KeyExport;
import dev.quorate.internal.rows.transfer.ShardRows;
import dev.quorate.internal.rows.transfer.SnapshotRows;
import dev.quorate.internal.views.ViewHandle;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/// The state machine of a group whose rows are in an application's engine (rule H6).
public final class EngineMachine
        implements ShardedStateMachine, Viewable<ViewHandle>, HeldViews.Holder {
    private final EngineProgram program;
    private final GroupId group;
    private final EngineDirectories files;
    private final AtomicLong recordedBytes;
    private final RowLayout layout;
    private final KeyExport export = new KeyExport();

    /// The present engine, and earlier ones that views still read.
    private final List<OpenEngine> engines = new ArrayList<>();

    private volatile EngineState state;

    /// @param recordedBytes see [EngineReference#recordedBytes]
    EngineMachine(
            EngineProgram program,
            GroupId group,
            EngineDirectories files,
            AtomicLong recordedBytes) {
        this.program = program;
        this.group = group;
        this.files = files;
        this.recordedBytes = recordedBytes;
        layout = new RowLayout(group);
        state = open(files.current());
    }

    private EngineState open(Path directory) {
        OpenEngine engine = new OpenEngine(program, files, directory, layout);
        try {
            EngineState opened = new EngineState(program, engine, layout, group, recordedBytes);
            opened.recordings.open(opened);
            engines.removeIf(OpenEngine::isClosed);
            engines.add(engine);
            return opened;
        } catch (RuntimeException failure) {
            try (engine) {
                throw failure;
            }
        }
    }

    @Override
    public long durableApplied() {
        return state.committedIndex();
    }

    @Override
    public List<Bytes> apply(List<Command> commands) {
        return applyFirst(commands, Long.MAX_VALUE);
    }

    @Override
    public List<Bytes> applyFirst(List<Command> commands, long resultBytesMax) {
        // after a full disk, the same commands come again, but their earlier effects are undefined
        var _ = state.engine.call(own -> own);
        List<Bytes> results = new ArrayList<>();
        long bytes = 0;
        for (int i = 0; i < commands.size() && bytes < resultBytesMax; i++) {
            results.add(state.apply(commands.get(i)));
            bytes += results.getLast().length();
        }
        state.recordings.write(state);
        endIfIdle(state.status().stampMicros());
        if (state.engine.isCommitDue()) {
            state.commit();
        }
        return results;
    }

    private void endIfIdle(long nowMicros) {
        export.endIfIdle(nowMicros);
        state.recordings.endIfIdle(state, nowMicros);
    }

    @Override
    public Bytes query(Bytes query, QueryContext context) {
        if (!EngineProgram.isReserved(query)) {
            return state.engine.query(query);
        }
        state.engine.requireKept(0);
        endIfIdle(context.nowMicros());
        if (GroupQuery.decode(query) instanceof RecordedQuery recorded) {
            return state.recordings.answer(recorded, state);
        }
        if (ExportRequest.isOne(query)) {
            return export.answer(ExportRequest.decode(query), this::exported);
        }
        throw new IllegalArgumentException(
                "the query of an engine must not be empty, or begin with a byte from 0xFC to 0xFF");
    }

    private KeyExport.Frozen exported() {
        List<Bytes> first = new ArrayList<>();
        state.engine.scan(
                layout.start(0), layout.start(VShardId.COUNT), (row, _) -> !first.add(row));
        FrozenRows frozen = state.freeze();
        return new KeyExport.Frozen(
                frozen.status(), first.size(), frozen.view(), frozen.engine(), frozen.rows());
    }

    @Override
    public void holdViewsIn(HeldViews views) {
        export.holdViewsIn(views);
    }

    @Override
    public ViewHandle view() {
        state.engine.requireKept(0);
        return new Lent(state.freeze());
    }

    private record Lent(FrozenRows frozen) implements ViewHandle {
        @Override
        public Object content() {
            return ((EngineView) frozen.view()).content();
        }

        @Override
        public void close() {
            frozen.close();
        }
    }

    @Override
    public List<VShardId> vshardsOf(Bytes command) {
        return EngineProgram.isReserved(command)
                ? List.of()
                : program.commands().vshardsOf(command);
    }

    @Override
    public List<VShardId> vshardsOfQuery(Bytes query) {
        return EngineProgram.isReserved(query) ? List.of() : program.queries().vshardsOf(query);
    }

    @Override
    public Copy copy(VShardId vshard) {
        return new KeyCopy(
                vshard,
                state.engine,
                layout.rows,
                state,
                /* history= */ null,
                state.recordings::isArchived);
    }

    @Override
    public Bytes loading(Bytes piece, List<Remembered> results) {
        return ShardRows.loading(piece, results);
    }

    @Override
    public Bytes removing(VShardId vshard) {
        return ShardRows.removing(vshard);
    }

    @Override
    public List<String> backupFormats() {
        return List.of(ExportRequest.ENGINE, "rows in the format " + program.format());
    }

    @Override
    public List<Remembered> remembered() {
        return state.kept().all();
    }

    @Override
    public Checkpoint checkpoint() {
        return new KvCheckpoint(state.freeze());
    }

    @Override
    public StateScan scan() {
        return new EngineScan(state.freeze(), layout);
    }

    @Override
    public String damage() {
        return state.engine.damage();
    }

    /// Loads the rows into a new engine, which may commit in between, and then renames its
    /// directory.
    @Override
    public void restore(long index, SnapshotReader in) {
        Path loaded;
        try {
            load(index, new SnapshotRows.RowReader(in));
            loaded = files.finishLoad();
        } finally {
            files.cancelLoad();
        }
        EngineState earlier = state;
        state = open(loaded);
        earlier.engine.replaced();
        earlier.release();
    }

    private void load(long index, SnapshotRows.RowReader reader) {
        try (OpenEngine engine = new OpenEngine(program, files, files.beginLoad(), layout)) {
            for (var row = reader.next(); row != null; row = reader.next()) {
                engine.store(layout.rows.withSuffix(row.key()), row.value());
                engine.count((long) row.key().length() + row.value().length());
                if (engine.isCommitDue()) {
                    engine.flush(0);
                }
            }
            Bytes stored = engine.get(layout.rows.status());
            engine.store(
                    layout.rows.status(),
                    (stored == null ? Status.NEW : Status.decode(stored)).at(index).encode());
            engine.flush(0);
        }
    }

    @Override
    public void flush() {
        state.commit();
    }

    @Override
    public void destroy() {
        close();
        files.remove();
    }

    @Override
    public void close() {
        export.close();
        state.release();
        engines.forEach(OpenEngine::close);
    }

    boolean isClosed() {
        return state.engine.isClosed();
    }

    @Override
    public String toString() {
        return "engine of " + group;
    }
}
