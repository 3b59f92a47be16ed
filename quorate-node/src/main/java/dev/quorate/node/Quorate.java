package dev.quorate.node;

import dev.quorate.api.StateMachineFactory;
import dev.quorate.entity.Entity;
import dev.quorate.entity.Tasks;
import dev.quorate.entity.wire.OutboxHost;
import dev.quorate.metadata.ClosedState;
import dev.quorate.metadata.Upgrade;
import dev.quorate.node.Founders.Founder;
import dev.quorate.node.Founders.Plan;
import dev.quorate.node.call.ClientNode;
import dev.quorate.node.call.EntityHost;
import dev.quorate.node.call.Procedure;
import dev.quorate.node.call.RemoteParts;
import dev.quorate.node.call.ResultLimits;
import dev.quorate.node.call.ServiceUpgrade;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.node.coordination.Catalog;
import dev.quorate.node.coordination.ClusterMetadata;
import dev.quorate.node.coordination.ClusterUpgrade;
import dev.quorate.node.coordination.Coordination;
import dev.quorate.node.coordination.Leases;
import dev.quorate.node.coordination.Observed;
import dev.quorate.node.coordination.ReplicaChecks;
import dev.quorate.node.coordination.Sequences;
import dev.quorate.node.coordination.SharedSettings;
import dev.quorate.node.coordination.VShards;
import dev.quorate.node.directory.NodeDirectory;
import dev.quorate.node.directory.StartRefused;
import dev.quorate.node.formation.FirstStart;
import dev.quorate.node.health.HealthMonitor;
import dev.quorate.node.identity.ClusterSecurity;
import dev.quorate.node.identity.GroupZero;
import dev.quorate.node.memory.BudgetGate;
import dev.quorate.node.memory.ServiceBudget;
import dev.quorate.node.query.QueryOptions;
import dev.quorate.node.runtime.CallbackThreads;
import dev.quorate.node.runtime.Callbacks;
import dev.quorate.node.runtime.RequestGateway;
import dev.quorate.node.snapshot.BulkTransfer;
import dev.quorate.node.snapshot.SnapshotTransfer;
import dev.quorate.placement.ClusterLoad;
import dev.quorate.service.Service;
import dev.quorate.transaction.TransactionStatus;
import dev.quorate.transport.HostNames;
import dev.quorate.transport.LinkStats;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.RequestId;
import dev.quorate.types.VShardId;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.NonNull;
import org.jspecify.annotations.Nullable;

/// A running node. It shards and replicates an application's [entities][dev.quorate.entity.Entity],
/// and keeps them on disk.
///
/// ```java
/// try (Quorate node = Quorate.startSingle(directory, Entities.of(COUNTER))) {
///     long count = node.entity(COUNTER, "visits").ask(new Add(1));
/// }
/// ```
///
/// Instead, it can host [services][dev.quorate.service.Service] on the heap, or a
/// [dev.quorate.api.StateMachine] of bytes, which [#shards] reaches. [QuorateBuilder] starts a node
/// of a cluster.
///
/// Thread-safe.
public final class Quorate implements Cluster, AutoCloseable {
    private static final Duration SINGLE_READY = Duration.ofSeconds(30);
    private static final Duration READY_POLL = Duration.ofMillis(50);
    private static final Duration SHAPES_WAIT = Duration.ofSeconds(2);
    private static final int SINGLE_GROUPS = 4;
    private static final String SINGLE_SEGMENT = "16MiB";

    private final NodeParts parts;
    private final QuorateConfig config;
    private final RequestGateway gateway;
    private final Shards shards;
    private final Coordination coordination;
    private final Leases leases;
    private final Sequences sequences;
    private final TransactionClient transactionClient;
    private final Queries queries;
    private final ClusterMetadata metadata;
    private final HealthMonitor health;
    private final EntityClient entities;
    private final RemoteParts remote;
    private volatile Map<String, Procedure> procedures = Map.of();

