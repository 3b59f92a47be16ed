package dev.quorate.internal.entities;

import dev.quorate.api.ReserveUser;
import dev.quorate.api.UnknownCommand;
import dev.quorate.entity.EntitySize;
import dev.quorate.entity.Tasks;
import dev.quorate.internal.backup.ArchiveTick;
import dev.quorate.internal.boundary.UserCode;
import dev.quorate.internal.entity.EntityType;
import dev.quorate.internal.entity.wire.EntityPage;
import dev.quorate.internal.entity.wire.EntityRequest;
import dev.quorate.internal.entity.wire.ErasedKeys;
import dev.quorate.internal.entity.wire.HandlerReport;
import dev.quorate.internal.entity.wire.OutboxHost;
import dev.quorate.internal.entity.wire.OutboxItem;
import dev.quorate.internal.entity.wire.OutboxReport;
import dev.quorate.internal.node.ServedCluster;
import dev.quorate.internal.node.call.ClientNode;
import dev.quorate.internal.node.call.EntityHost;
import dev.quorate.internal.node.call.HandlerContext;
import dev.quorate.internal.node.call.PurgeWait;
import dev.quorate.internal.node.identity.GroupZero;
import dev.quorate.internal.node.transaction.SlotAccess;
import dev.quorate.internal.rows.fetch.FetchedRows;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.rows.machine.RowHost;
import dev.quorate.internal.rows.machine.RowMachine;
import dev.quorate.internal.rows.machine.RowStorage;
import dev.quorate.internal.rows.transfer.RowEffect;
import dev.quorate.internal.rows.transfer.RowWrites;
import dev.quorate.internal.transaction.SlotBytes;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.query.GatherOperation;
import dev.quorate.query.QueryFunction;
import dev.quorate.query.QueryProvider;
import dev.quorate.query.ScanOperation;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.MalformedBytes;
import dev.quorate.types.VShardId;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The entities of one run of a node. Thread-safe.
public final class HostedEntities implements EntityHost, QueryProvider {
    private final Map<String, EntityType> types;
    private final @Nullable RowHost store;
    private final Supplier<RowStorage> opener;
    private final Set<EntityMachine> machines = ConcurrentHashMap.newKeySet();
    private final Set<String> retired;
    private final NodeHandlers node;
    private volatile HandlerContext context = HandlerContext.ALONE;
    private volatile int partBytes = RowEffect.PART_BYTES;
    private volatile @Nullable NodeOutbox outbox;
    private volatile @Nullable Path indexes;
    private volatile @Nullable Samples samples;
    private @Nullable RowStorage own;
    private boolean isClosed;

    /// @param store shares its rows; null if the entities have their own
    /// @param opener opens these at their first use, when the node has checked and locked its
    ///   directory
    public HostedEntities(
            Map<String, EntityType> types,
            Set<String> retired,
            TableHost tables,
            @Nullable RowHost store,
            Supplier<RowStorage> opener) {
        this.types = types;
        this.store = store;
        this.opener = opener;
        this.retired = retired;
        node = new NodeHandlers(types, () -> context, tables);
    }

    /// Keeps the indexes of tables in a directory; before the first machine opens.
    public void keepIndexesIn(Path directory) {
        indexes = directory;
        node.tables().keepIndexesIn(directory);
    }

    /// Takes samples, and reads all values in the background; before the first machine opens.
    public void keepSamplesIn(SampleStore kept) {
        samples = new Samples(kept, node.reportingTo(() -> UserCode.UNREPORTED));
    }

    /// Whether [#keepSamplesIn] was called.
    public boolean hasSamples() {
        return samples != null;
    }

    @Override
    public boolean hasAllSamples() {
        Samples taken = samples;
        return taken == null || taken.areComplete();
    }

    @Override
    public List<String> differencesInSamples(boolean hasRun) {
        Samples taken = samples;
        return taken == null ? List.of() : taken.differences(hasRun);
    }

    /// Stores how this program reads the samples, if it is accepted.
    public void saveSamples() {
        Samples taken = samples;
        if (taken != null && context.isAccepted()) {
            taken.save();
        }
    }

