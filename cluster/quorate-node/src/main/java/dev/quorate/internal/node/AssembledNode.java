package dev.quorate.internal.node;

import dev.quorate.api.StateMachineFactory;
import dev.quorate.entity.Tasks;
import dev.quorate.internal.entity.wire.OutboxHost;
import dev.quorate.internal.metadata.ClosedState;
import dev.quorate.internal.metadata.Upgrade;
import dev.quorate.internal.node.call.ClientNode;
import dev.quorate.internal.node.call.EntityHost;
import dev.quorate.internal.node.call.Procedure;
import dev.quorate.internal.node.call.RemoteParts;
import dev.quorate.internal.node.call.ResultLimits;
import dev.quorate.internal.node.call.RolloutGate;
import dev.quorate.internal.node.coordination.Appliers;
import dev.quorate.internal.node.directory.DirectoryMachines;
import dev.quorate.internal.node.directory.NodeDirectory;
import dev.quorate.internal.node.formation.FirstStart;
import dev.quorate.internal.node.health.HealthMonitor;
import dev.quorate.internal.node.identity.ClusterSecurity;
import dev.quorate.internal.node.memory.BudgetGate;
import dev.quorate.internal.node.memory.ServiceBudget;
import dev.quorate.internal.node.query.QueryOptions;
import dev.quorate.internal.node.runtime.CallbackThreads;
import dev.quorate.internal.node.runtime.Callbacks;
import dev.quorate.internal.node.runtime.MetadataPort;
import dev.quorate.internal.node.runtime.RequestGateway;
import dev.quorate.internal.node.snapshot.SnapshotTransfer;
import dev.quorate.internal.placement.ClusterLoad;
import dev.quorate.internal.transaction.TransactionStatus;
import dev.quorate.internal.transport.HostNames;
import dev.quorate.internal.transport.LinkStats;
import dev.quorate.node.ClusterView;
import dev.quorate.node.Founders;
import dev.quorate.node.Founders.Founder;
import dev.quorate.node.Founders.Plan;
import dev.quorate.node.Lifecycle;
import dev.quorate.node.Membership;
import dev.quorate.node.NodeDurations;
import dev.quorate.node.NodeStatus;
import dev.quorate.node.Procedures;
import dev.quorate.node.Queries;
import dev.quorate.node.Quorate;
import dev.quorate.node.ReplicatedGroup;
import dev.quorate.node.Session;
import dev.quorate.node.Shards;
import dev.quorate.node.TransactionClient;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.node.coordination.Catalog;
import dev.quorate.node.coordination.ClusterMetadata;
import dev.quorate.node.coordination.ClusterUpgrade;
import dev.quorate.node.coordination.Coordination;
import dev.quorate.node.coordination.Leases;
import dev.quorate.node.coordination.ReplicaChecks;
import dev.quorate.node.coordination.Sequences;
import dev.quorate.node.coordination.SharedSettings;
import dev.quorate.node.coordination.VShards;
import dev.quorate.node.directory.StartRefused;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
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
import org.jspecify.annotations.Nullable;

/// Connects the [NodeParts] with the clients of one node. Applications get its [Quorate].
/// Thread-safe.
public final class AssembledNode implements ServedCluster {
    private static final Duration SINGLE_READY = Duration.ofSeconds(30);
    private static final Duration READY_POLL = Duration.ofMillis(50);
    private static final Duration SCHEMAS_WAIT = Duration.ofSeconds(2);
    private static final int SINGLE_GROUPS = 4;
    private static final String SINGLE_SEGMENT = "16MiB";

    private final Quorate facade;
    private final NodeParts parts;
    private final QuorateConfig config;
    private final RequestGateway gateway;
    private final Shards shards;
    private final Coordination coordination;
    private final Leases leases;
    private final Sequences sequences;
    private final TransactionClient transactionClient;
    private final Queries queries;
    private final Queries observedQueries;
    private final ClusterMetadata metadata;
    private final HealthMonitor health;
    private final EntityClient entities;
    private final NodePurge purge;
    private final RemoteParts remote;
    private volatile Map<String, Procedure> procedures = Map.of();

    private AssembledNode(
            QuorateConfig config,
            NodeParts parts,
            StateMachineFactory factory,
            Function<AssembledNode, Quorate> facades) {
        facade = facades.apply(this);
        this.config = config;
        this.parts = parts;
        coordination = new Coordination(parts.groupZero(), parts.boot(), parts.groupZero());
        leases = new Leases(parts.groupZero(), parts.boot());
        sequences = new Sequences(parts.groupZero(), parts.boot());
        gateway = parts.gateway().completingOn(new CallbackThreads(parts.boundary()));
        shards = new LocalShards(gateway, parts.view(), parts.loadMeter(), parts.transactions());
        ClientNode client = clientOf(factory);
        transactionClient = new TransactionClient(client);
        entities = new EntityClient(this, client, shards.session(), parts.groupZero());
        purge = new NodePurge(entities, parts.gateway(), parts.purgeParts());
        queries = new Queries(parts.queries(), transactionClient, defaultsOf(client));
        observedQueries = queries.with(options -> options.observer = parts.observer);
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
                        () -> facade);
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