    private Quorate(QuorateConfig config, NodeParts parts, StateMachineFactory factory) {
        this.config = config;
        this.parts = parts;
        coordination = new Coordination(parts.groupZero(), parts.boot(), parts.groupZero());
        leases = new Leases(parts.groupZero(), parts.boot());
        sequences = new Sequences(parts.groupZero(), parts.boot());
        gateway = parts.gateway().completingOn(new CallbackThreads(parts.boundary()));
        shards = new LocalShards(gateway, parts.view(), parts.loadMeter(), parts.transactions());
        ClientNode client =
                new ClientNode(
                        parts.boot().node(),
                        parts.transactions(),
                        gateway.scheduler(),
                        this::group,
                        factory,
                        parts.serviceUpgrade(),
                        parts.serviceBudget()::excess,
                        this::version,
                        () -> view().groupOfVShard(),
                        parts.boundary().code());
        transactionClient = new TransactionClient(client);
        entities = new EntityClient(this, client, shards.session(), parts.groupZero());
        queries = new Queries(parts.queries(), transactionClient, new QueryOptions());
        BudgetGate budget = new BudgetGate(parts.serviceBudget(), shards, gateway.scheduler());
        // the replies of entities reach a listener without code of the application, so without a
        // thread
        Session ofClients =
                client.entities() == null
                        ? entities.session
                        : new LocalShards(
                                        parts.gateway(),
                                        parts.view(),
                                        parts.loadMeter(),
                                        parts.transactions())
                                .session();
        remote =
                new RemoteParts(
                        this,
                        client,
                        RemoteParts.Attempts.within(ResultLimits.of(config), ofClients::attempt),
                        budget,
                        parts.groupZero(),
                        Callbacks.VIRTUAL,
                        parts.groupZero().coordinator(parts.boot())::submit,
                        () -> procedures,
                        () -> this);
        metadata = new ClusterMetadata(parts.appliers(), queries);
        health =
                new HealthMonitor(
                        this,
                        new NodeSampler(this, parts),
                        parts.loadMeter().refused(),
                        parts.boundary()::failures);
        if (factory instanceof EntityHost host) {
            health.handlers(host::report);
        }
        health.start();
        ClusterSecurity security = parts.security();
        if (security != null) {
            StagedKeyProbe probe = new StagedKeyProbe(parts.peers(), queries);
            queries.register(probe);
            security.findStoredKeysWith(probe::storing);
        }
    }

    /// Begins to configure a node with its data in `directory`, which may be empty.
    public static QuorateBuilder builder(Path directory) {
        return new QuorateBuilder(directory);
    }

    /// Starts the node in the configuration's directory: founds its cluster if there is a founding
    /// ticket, otherwise restarts. Returns before the node is ready: see [#awaitReady].
    ///
    /// @param factory opens the state machine of each group this node hosts
    /// @throws StartRefused if the node must not start; the message gives the reason
    public static Quorate start(QuorateConfig config, StateMachineFactory factory) {
        return start(config, factory, new BulkTransfer());
    }

    /// Checks, without changing anything, whether the node in the configuration's directory could
    /// start with it.
    ///
    /// @throws StartRefused if it could not; the message gives the reason
    public static void check(QuorateConfig config) {
        FirstStart first = new FirstStart(config);
        if (first.isNeeded()) {
            first.requireSecret();
        } else {
            var _ = new NodeStart(config, HostNames.SYSTEM);
        }
    }

    /// Starts a node with another transport for snapshots.
    static Quorate start(
            QuorateConfig config, StateMachineFactory factory, SnapshotTransfer transfer) {
        return start(config, factory, transfer, HostNames.SYSTEM);
    }

    /// Starts a node with other network settings.
    static Quorate start(
            QuorateConfig config,
            StateMachineFactory factory,
            SnapshotTransfer transfer,
            HostNames names) {
        if (!(factory instanceof EntityHost.Unopened unopened)) {
            return new Quorate(config, NodeParts.start(config, factory, transfer, names), factory);
        }
        EntityHost host = unopened.openFor(config);
        try {
            Quorate node = start(config, host, transfer, names);
            var _ = node.parts.health().ended().whenComplete((_, _) -> host.close());
            return node;
        } catch (RuntimeException | Error failure) {
            host.close();
            throw failure;
        }
    }

    /// Starts a single-node cluster with its data in `directory`; founds it if the directory is
    /// empty. Returns when the node is ready.
    ///
    /// @throws StartRefused if the node must not start or did not become ready
    public static Quorate startSingle(Path directory, StateMachineFactory factory) {
        prepareSingle(QuorateConfig.load(directory), factory);
        Quorate node = start(QuorateConfig.load(directory), factory);
        String why = node.whyNotReady(SINGLE_READY);
        if (!why.isEmpty()) {
            node.close();
            throw new StartRefused("the node in " + directory + " did not become ready: " + why);
        }
        return node;
    }