    private void forgetSamples(Predicate<GroupId> isGone) {
        Optional.ofNullable(samples).ifPresent(taken -> taken.forget(isGone));
    }

    /// Registers tasks outside a cluster, for a test.
    public void register(Tasks tasks) {
        node.tasks().register(tasks);
    }

    public TableHost tables() {
        return node.tables();
    }

    /// For a simulator, before the first machine opens.
    ///
    /// @param smallPartBytes in the place of [RowEffect#PART_BYTES]
    /// @param endings runs the last step of each detached call, which may take long
    /// @param clock measures the time of handlers, in nanoseconds
    public void simulate(int smallPartBytes, Executor endings, LongSupplier clock) {
        node.detached().clock = clock;
        partBytes = smallPartBytes;
        node.detached().endings = endings;
        node.detached().threads = Runnable::run;
    }

    @Override
    public void runIn(HandlerContext next) {
        context = next;
    }

    @Override
    public Set<String> retired() {
        return retired;
    }

    @Override
    public Tasks tasks() {
        return node.tasks().registered();
    }

    @Override
    public HandlerReport report() {
        List<HandlerReport.FailedTimers> timers = new ArrayList<>();
        String suffix = EntityName.failedTimersOf("");
        SortedMap<String, EntitySize> sizes = sizes();
        sizes.forEach((name, size) -> {
            if (name.endsWith(suffix) && size.count() > 0) {
                String type = name.substring(0, name.length() - suffix.length());
                timers.add(
                        new HandlerReport.FailedTimers(
                                type, size.count(), node.timers().latest(type)));
            }
        });
        List<String> hung = new ArrayList<>(node.detached().hung());
        Optional.ofNullable(outbox).ifPresent(running -> hung.addAll(running.hungTasks()));
        return new HandlerReport(
                hung,
                timers,
                outboxReport(sizes),
                node.tables().report(),
                Objects.requireNonNull(node.earlySender().get()),
                node.check().report(),
                node.timers().late(node.detached().clock.getAsLong()));
    }

    private OutboxReport outboxReport(SortedMap<String, EntitySize> sizes) {
        Map<String, OutboxReport.Failing> failing = new TreeMap<>();
        machines.stream()
                .flatMap(machine -> machine.oldestFailures().stream())
                .sorted(Comparator.comparingLong(OutboxItem::createdMicros))
                .forEach(item -> {
                    EntitySize marks =
                            sizes.get(
                                    EntityName.of(item.type(), "")
                                            .inOutbox(EntityName.FAILING, "")
                                            .type());
                    if (marks != null) {
                        failing.putIfAbsent(
                                item.type(), new OutboxReport.Failing(marks.count(), item));
                    }
                });
        NodeOutbox running = outbox;
        return running == null
                ? OutboxReport.NONE
                : running.report(
                        OutboxOperations.backlogIn(sizes),
                        List.copyOf(failing.values()),
                        fullOutboxes(sizes));
    }

    private List<OutboxReport.Full> fullOutboxes(SortedMap<String, EntitySize> sizes) {
        Map<String, OutboxReport.Full> byType = new TreeMap<>();
        machines.stream()
                .flatMap(machine -> machine.fullOutboxes().stream())
                .forEach(mark -> {
                    EntitySize marks = sizes.get(mark.type());
                    if (marks != null) {
                        byType.putIfAbsent(
                                mark.type(),
                                new OutboxReport.Full(
                                        mark.owner().type(), mark.key(), marks.count()));
                    }
                });
        return List.copyOf(byType.values());
    }

    @Override
    public OutboxHost startOutbox(ServedCluster cluster, ClientNode client, GroupZero zero) {
        node.process().set(client.scheduler().wallMicros());
        OutboxPort port = new OutboxPort(cluster, client, zero, node);
        NodeOutbox started = new NodeOutbox(port);
        outbox = started;
        node.bodies().start(cluster);
        node.dispatcher().set(started::take);
        if (types.values().stream().anyMatch(type -> !type.changes().backfills().isEmpty())) {
            Rounds.repeat(port, new BackfillRunner(port)::round);
        }
        if (hasSamples()) {
            BackgroundCheck.Run check = node.check().new Run(port, this::sizes);
            Rounds.repeat(
                    port,
                    () -> {
                        saveSamples();
                        return check.round();
                    });
        }
        return new OutboxOperations(port, started);
    }