    /// See [Quorate#start].
    ///
    /// @param facades creates what the application gets
    public static AssembledNode start(
            QuorateConfig config,
            StateMachineFactory factory,
            SnapshotTransfer transfer,
            HostNames names,
            Function<AssembledNode, Quorate> facades) {
        if (!(factory instanceof EntityHost.Unopened unopened)) {
            StateMachineFactory own = DirectoryMachines.bind(factory, config.directory());
            return new AssembledNode(
                    config, NodeParts.start(config, own, transfer, names), own, facades);
        }
        EntityHost host = unopened.openFor(config);
        try {
            AssembledNode node = start(config, host, transfer, names, facades);
            var _ = node.parts.health().ended().whenComplete((_, _) -> host.close());
            return node;
        } catch (RuntimeException | Error failure) {
            host.close();
            throw failure;
        }
    }

    /// See [Quorate#check].
    public static void check(QuorateConfig config) {
        FirstStart first = new FirstStart(config);
        if (first.isNeeded()) {
            first.requireSecret();
        } else {
            var _ = new NodeStart(config, HostNames.SYSTEM);
        }
    }

    /// Waits until a single node is ready, or else closes it.
    public void awaitSingle() {
        String why = whyNotReady(SINGLE_READY);
        if (!why.isEmpty()) {
            close();
            throw new StartRefused(
                    "the node in " + config.directory() + " did not become ready: " + why);
        }
    }