    /// Prepares an empty directory for a node without links.
    static void prepareSingle(QuorateConfig config, StateMachineFactory factory) {
        Path directory = config.directory();
        if (new NodeDirectory(directory).isBlank()) {
            NodeStart.requireNoState(config, factory);
            Map<String, String> settings = Map.of("journal.segment", SINGLE_SEGMENT);
            Founder self = new Founder(directory, "", "", "", settings);
            try {
                Founders.prepare(
                        new Plan(List.of(self), SINGLE_GROUPS, 1, directory),
                        Founders.prefersCompact(config, factory));
            } catch (IOException failure) {
                throw new StartRefused(directory + " cannot be prepared: " + failure, failure);
            }
        }
    }

    /// Why waiting until the node is ready is useless; empty if it is not.
    String whyNeverReady() {
        if (parts.health().ready().isCompletedExceptionally()) {
            return "it is " + lifecycle().describe();
        }
        return config.links().listen().isEmpty() ? parts.view().firstStopped() : "";
    }

    /// Waits until the node is ready. A single node cannot get another replica's state, so it gives
    /// up as soon as one of its state machines has stopped.
    ///
    /// @return why it is not ready; empty if it is
    private String whyNotReady(Duration limit) {
        long untilNanos = System.nanoTime() + limit.toNanos();
        while (!awaitReady(READY_POLL)) {
            String stopped = parts.view().firstStopped();
            if (!stopped.isEmpty()) {
                return stopped;
            }
            CompletableFuture<Void> ready = parts.health().ready();
            boolean isLate = System.nanoTime() - untilNanos >= 0;
            // it may have become ready just now
            if (ready.isCompletedExceptionally() || (isLate && !ready.isDone())) {
                return "it is " + lifecycle().describe();
            }
        }
        return "";
    }

    @Override
    public ClusterView view() {
        return parts.view().view();
    }

    @Override
    public int version() {
        return parts.view().version();
    }

    @Override
    public @Nullable String growthRefusal(VShardId vshard) {
        return parts.groupZero().growthRefusal(vshard);
    }

    /// @hidden
    @Override
    public String whyClientsLeave() {
        String tooOld = Upgrade.whyNotServed(parts.groupZero().view()); // O1
        return tooOld.isEmpty() ? health.whyClientsLeave() : tooOld;
    }

    /// @hidden
    @Override
    public long clusterMicros() {
        return parts.gateway().clusterMicros();
    }

    /// @hidden
    @Override
    public @Nullable ClosedState closed() {
        return parts.groupZero().closed();
    }

    @Override
    public String source() {
        return parts.groupZero().source();
    }

    /// @hidden
    @Override
    public boolean isNew() {
        return parts.groupZero().isNew();
    }

    @Override
    public Shards shards() {
        return shards;
    }

    @Override
    public Map<NodeId, String> addresses(String purpose) {
        return parts.view().addresses(purpose);
    }

    private Shards shardsCompletingOn(Executor executor) {
        return new LocalShards(
                parts.gateway().completingOn(Callbacks.guarded(executor, parts.boundary().code())),
                parts.view(),
                parts.loadMeter(),
                parts.transactions());
    }

    @Override
    public Cluster completingOn(Executor executor) {
        return new ClusterOnExecutor(this, shardsCompletingOn(executor));
    }

    /// Queries over many vShards, with the default options.
    @Override
    public Queries queries() {
        return queries;
    }

    /// Offers transactions and queries to clients, in place of earlier ones. Call it before the
    /// listener for clients starts.
    public void register(Procedures procedures) {
        this.procedures = procedures.byName();
    }

    /// Runs the tasks that entities start with these handlers, beside earlier ones for other
    /// classes. Call it on every node right after the start: until then, a write that starts a task
    /// is retried.
    ///
    /// @throws IllegalStateException if this node hosts no entities
    /// @throws dev.quorate.entity.EntityException if a class cannot be stored
    /// @throws StartRefused if a class has changed, so that it would misread waiting tasks. The
    ///   node then stops
    public void register(Tasks tasks) {
        entities.outbox()
                .orElseThrow(() ->
                        new IllegalStateException(
                                "only entities start tasks: start this node with Entities.of"))
                .register(tasks);
        // a task that starts before its shape is stored would not be protected from the next
        // program
        Scheduler clock = gateway.scheduler();
        long untilNanos = clock.nanos() + SHAPES_WAIT.toNanos();
        while (!parts.serviceUpgrade().hasStoredShapes()
                && clock.nanos() - untilNanos < 0
                && !Thread.currentThread().isInterrupted()) {
            clock.sleep(SHAPES_WAIT.toNanos() / 200);
        }
    }