    @Override
    public EntityHost.Leaders leaders() {
        return node.bodies();
    }

    /// The outboxes of one machine outside a cluster, for a test.
    public TestedOutbox testOutbox(EntityMachine machine, TestedOutbox.Log log) {
        return new TestedOutbox(node, machine, log);
    }

    @Override
    public ScanOperation<?, String, Map.Entry<String, Bytes>> keys() {
        return EntityQueries.KEYS;
    }

    @Override
    public ScanOperation<?, String, Map.Entry<String, Bytes>> failedTimers() {
        return EntityQueries.FAILED_TIMERS;
    }

    @Override
    public ScanOperation<?, String, Map.Entry<String, Bytes>> keptResults() {
        return EntityQueries.KEPT_RESULTS;
    }

    @Override
    public GatherOperation<?, EntityPage.Selection, EntityPage> pages() {
        return EntityQueries.PAGES;
    }

    @Override
    public GatherOperation<?, ErasedKeys.Search, ErasedKeys.Found> erasable() {
        return EntityQueries.ERASABLE;
    }

    @Override
    public Supplier<PurgeWait> purgeReplica(GroupId group, long index) {
        ReplicaPurge purge = new ReplicaPurge(index);
        node.purges().put(group, purge);
        return purge::waitsFor;
    }

    @Override
    public void purgeStorage() {
        saveSamples();
        storage().purge();
    }

    private synchronized RowStorage storage() {
        if (isClosed) {
            throw new IllegalStateException("the node of these entities has stopped");
        }
        if (store != null) {
            return store.storage();
        }
        if (own == null) {
            own = opener.get();
        }
        return own;
    }

    @Override
    public EntityMachine open(GroupId group) {
        EntityMachine machine = storage().open(group, this::replica);
        machines.add(machine);
        return machine;
    }

    /// The machine of one of this node's replicas, with its tables.
    public EntityMachine replica(RowMachine.Setup setup) {
        EntityMachine machine = machine(setup);
        machine.openTables(setup.group(), node);
        Optional.ofNullable(samples).ifPresent(taken -> machine.sampleFor(setup.group(), taken));
        return machine;
    }

    /// A machine with the programs of this node on other rows.
    public EntityMachine machine(RowMachine.Setup setup) {
        return new EntityMachine(setup, node, store, partBytes, machines::remove);
    }

    /// Messages that this node could not apply are refused while it leads.
    @Override
    public int versionOf(Bytes command) {
        if (RowEffect.isCommand(command)) {
            return UNKNOWN_VERSION; // only a leader creates these
        }
        if (!EntityRequest.isOne(command)) {
            if (store != null) {
                return store.versionOf(command);
            }
            return ArchiveTick.in(command) == null && RowWrites.body(command) == null
                    ? UNKNOWN_VERSION
                    : ClusterVersion.OLDEST_SERVED;
        }
        try {
            return isWrite(EntityRequest.decode(command))
                    ? ClusterVersion.OLDEST_SERVED
                    : UNKNOWN_VERSION;
        } catch (MalformedBytes | UnknownCommand _) {
            return UNKNOWN_VERSION;
        }
    }

    private boolean isWrite(EntityRequest request) {
        return switch (request) {
            case EntityRequest.Delete _,
                    EntityRequest.Erase _,
                    EntityRequest.Transact _,
                    EntityRequest.Outbox _,
                    EntityRequest.Patch _,
                    EntityRequest.Fill _ ->
                    true;
            case EntityRequest.Call call ->
                    node.reportingTo(() -> UserCode.UNREPORTED).of(call).isWrite();
            default -> false;
        };
    }

    @Override
    public Map<String, Integer> versions() {
        return types.values().stream()
                .collect(Collectors.toMap(EntityType::name, EntityType::version));
    }

