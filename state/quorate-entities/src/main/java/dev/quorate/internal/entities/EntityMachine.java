package dev.quorate.internal.entities;

import dev.quorate.api.StateScan;
import dev.quorate.api.StorageFull;
import dev.quorate.api.Viewable;
import dev.quorate.entity.EntitySize;
import dev.quorate.entity.EntityView;
import dev.quorate.internal.boundary.UserCode;
import dev.quorate.internal.effect.EffectEvaluator;
import dev.quorate.internal.effect.Revision;
import dev.quorate.internal.entity.wire.EntityRequest;
import dev.quorate.internal.entity.wire.OutboxItem;
import dev.quorate.internal.machine.GoneBack;
import dev.quorate.internal.rows.engine.EngineReference;
import dev.quorate.internal.rows.engine.RowSource;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.rows.keyspace.EntityRows;
import dev.quorate.internal.rows.keyspace.KeyMarks;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.internal.rows.keyspace.Rows;
import dev.quorate.internal.rows.machine.FrozenRows;
import dev.quorate.internal.rows.machine.RowHost;
import dev.quorate.internal.rows.machine.RowMachine;
import dev.quorate.internal.rows.machine.RowProgram;
import dev.quorate.internal.storage.snapshot.SnapshotReader;
import dev.quorate.internal.views.LaneViews;
import dev.quorate.internal.views.LastWrites;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The state machine of one group's entities, and perhaps of Redis keys beside them.
public final class EntityMachine extends RowMachine
        implements Viewable<FrozenEntities>, EffectEvaluator.Source, LastWrites.Source, LaneViews {
    private static final Logger LOG = LoggerFactory.getLogger(EntityMachine.class);

    /// While entries are being applied, samples are taken no more often than this.
    private static final long SAMPLES_MICROS = 60_000_000;

    private final AtomicReference<UserCode> code;
    private final Handlers handlers;
    private final DetachedCalls detached;
    private final EntityEvaluator evaluator;
    private final Consumer<EntityMachine> onClose;
    private volatile List<OutboxItem> oldestFailures = List.of();
    private volatile List<EntityName> fullOutboxes = List.of();
    private @Nullable GroupTables tables;
    private @Nullable KeyMarks marks;
    private @Nullable Runnable sampling;
    private Supplier<@Nullable ReplicaPurge> purge = () -> null;
    private long sampledIndex;
    private long sampledMicros;
    private int share = 1;

    /// @param partBytes see [RowEffect#PART_BYTES]
    EntityMachine(
            RowMachine.Setup setup,
            NodeHandlers node,
            @Nullable RowHost store,
            int partBytes,
            Consumer<EntityMachine> onClose) {
        this(setup, node, store, partBytes, onClose, new Links());
    }

    /// What the programs need of the machine, whose constructor creates them first.
    private static final class Links {
        final AtomicReference<UserCode> code = new AtomicReference<>(UserCode.UNREPORTED);
        final AtomicReference<EntityMachine> machine = new AtomicReference<>();

        Handlers handlers(NodeHandlers node) {
            return node.reportingTo(() -> Objects.requireNonNull(code.get()));
        }
    }

    private EntityMachine(
            RowMachine.Setup setup,
            NodeHandlers node,
            @Nullable RowHost store,
            int partBytes,
            Consumer<EntityMachine> onClose,
            Links links) {
        super(setup, programs(node, store, links));
        this.onClose = onClose;
        code = links.code;
        handlers = links.handlers(node);
        detached = node.detached();
        evaluator = new EntityEvaluator(this, setup.group(), handlers, node, partBytes);
        links.machine.set(this);
    }

    private static List<Function<Keyspace, RowProgram>> programs(
            NodeHandlers node, @Nullable RowHost store, Links links) {
        Function<Keyspace, RowProgram> own =
                keys ->
                        new EntityProgram(
                                links.handlers(node),
                                node.timers(),
                                keys,
                                () -> Objects.requireNonNull(links.machine.get()));
        return store == null ? List.of(own) : List.of(own, store::program);
    }

    @Override
    public EffectEvaluator evaluator() {
        return evaluator;
    }

    @Override
    protected void effectApplied(Revision revision) {
        evaluator.applied(revision);
    }

    @Override
    public void restore(long index, SnapshotReader in) {
        evaluator.reset();
        keys().entities().outbox().abandon();
        super.restore(index, in);
        share(share);
        if (marks != null) {
            keys().restartMarks(marks);
            saveMarks(marks);
        }
        if (tables != null) {
            keys().observe(tables);
            tables.restored();
        }
        takeSamples();
    }

    /// Passes samples to the node: now, after flushes, and when it closes (rule V4).
    void sampleFor(GroupId group, Samples samples) {
        sampling =
                () ->
                        samples.take(
                                group,
                                keys().entities().source(),
                                keys().rows(),
                                keys().entities().sizes());
        takeSamples();
    }

    /// Takes them at once, for a test.
    public void takeSamples() {
        if (sampling != null) {
            sampledIndex = keys().status().index();
            sampledMicros = keys().status().stampMicros();
            sampling.run();
        }
    }

    /// Opens the tables of a node's replica, before its first entry.
    void openTables(GroupId group, NodeHandlers node) {
        purge = () -> node.purges().get(group);
        tables =
                node.tables()
                        .open(
                                group,
                                new GroupTables.Source() {
                                    @Override
                                    public KeyMarks mark(Set<String> types) {
                                        KeyMarks started =
                                                keys().startMarks(
                                                                group,
                                                                types,
                                                                () ->
                                                                        node.context()
                                                                                .get()
                                                                                .randomId());
                                        marks = started;
                                        saveMarks(started);
                                        return started;
                                    }

                                    @Override
                                    public FrozenRows freeze() {
                                        return frozenRows();
                                    }

                                    @Override
                                    public EngineReference engine() {
                                        return anotherReference();
                                    }

                                    @Override
                                    public void suspect(EntityName entity) {
                                        node.check().suspect(entity);
                                    }

                                    @Override
                                    public long count(String type) {
                                        EntitySize size = keys().entities().sizes().get(type);
                                        return size == null ? 0 : size.count();
                                    }
                                },
                                node.context());
        if (marks == null) {
            removeMarks();
        }
        if (tables != null) {
            keys().observe(tables);
            var _ = durableApplied();
        }
    }

    @Override
    public List<Bytes> applyFirst(List<Command> commands, long resultBytesMax) {
        List<Bytes> results;
        try {
            results = super.applyFirst(commands, resultBytesMax);
        } finally {
            if (tables != null) {
                tables.applied(keys().status().index());
            }
        }

        ReplicaPurge running = purge.get();
        if (running != null) {
            try {
                running.step(this, tables);
            } catch (StorageFull | GoneBack _) {
                // the next write reports it, and the purge goes on after a later one
            }
        }
        return results;
    }

    @Override
    public long durableApplied() {
        long index = super.durableApplied();
        if (tables != null) {
            // rows on the heap lose their marks in any restart
            tables.durable(isPersistent() ? index : Long.MAX_VALUE);
        }
        if (sampling != null
                && keys().status().index() > sampledIndex
                && (index == keys().status().index()
                        || keys().status().stampMicros() - sampledMicros >= SAMPLES_MICROS)) {
            takeSamples();
        }
        return index;
    }

    @Override
    public @Nullable LastWrites lastWrites() {
        return tables == null ? null : tables.lastWrites();
    }

    @Override
    public StateScan scan() {
        return tables == null ? super.scan() : tables.scan(super.scan());
    }

    /// See [EffectEvaluator#share].
    void share(int groups) {
        share = groups;
        keys().changes().shareOfEntities(groups);
        keys().entities().outbox().share(groups);
        if (tables != null) {
            tables.share(groups);
        }
    }

    Handlers handlers() {
        return handlers;
    }

    Keyspace keyspace() {
        return keys();
    }

    FrozenRows frozenRows() {
        return freeze();
    }

    void requireRowsKept() {
        requireKept();
    }

    /// The oldest failing item of each type of senders, after the last batch. Any thread.
    public List<OutboxItem> oldestFailures() {
        return oldestFailures;
    }

    /// For each type of senders, the mark of one outbox that is almost full, after the last batch.
    /// Any thread.
    List<EntityName> fullOutboxes() {
        return fullOutboxes;
    }

    /// The lane asks this after each batch.
    @Override
    public long tickAtMicros() {
        EntityRows rows = keys().entities();
        oldestFailures =
                rows.outbox().oldestMarks(EntityName.FAILING).stream()
                        .flatMap(mark -> OutboxLayout.describe(mark, rows::head).stream())
                        .toList();
        fullOutboxes = rows.outbox().oldestMarks(EntityName.FULL);
        return super.tickAtMicros();
    }

    /// Executes a read on the lane, at the present time.
    Bytes read(EntityRequest.Call call, long logMicros) {
        return read(
                call,
                keys().entities().source(),
                keys().rows(),
                this::viewForCall,
                evaluator.readMicros(logMicros),
                Handlers.Place.REPLICA);
    }

    private LaneCall.View viewForCall() {
        FrozenRows frozen = freeze();
        return new LaneCall.View(frozen.view(), frozen::close);
    }

    /// Executes a read on any rows.
    ///
    /// @param freezer keeps these rows for a handler that is detached
    Bytes read(
            EntityRequest.Call call,
            RowSource source,
            Rows rows,
            Supplier<LaneCall.View> freezer,
            long micros,
            Handlers.Place place) {
        LaneCall lent = evaluator.newRead(call, source, freezer);
        return evaluator.calls.read(
                lent,
                () ->
                        Handlers.unlessUnsupported(() ->
                                handlers.execute(
                                        call, handlers.open(call, lent, rows, micros), place)));
    }

    @Override
    public void logTo(BiConsumer<String, Throwable> warnings) {
        code.set(UserCode.of(warnings));
    }

    @Override
    public FrozenEntities view() {
        return tables == null ? entitiesIn(freeze()) : tables.view(() -> entitiesIn(freeze()));
    }

    private FrozenEntities entitiesIn(FrozenRows rows) {
        return new FrozenEntities(
                this, handlers, detached, rows, evaluator.readMicros(rows.status().stampMicros()));
    }

    @Override
    public <T> Optional<T> readOnLane(Function<Object, T> reader) {
        if (tables == null) {
            return Optional.empty();
        }
        LaneCall call = evaluator.newQuery(keys().entities().source(), this::viewForCall);
        LaneRows rows = new LaneRows(call);
        try (FrozenEntities state = tables.onLane(entitiesIn(rowsThrough(rows)), rows)) {
            Optional<T> result = evaluator.calls.query(call, () -> reader.apply(state));
            requireKept();
            return result;
        }
    }

    /// Opens an entity for a test, until the next entry.
    public EntityView<Object> inspect(String type, String key, long micros) {
        return handlers.open(
                new EntityRequest.Locate(type, key),
                keys().entities().source(),
                keys().rows(),
                micros);
    }

    /// The stored entities by type. Any thread.
    public SortedMap<String, EntitySize> sizes() {
        return new TreeMap<>(keys().entities().sizes());
    }

    @Override
    public void destroy() {
        sampling = null;
        evaluator.calls.close();
        keys().entities().outbox().abandon();
        if (tables != null) {
            tables.close(/* removes= */ true);
        }
        super.destroy();
    }

    @Override
    public void close() {
        try {
            takeSamples();
        } catch (RuntimeException failure) {
            LOG.debug("Samples of {} are not renewed: {}", this, failure.toString());
        }
        sampling = null;
        onClose.accept(this);
        evaluator.calls.close();
        keys().entities().outbox().abandon();
        if (tables != null) {
            tables.close(/* removes= */ false);
        }
        super.close();
    }
}