    /// What a listener needs for the calls of clients.
    ///
    /// @hidden
    @Override
    public RemoteParts remoteParts() {
        return remote;
    }

    /// One entity of a type that the nodes of this cluster host. Every key has one, which begins
    /// with the type's initial value.
    public EntityRef entity(Entity<?> type, String key) {
        return entities.ref(type, key);
    }

    /// All entities of a type.
    public EntitySet entities(Entity<?> type) {
        return entities.all(type);
    }

    /// The entities, for the admin interface.
    ///
    /// @hidden
    public EntityClient entityClient() {
        return entities;
    }

    /// Access to a service that the nodes of this cluster host ([dev.quorate.service.Services]).
    public <C, Q extends @Nullable Object, A extends @Nullable Object>
            ServiceClient<C, Q, A> service(Service<C, Q, A> service) {
        if (entities.node.entities() != null) {
            throw new IllegalStateException(EntityHost.NO_SERVICES);
        }
        return new ServiceClient<>(service, this);
    }

    /// Runs a transaction across groups; see [TransactionClient#transact].
    public <R extends @Nullable Object> R transact(
            List<String> keys, Function<Transaction, R> body) {
        return transactionClient.transact(keys, body);
    }

    /// Runs a transaction once for all calls with this id; see [TransactionClient#transactOnce].
    public <R extends @Nullable Object> R transactOnce(
            RequestId id,
            List<String> keys,
            Class<@NonNull R> result,
            Function<Transaction, R> body) {
        return transactionClient.transactOnce(id, keys, result, body);
    }

    /// Reads all groups at one moment; see [TransactionClient#snapshot].
    public <R extends @Nullable Object> R snapshot(Function<ClusterSnapshot, R> body) {
        return transactionClient.snapshot(body);
    }

    /// Transactions and snapshots with further options, such as another deadline.
    public TransactionClient transactionClient() {
        return transactionClient;
    }

    /// The application's catalog: a log of changes that every node gets.
    public Catalog catalog() {
        return new Catalog(parts.groupZero(), parts.boot(), parts.appliers());
    }

    /// The cluster's metadata: its current view, and appliers for all its entries.
    public ClusterMetadata metadata() {
        return metadata;
    }

    /// Leases on versions of objects in the catalog.
    public Leases leases() {
        return leases;
    }

    /// Numbers that are given out once.
    public Sequences sequences() {
        return sequences;
    }

    /// Settings of the whole cluster.
    public SharedSettings settings() {
        return new SharedSettings(parts.groupZero(), parts.boot(), parts.groupZero());
    }

    /// The rolling upgrade of the cluster.
    public ClusterUpgrade upgrade() {
        return new ClusterUpgrade(parts.groupZero(), parts.boot());
    }

    /// Locks, elections, barriers, and a register of services.
    public Coordination coordination() {
        return coordination;
    }

    /// Moves of vShards between groups.
    public VShards vshards() {
        return new VShards(parts.groupZero(), parts.boot(), parts::whyNotMovable);
    }

    /// Comparison and repair of replicas.
    public ReplicaChecks checks() {
        return new ReplicaChecks(parts.groupZero(), parts.boot());
    }

    WholeState newWholeState() {
        return new WholeState(gateway, parts.groupZero(), shards);
    }

    StateRestore newStateRestore() {
        return new StateRestore(
                gateway,
                parts.groupZero(),
                newWholeState(),
                VShardId.all(),
                entities.node.entities(),
                entities.node.versions());
    }

    /// The nodes of the cluster.
    public Observed<List<ClusterView.Node>> topology() {
        return new Observed<>(() -> view().nodes(), parts.groupZero());
    }

    /// The groups of the cluster, their leaders, and which of them has the state of a key.
    public Observed<Routing> routing() {
        return new Observed<>(() -> Routing.of(view()), parts.groupZero());
    }

    /// A group, addressed directly. This method does not check that it exists: a request shows it.
    @Override
    public ReplicatedGroup group(GroupId group) {
        return new ReplicatedGroup(gateway, group);
    }

    /// The heap that this node's services occupy, and their budget.
    public ServiceSizes serviceSizes() {
        return parts.serviceBudget().sizes();
    }

