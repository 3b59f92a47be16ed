package dev.quorate.internal.kvsim.cluster;

import dev.quorate.api.StateScan;
import dev.quorate.api.TransactionStep;
import dev.quorate.api.TransactionalStateMachine;
import dev.quorate.internal.read.ExportRequest;
import dev.quorate.internal.read.HeldViews;
import dev.quorate.internal.rows.engine.EngineReference;
import dev.quorate.internal.rows.keyspace.KeyChanges;
import dev.quorate.internal.rows.machine.RowMachine;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.StoredMachine;
import dev.quorate.internal.storage.snapshot.SnapshotReader;
import dev.quorate.internal.transaction.KeyedQueries;
import dev.quorate.internal.transaction.LockSet;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardId;
import java.util.List;
import java.util.function.Function;

/// The production state machine of the store, with its buffer and cache, on a [SimEngine]. Reports
/// what it applies.
public class StoreMachine
        implements StoredMachine, TransactionalStateMachine, KeyedQueries, HeldViews.Holder {
    /// Sizes that are small enough for a few keys to overflow the buffers and to need many steps of
    /// clean-up.
    public record Sizes(long bufferBytes, int sweepMax, int burstBytesMax) {
        public Sizes(long bufferBytes, int sweepMax) {
            this(bufferBytes, sweepMax, KeyChanges.BURST_BYTES_MAX);
        }
    }

    /// Observes all replicas.
    public interface Observer {
        /// Observes nothing.
        Observer NONE = new Observer() {};

        default void applied(GroupId group, Command command, Bytes result) {}

        /// A replica keeps its state for a backup.
        default void exported(long number) {}
    }

    private final GroupId group;
    private final Sizes sizes;
    private final Observer observer;
    private final SimEngine engine;
    private RowMachine store;
    private final Function<RowMachine.Setup, RowMachine> firstProgram;
    private long appliedIndex;

    /// Log time of the last command that this process has applied.
    public long appliedMicros;

    public StoreMachine(
            GroupId group,
            Sizes sizes,
            Observer observer,
            SimEngine engine,
            Function<RowMachine.Setup, RowMachine> program) {
        this.group = group;
        this.sizes = sizes;
        this.observer = observer;
        this.engine = engine;
        firstProgram = program;
        run(program);
    }

    /// Opens the rows with a program.
    public final void run(Function<RowMachine.Setup, RowMachine> program) {
        store =
                program.apply(
                        new RowMachine.Setup(
                                EngineReference.first(engine, () -> {}, sizes.bufferBytes()),
                                group,
                                /* files= */ null,
                                sizes.sweepMax(),
                                sizes.burstBytesMax()));
    }

    public final RowMachine machine() {
        return store;
    }

    /// The same replica on what a crash has left.
    public StoreMachine on(SimEngine found) {
        return new StoreMachine(group, sizes, observer, found, firstProgram);
    }

    public SimEngine engine() {
        return engine;
    }

    @Override
    public StoredMachine crashed(Prng random) {
        return on(engine.without(random.nextInt(engine.volatileWrites() + 1)));
    }

    @Override
    public StoredMachine copy() {
        return on(engine.without(engine.volatileWrites()));
    }

    @Override
    public StoredMachine restarted() {
        // a checkpoint writes the buffer to the engine
        store.checkpoint().close();
        return on(engine.without(0));
    }

    @Override
    public boolean hasToLose() {
        return appliedIndex > durableApplied();
    }

    @Override
    public long stateHash() {
        return StoredRows.of(this).hash();
    }

    @Override
    public List<Bytes> apply(List<Command> commands) {
        List<Bytes> results = store.apply(commands);
        for (int i = 0; i < results.size(); i++) {
            observer.applied(group, commands.get(i), results.get(i));
            appliedIndex = commands.get(i).index();
            appliedMicros = commands.get(i).stampMicros();
        }
        return results;
    }

    @Override
    public Bytes query(Bytes query, QueryContext context) {
        if (ExportRequest.isOne(query)
                && ExportRequest.decode(query) instanceof ExportRequest.Open(long number)) {
            observer.exported(number);
        }
        return store.query(query, context);
    }

    @Override
    public void holdViewsIn(HeldViews views) {
        store.holdViewsIn(views);
    }

    @Override
    public long durableApplied() {
        return store.durableApplied();
    }

    @Override
    public long tickAtMicros() {
        return store.tickAtMicros();
    }

    @Override
    public boolean limitsTicks() {
        return store.limitsTicks();
    }

    @Override
    public List<Remembered> remembered() {
        return store.remembered();
    }

    @Override
    public StateScan scan() {
        return store.scan();
    }

    @Override
    public Checkpoint checkpoint() {
        return store.checkpoint();
    }

    @Override
    public void restore(long index, SnapshotReader in) {
        store.restore(index, in);
    }

    @Override
    public void destroy() {
        store.destroy();
    }

    @Override
    public void prepareFlush() {
        store.prepareFlush();
    }

    @Override
    public boolean startFlush() {
        return store.startFlush();
    }

    @Override
    public void flush() {
        store.flush();
    }

    @Override
    public void close() {
        store.close();
    }

    @Override
    public List<VShardId> vshardsOf(Bytes command) {
        return store.vshardsOf(command);
    }

    @Override
    public List<VShardId> vshardsOfQuery(Bytes query) {
        return store.vshardsOfQuery(query);
    }

    @Override
    public boolean needsTick(long stampMicros) {
        return store.needsTick(stampMicros);
    }

    @Override
    public SlotSet slotsOf(Bytes command) {
        return store.slotsOf(command);
    }

    @Override
    public SlotSet slotsOfQuery(Bytes query) {
        return store.slotsOfQuery(query);
    }

    @Override
    public LockSet locksOfQuery(Bytes query) {
        return store.locksOfQuery(query);
    }

    @Override
    public Bytes transacting(TransactionStep step) {
        return store.transacting(step);
    }

    @Override
    public Copy copy(VShardId vshard) {
        return store.copy(vshard);
    }

    @Override
    public Bytes loading(Bytes piece, List<Remembered> results) {
        return store.loading(piece, results);
    }

    @Override
    public List<String> backupFormats() {
        return store.backupFormats();
    }

    @Override
    public Bytes removing(VShardId vshard) {
        return store.removing(vshard);
    }
}
