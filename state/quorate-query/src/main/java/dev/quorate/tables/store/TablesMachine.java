package dev.quorate.tables.store;

import dev.quorate.api.MaskedReader;
import dev.quorate.api.StateExport;
import dev.quorate.api.StateScan;
import dev.quorate.api.TransactionStep;
import dev.quorate.api.TransactionalStateMachine;
import dev.quorate.api.UnloadableState;
import dev.quorate.api.Viewable;
import dev.quorate.internal.backup.BackupManifest;
import dev.quorate.internal.service.ServiceAnswer;
import dev.quorate.internal.service.ServiceHeap;
import dev.quorate.internal.service.Spool;
import dev.quorate.internal.tables.store.TableChange;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.internal.views.LastWrites;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.MalformedBytes;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardId;
import dev.quorate.types.VShardSet;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// The state machine of one group: its rows, and the machine of its services, which also holds the
/// kept results and the locks. No result depends on the index, so `apply` only validates and
/// queues.
final class TablesMachine
        implements ServiceHeap,
                TransactionalStateMachine,
                Viewable<TableView>,
                MaskedReader,
                LastWrites.Source {
    // the first bytes of commands that are created when an entry is applied, and are not in logs
    private static final int LOAD = 0x55;
    private static final int REMOVE = 0x56;
    private static final int STEP = 0x57;

    private static final Bytes DONE = new ServiceAnswer.Value(Bytes.EMPTY).encode();

    private final GroupIndex index;
    private final TransactionalStateMachine services;
    private final GroupFiles files;
    private final Floors floors = new Floors();
    private final Declarations declarations = new Declarations();
    private final LastWrites lastWrites = new LastWrites();
    private final List<TablesCopy> copies = new ArrayList<>();

    // the changes of the present call of apply
    private final List<GroupIndex.Work> batch = new ArrayList<>();

    private BiConsumer<String, Throwable> warnings = (_, _) -> {};
    private Supplier<Spool> spools = Spool::inMemory;
    private volatile boolean isStreamed;
    private long appliedIndex;
    private long committingIndex;
    private boolean isClosed;

    TablesMachine(GroupIndex index, TransactionalStateMachine services, GroupFiles files) {
        this.index = index;
        this.services = services;
        this.files = files;
        appliedIndex = index.durableIndex();
        committingIndex = appliedIndex;
        index.load(in -> services.restore(appliedIndex, in), this::loadRules);
    }

    private void loadRules(Bytes bounds) {
        floors.clear();
        declarations.remove(VShardSet.ALL);
        List<TableChange> rules = TableChange.readAll(new BytesReader(bounds));
        floors.apply(rules);
        declarations.apply(rules);
    }

    @Override
    public long durableApplied() {
        return index.durableIndex();
    }

    @Override
    public List<Bytes> apply(List<Command> commands) {
        requireWorking();
        List<Bytes> results = commands.stream().map(this::execute).toList();
        if (!batch.isEmpty()) {
            List<GroupIndex.Work> all = List.copyOf(batch);
            batch.clear();
            index.change(
                    (int)
                            Math.min(
                                    Integer.MAX_VALUE,
                                    commands.stream()
                                            .mapToLong(command -> command.command().length())
                                            .sum()),
                    writer -> {
                        for (GroupIndex.Work work : all) {
                            work.run(writer);
                        }
                    });
        }
        return results;
    }

    @Override
    public String damage() {
        return index.files().damage();
    }

    private void requireWorking() {
        Throwable failure = index.failure();
        if (failure != null) {
            throw files.failed(failure);
        }
    }

    private Bytes execute(Command entry) {
        appliedIndex = entry.index();
        Bytes command = entry.command();
        if (TableCommand.isOne(command)) {
            Bytes result = write(command);
            Bytes name = entry.rememberAs();
            if (name != null || !entry.forget().isEmpty()) {
                Bytes keeping =
                        services.loading(
                                Bytes.EMPTY,
                                name == null ? List.of() : List.of(new Remembered(name, result)));
                var _ =
                        services.apply(
                                List.of(
                                        new Command(
                                                entry.index(),
                                                entry.stampMicros(),
                                                keeping,
                                                null,
                                                entry.forget())));
            }
            return result;
        }
        BytesReader in = new BytesReader(command);
        Bytes forServices =
                switch (command.isEmpty() ? 0 : in.u8()) {
                    case LOAD -> {
                        Bytes loading = in.bytes();
                        change(TableChange.readAll(in));
                        yield loading;
                    }
                    case REMOVE -> remove(new VShardId(in.i32()));
                    case STEP -> step(TransactionStep.read(in));
                    default -> command;
                };
        return services.apply(
                        List.of(
                                new Command(
                                        entry.index(),
                                        entry.stampMicros(),
                                        forServices,
                                        entry.rememberAs(),
                                        entry.forget())))
                .getFirst();
    }

    private Bytes write(Bytes encoded) {
        TableCommand command;
        try {
            command = TableCommand.decode(encoded, floors);
        } catch (IllegalArgumentException invalid) {
            return new ServiceAnswer.Refused(String.valueOf(invalid.getMessage())).encode();
        }
        List<TableChange> effects = command.effects(declarations);
        if (effects == null) {
            return TableCommand.UNDECLARED;
        }
        change(effects);
        effects.forEach(one -> lastWrites.add(one.tableName(), command.vshard(), appliedIndex));
        copies.stream()
                .filter(copy -> copy.vshard.equals(command.vshard()))
                .forEach(copy -> copy.changed(effects, encoded.length()));
        return DONE;
    }

    private void change(List<TableChange> changes) {
        floors.apply(changes);
        declarations.apply(changes);
        if (!changes.isEmpty()) {
            batch.add(index.applying(changes));
        }
    }

    private Bytes remove(VShardId vshard) {
        floors.remove(vshard);
        declarations.remove(VShardSet.of(List.of(vshard)));
        batch.add(index.removing(vshard));
        return services.removing(vshard);
    }

    private Bytes step(TransactionStep step) {
        step.writes().stream().filter(TableCommand::isOne).forEach(this::write);
        return services.transacting(
                new TransactionStep(
                        step.writes().stream().filter(write -> !TableCommand.isOne(write)).toList(),
                        step.timeMicros(),
                        step.keep(),
                        step.locked(),
                        step.unlocked()));
    }

    @Override
    public TableView view() {
        return index.view(declarations);
    }

    @Override
    public LastWrites lastWrites() {
        return lastWrites;
    }

    private FrozenTables freeze() {
        return new FrozenTables(index.view(declarations), floors.all());
    }

    // ---- durability ----

    @Override
    public boolean startFlush() {
        requireWorking();
        if (index.durableIndex() >= committingIndex || index.isIdle()) {
            commit();
        }
        return index.durableIndex() == appliedIndex;
    }

    @Override
    public void flush() {
        commit();
        index.await();
        requireWorking();
    }

    private void commit() {
        if (appliedIndex == index.durableIndex()) {
            return;
        }
        committingIndex = appliedIndex;
        Checkpoint ofServices = services.checkpoint();
        Bytes bounds =
                TableChange.encode(FrozenTables.rules(declarations, floors.all(), VShardSet.ALL));
        GroupIndex.Save save = saving(ofServices::writeTo, bounds);
        index.commit((previous, directory) -> {
            try (ofServices) {
                ofServices.verify();
                return save.after(previous, directory);
            } catch (UnloadableState failure) {
                warnings.accept("Tables are not committed, and their log is kept", failure);
                return null;
            }
        });
    }

    /// The services get a file once they have data of cluster version 5 or later.
    private GroupIndex.Save saving(Consumer<SnapshotWriter> ofServices, Bytes bounds) {
        long at = appliedIndex;
        return needsVersionFive()
                ? (previous, directory) -> previous.next(directory, at, ofServices, bounds)
                : (_, _) -> CommittedState.inline(at, ofServices, bounds);
    }

    @Override
    public Checkpoint checkpoint() {
        return freeze().checkpoint(services.checkpoint());
    }

    /// One commit replaces the old rows, so a crash leaves either state (rule R4).
    @Override
    public void restore(long restoredIndex, SnapshotReader in) {
        FrozenTables.readFormat(in);
        try (Spool ofServices = spools.get()) {
            FrozenTables.copyPart(in, ofServices);
            restore(restoredIndex, ofServices, in);
        }
    }

    private void restore(long restoredIndex, Spool ofServices, SnapshotReader in) {
        Bytes bounds = FrozenTables.readPart(in);
        index.change(0, index.clearing());
        for (Bytes page = FrozenTables.readPart(in);
                !page.isEmpty();
                page = FrozenTables.readPart(in)) {
            List<TableChange> changes = TableChange.readAll(new BytesReader(page));
            index.change(page.length(), index.applying(changes));
        }
        // the reader checks the snapshot's hash at its end
        if (in.read(new byte[1], 0, 1) >= 0) {
            throw new MalformedBytes("the snapshot of tables has bytes after its end");
        }
        appliedIndex = restoredIndex;
        committingIndex = restoredIndex;
        services.restore(restoredIndex, ofServices.reader());
        loadRules(bounds);
        index.commit(
                saving(
                        out -> FrozenTables.copy(ofServices.reader(), ofServices.length(), out),
                        bounds));
        index.await();
        requireWorking();
    }

    @Override
    public void destroy() {
        close();
        files.delete();
    }

    @Override
    public void close() {
        if (!isClosed) {
            isClosed = true;
            services.close();
            try {
                index.close();
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }
    }

    // ---- moves, backups and checks ----

    @Override
    public Copy copy(VShardId vshard) {
        copies.add(new TablesCopy(vshard, freeze(), services.copy(vshard), copies::remove));
        return copies.getLast();
    }

    @Override
    public Bytes loading(Bytes piece, List<Remembered> results) {
        BytesReader in = new BytesReader(piece);
        Bytes loading = services.loading(piece.isEmpty() ? piece : in.bytes(), results);
        Bytes changes = in.rest();
        return new BytesWriter()
                .u8(LOAD)
                .bytes(loading)
                .raw(changes.toByteArray(), changes.length())
                .finish();
    }

    @Override
    public Bytes removing(VShardId vshard) {
        return new BytesWriter().u8(REMOVE).i32(vshard.value()).finish();
    }

    @Override
    public Bytes transacting(TransactionStep step) {
        return step.writeTo(new BytesWriter().u8(STEP)).finish();
    }

    @Override
    public StateExport openExport() {
        StateExport ofServices = Objects.requireNonNull(services.openExport());
        return freeze().export(ofServices);
    }

    @Override
    public List<String> backupFormats() {
        return services.backupFormats().stream()
                .map(format -> BackupManifest.TABLES + format)
                .toList();
    }

    @Override
    public StateScan scan() {
        return scan(ClusterVersion.V4);
    }

    @Override
    public StateScan scan(int clusterVersion) {
        StateScan ofServices = Objects.requireNonNull(services.scan(clusterVersion));
        return freeze().scan(ofServices, index.files().scrub());
    }

    @Override
    public long stateFormat() {
        return services.stateFormat();
    }

    @Override
    public long resultFormat(Bytes command) {
        return TableCommand.isOne(command) ? 0 : services.resultFormat(command);
    }

    /// Leaves out the text of a refusal.
    @Override
    public long digestOf(Bytes command, Bytes result) {
        return TableCommand.isOne(command)
                ? Boolean.hashCode(result.equals(DONE))
                : services.digestOf(command, result);
    }

    @Override
    public SlotSet slotsOf(Bytes command) {
        return TableCommand.isOne(command)
                ? TableCommand.slotsOf(command)
                : services.slotsOf(command);
    }

    // ---- the services ----

    @Override
    public Bytes query(Bytes query, QueryContext context) {
        return services.query(query, context);
    }

    @Override
    public Bytes read(Bytes query, SlotSet mask) {
        return ((MaskedReader) services).read(query, mask);
    }

    @Override
    public SlotSet slotsOfQuery(Bytes query) {
        return services.slotsOfQuery(query);
    }

    @Override
    public List<VShardId> vshardsOfQuery(Bytes query) {
        return services.vshardsOfQuery(query);
    }

    @Override
    public boolean isMovable() {
        return services.isMovable();
    }

    @Override
    public long tickAtMicros() {
        return services.tickAtMicros();
    }

    @Override
    public boolean limitsTicks() {
        return services.limitsTicks();
    }

    @Override
    public boolean needsTick(long stampMicros) {
        return services.needsTick(stampMicros);
    }

    @Override
    public List<Remembered> remembered() {
        return services.remembered();
    }

    @Override
    public void logTo(BiConsumer<String, Throwable> log) {
        warnings = log;
        services.logTo(log);
    }

    @Override
    public void spoolTo(Supplier<Spool> source) {
        spools = source;
        ((ServiceHeap) services).spoolTo(source);
    }

    @Override
    public long unmeasuredBytes() {
        return ((ServiceHeap) services).unmeasuredBytes();
    }

    @Override
    public Map<String, Long> measure(ToLongFunction<@Nullable Object> meter) {
        isStreamed = needsVersionFive();
        return ((ServiceHeap) services).measure(meter);
    }

    @Override
    public boolean needsVersionFive() {
        return ((ServiceHeap) services).needsVersionFive();
    }

    /// Before cluster version 5, a commit of the index takes the encoded services as one array.
    @Override
    public int copiesPerSave() {
        return isStreamed ? ((ServiceHeap) services).copiesPerSave() : 4;
    }
}