    @Override
    public List<QueryFunction<?, ?>> functions() {
        List<QueryFunction<?, ?>> all =
                new ArrayList<>(
                        List.of(
                                EntityQueries.EACH,
                                EntityQueries.SIZES,
                                EntityQueries.KEYS,
                                EntityQueries.PAGES,
                                EntityQueries.ERASABLE,
                                EntityQueries.FAILED_TIMERS,
                                EntityQueries.KEPT_RESULTS,
                                EntityQueries.OUTBOX,
                                EntityQueries.UNREADABLE,
                                EntityQueries.OLDEST_FAILURES,
                                EntityQueries.TYPES,
                                EntityQueries.process(node)));
        all.addAll(node.tables().functions());
        if (store != null) {
            all.addAll(store.functions());
        }
        return all;
    }

    @Override
    public boolean mayChangeThreads() {
        return true;
    }

    /// Only the effect of a message shows whether it adds data (rule E12).
    @Override
    public Optional<ReserveUser> reserveUser() {
        Optional<ReserveUser> redis = store == null ? Optional.empty() : store.reserveUser();
        return Optional.of(
                new ReserveUser() {
                    @Override
                    public boolean mayGrow(Bytes command) {
                        return !EntityRequest.isOne(command)
                                && redis.filter(user -> user.mayGrow(command)).isPresent();
                    }

                    @Override
                    public void reclaimSpace(long freeBytes) {
                        storage().engine().reclaimSpace(freeBytes);
                    }
                });
    }

    @Override
    public List<Long> storedBytes(GroupId group, List<VShardId> vshards) {
        return storage().storedBytes(group, vshards);
    }

    @Override
    public void discard(GroupId group) {
        storage().discard(group);
        node.tables().discard(group);
        forgetSamples(group::equals);
    }

    @Override
    public boolean hasOwnRouting() {
        return true;
    }

    @Override
    public Optional<List<GroupId>> storedGroups() {
        return Optional.of(storage().groups());
    }

    @Override
    public EntityMachine openForCheck(GroupId group) {
        return machine(storage().scratch(group));
    }

    @Override
    public void keepOnly(List<GroupId> hosted) {
        storage().keepOnly(hosted);
        node.tables().keepOnly(hosted);
        forgetSamples(group -> !hosted.contains(group));
        Path unused = indexes;
        if (unused != null && !node.tables().hasIndexes()) {
            IndexDirectories.remove(unused);
        }
    }

    @Override
    public Map<String, EntityType> types() {
        return types;
    }

    @Override
    public SlotBytes fetching(String type, String key) {
        return FetchedRows.fetching(EntityName.of(type, key));
    }

    @Override
    public SlotBytes fetchingResult(String scope, String idempotencyKey) {
        return FetchedRows.fetching(EntityName.ofTransaction(scope, idempotencyKey));
    }

    @Override
    public EntityHost.Copy copy(SlotAccess access, UserCode code) {
        return new EntityCopy(node.reportingTo(() -> code), node.timers(), access);
    }

    @Override
    public ScanOperation<?, Bytes, Map.Entry<String, Bytes>> scan() {
        return EntityQueries.EACH;
    }

    @Override
    public SortedMap<String, EntitySize> sizes() {
        SortedMap<String, EntitySize> sum = new TreeMap<>();
        types.keySet().forEach(type -> sum.put(type, new EntitySize(0, 0)));
        machines.forEach(machine -> EntityQueries.sum(sum, machine.sizes()));
        return sum;
    }

    @Override
    public GatherOperation<?, Long, SortedMap<String, EntitySize>> sizesOfGroups() {
        return EntityQueries.SIZES;
    }

    @Override
    public Bytes rowsOf(Bytes piece) {
        return ServiceRows.of(piece, types);
    }

    @Override
    public synchronized void close() {
        Optional.ofNullable(outbox).ifPresent(NodeOutbox::close);
        saveSamples();
        node.tables().close();
        if (!isClosed && own != null) {
            own.close();
        }
        isClosed = true;
    }
}