    ServiceBudget serviceBudget() {
        return parts.serviceBudget();
    }

    /// Holds requests back until every node has their version of a service.
    ServiceUpgrade serviceUpgrade() {
        return parts.serviceUpgrade();
    }

    /// Group 0, as applied by this node.
    GroupZero groupZero() {
        return parts.groupZero();
    }

    /// The node's lifecycle state.
    public Lifecycle lifecycle() {
        return parts.lifecycle();
    }

    /// The node's current status.
    public NodeStatus status() {
        return parts.status();
    }

    /// The transactions of this node, for its metrics; at most a second old.
    ///
    /// @hidden
    public TransactionStatus transactionStatus() {
        return parts.transactionStatus();
    }

    /// The source of the cluster's problems.
    ///
    /// @hidden
    public HealthMonitor health() {
        return health;
    }

    /// The load of the whole cluster, which only the leader of group 0 knows; at most seconds old.
    public ClusterLoad load() {
        return parts.load();
    }

    /// Like [#durations], but of the successful requests of clients to vShards: with transactions,
    /// and without the node's own requests.
    public NodeDurations clientDurations() {
        return new NodeDurations(
                parts.loadMeter().total(/* isWrite= */ true),
                parts.loadMeter().total(/* isWrite= */ false),
                durations().forces());
    }

    /// How long requests and forced writes took since the start.
    public NodeDurations durations() {
        return new NodeDurations(
                parts.durations(NodeDurations.Operation.WRITE).histogram(),
                parts.durations(NodeDurations.Operation.READ).histogram(),
                parts.durations(NodeDurations.Operation.FSYNC).histogram());
    }

    /// Passes each later duration to a listener, in nanoseconds. The listener runs on the node's
    /// own threads and must not block.
    ///
    /// @return removes the listener
    public Runnable onDuration(NodeDurations.Operation operation, LongConsumer listener) {
        return parts.durations(operation).listen(listener, parts.boundary().code());
    }

    /// Statistics of the links to the other nodes, by node.
    public List<LinkStats> links() {
        return parts.links().stats();
    }

    /// The address that this node's links listen on; unresolved on a node without links.
    public InetSocketAddress linksAddress() {
        return parts.links().localAddress();
    }

    /// The port from which peers fetch snapshots; 0 on a node without links.
    ///
    /// @hidden
    public int snapshotPort() {
        return parts.links().bulkPort();
    }

    /// The configuration with which the node was started.
    ///
    /// @hidden
    public QuorateConfig config() {
        return config;
    }

    /// Certificates, join tokens and revocations; null on a node without links.
    public @Nullable ClusterSecurity security() {
        return parts.security();
    }

    /// The nodes of the cluster, and operations to change them.
    public Membership membership() {
        return parts.membership();
    }

    /// Waits until the node has been ready once: every group that it hosts has a leader, it has all
    /// metadata that was committed before its start, and it can take locks and leases.
    ///
    /// @return false if the limit has passed or the node cannot become ready
    public boolean awaitReady(Duration limit) {
        try {
            parts.health().ready().get(limit.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException | ExecutionException _) {
            return false;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /// Completes with the final state when the node has stopped or failed. A failed node has
    /// released all its resources and must be restarted.
    public CompletableFuture<Lifecycle> ended() {
        return parts.health().endedForCaller();
    }

    /// Hands over this node's leadership (for `limits.drain` at most); the node still serves
    /// meanwhile. This is the first step of [#close], for callers that close listeners of their own
    /// afterwards. It cannot be undone.
    public void drain() {
        parts.drain();
    }

    /// Closes in order: hands over leadership (for `limits.drain` at most), refuses new requests,
    /// lets those in progress finish for half a second, ends the rest with an outcome, flushes the
    /// state machines and closes the journal.
    ///
    /// First it ends tasks, watches, listeners and appliers. It waits for their running calls, and
    /// for running bodies and callbacks of requests, for 10 seconds in all.
    @Override
    public void close() {
        long untilNanos = parts.boundary().closeDeadlineNanos();
        entities.outbox().ifPresent(OutboxHost::drain);
        parts.boundary().stopLoops(untilNanos);
        long leftNanos = untilNanos - System.nanoTime();
        coordination.close();
        leases.close();
        parts.close();
        Optional.ofNullable(entities.node.entities()).ifPresent(EntityHost::close);
        parts.boundary().awaitTasks(System.nanoTime() + leftNanos);
    }
}