    /// Prepares an empty directory for a node without links.
    public static void prepareSingle(QuorateConfig config, StateMachineFactory factory) {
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
    public String whyNeverReady() {
        if (parts.health().ready().isCompletedExceptionally()) {
            return "it is " + lifecycle().describe();
        }
        String applier = parts.appliers().requiredFailure();
        return applier.isEmpty() && config.links().listen().isEmpty()
                ? parts.view().firstStopped()
                : applier;
    }

    /// See [Appliers#awaitRequired].
    public String awaitAppliers(Duration limit) throws InterruptedException {
        return parts.appliers().awaitRequired(limit);
    }

    /// Starts the appliers of the node's builder.
    public void startAppliers(List<Appliers.Registration> all) {
        parts.startAppliers(all);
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

    /// What the application has.
    public Quorate facade() {
        return facade;
    }

    /// Null on a node without links.
    public @Nullable ClusterSecurity security() {
        return parts.security();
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

    @Override
    public String whyClientsLeave() {
        String tooOld = Upgrade.whyNotServed(parts.groupZero().view()); // O1
        return tooOld.isEmpty() ? health.whyClientsLeave() : tooOld;
    }

    @Override
    public long clusterMicros() {
        return parts.gateway().clusterMicros();
    }

    @Override
    public @Nullable ClosedState closed() {
        return parts.groupZero().closed();
    }

    @Override
    public String source() {
        return parts.groupZero().source();
    }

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
    public ServedCluster completingOn(Executor executor) {
        return new ClusterOnExecutor(this, shardsCompletingOn(executor));
    }

    /// What a listener needs for the calls of clients.
    @Override
    public RemoteParts remoteParts() {
        return remote;
    }

    /// The queries of the application. Those of the node's own work are not observed.
    public Queries observedQueries() {
        return observedQueries;
    }

    /// Removes erased data from the files of this node.
    public NodePurge purge() {
        return purge;
    }

    /// The entities, for the admin interface.
    public EntityClient entityClient() {
        return entities;
    }

    public BackupCut newBackupCut() {
        return new BackupCut(gateway, parts.groupZero(), shards);
    }

    public StateRestore newStateRestore() {
        return new StateRestore(
                gateway,
                parts.groupZero(),
                newBackupCut(),
                VShardId.all(),
                entities.node.entities(),
                entities.node.versions());
    }

    public ServiceBudget serviceBudget() {
        return parts.serviceBudget();
    }

    /// Holds requests back until every node has their version of a service.
    public RolloutGate rolloutGate() {
        return parts.rolloutGate();
    }

    /// Group 0, as applied by this node.
    public MetadataPort groupZero() {
        return parts.groupZero();
    }

    /// The transactions of this node, for its metrics; at most a second old.
    public TransactionStatus transactionStatus() {
        return parts.transactionStatus();
    }

    /// The source of the cluster's problems.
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

    /// Statistics of the links to the other nodes, by node.
    public List<LinkStats> links() {
        return parts.links().stats();
    }

    /// The address that this node's links listen on; unresolved on a node without links.
    public InetSocketAddress linksAddress() {
        return parts.links().localAddress();
    }

    /// The port from which peers fetch snapshots; 0 on a node without links.
    public int snapshotPort() {
        return parts.links().bulkPort();
    }

    /// See [Quorate#register].
    public void register(Procedures procedures) {
        this.procedures = procedures.byName();
    }

    /// See [Quorate#register].
    public void register(Tasks tasks) {
        entities.outbox()
                .orElseThrow(() ->
                        new IllegalStateException(
                                "only entities start tasks: start this node with Entities.of"))
                .register(tasks);
        // a task that starts before its shape is stored would not be protected from the next
        // program
        Scheduler clock = gateway.scheduler();
        long untilNanos = clock.nanos() + SCHEMAS_WAIT.toNanos();
        while (!parts.rolloutGate().hasStoredSchemas()
                && clock.nanos() - untilNanos < 0
                && !Thread.currentThread().isInterrupted()) {
            clock.sleep(SCHEMAS_WAIT.toNanos() / 200);
        }
    }

    @Override
    public Queries queries() {
        return queries;
    }

    /// See [Quorate#transactionClient].
    public TransactionClient transactionClient() {
        return transactionClient;
    }

    /// See [Quorate#catalog].
    public Catalog catalog() {
        return new Catalog(parts.groupZero(), parts.boot(), parts.appliers());
    }

    /// See [Quorate#metadata].
    public ClusterMetadata metadata() {
        return metadata;
    }

    /// See [Quorate#leases].
    public Leases leases() {
        return leases;
    }

    /// See [Quorate#sequences].
    public Sequences sequences() {
        return sequences;
    }

    /// See [Quorate#settings].
    public SharedSettings settings() {
        return new SharedSettings(parts.groupZero(), parts.boot(), parts.groupZero());
    }

    /// See [Quorate#upgrade].
    public ClusterUpgrade upgrade() {
        return new ClusterUpgrade(parts.groupZero(), parts.boot());
    }

    /// See [Quorate#coordination].
    public Coordination coordination() {
        return coordination;
    }

    /// See [Quorate#vshards].
    public VShards vshards() {
        return new VShards(parts.groupZero(), parts.boot(), parts::whyNotMovable);
    }

    /// See [Quorate#checks].
    public ReplicaChecks checks() {
        return new ReplicaChecks(parts.groupZero(), parts.boot());
    }

    @Override
    public ReplicatedGroup group(GroupId group) {
        return new ReplicatedGroup(gateway, group);
    }

    /// See [Quorate#lifecycle].
    public Lifecycle lifecycle() {
        return parts.lifecycle();
    }

    /// See [Quorate#status].
    public NodeStatus status() {
        return parts.status();
    }

    /// See [Quorate#durations].
    public NodeDurations durations() {
        return new NodeDurations(
                parts.durations(NodeDurations.Operation.WRITE).histogram(),
                parts.durations(NodeDurations.Operation.READ).histogram(),
                parts.durations(NodeDurations.Operation.FSYNC).histogram());
    }

    /// See [Quorate#onDuration].
    public Runnable onDuration(NodeDurations.Operation operation, LongConsumer listener) {
        return parts.durations(operation).listen(listener, parts.boundary().code());
    }

    /// See [Quorate#config].
    public QuorateConfig config() {
        return config;
    }

    /// See [Quorate#membership].
    public Membership membership() {
        return parts.membership();
    }

    /// See [Quorate#awaitReady].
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

    /// See [Quorate#ended].
    public CompletableFuture<Lifecycle> ended() {
        return parts.health().endedForCaller();
    }

    /// See [Quorate#drain].
    public void drain() {
        parts.drain();
    }

    /// See [Quorate#close].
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

    private ClientNode clientOf(StateMachineFactory factory) {
        return new ClientNode(
                parts.boot().node(),
                parts.transactions(),
                gateway.scheduler(),
                this::group,
                factory,
                parts.rolloutGate(),
                parts.serviceBudget()::excess,
                this::version,
                () -> view().groupOfVShard(),
                parts.boundary().code(),
                parts.minDeadline(),
                parts.observer);
    }

    private static QueryOptions defaultsOf(ClientNode client) {
        return new QueryOptions().with(options -> options.minDeadline = client.minDeadline());
    }
}
