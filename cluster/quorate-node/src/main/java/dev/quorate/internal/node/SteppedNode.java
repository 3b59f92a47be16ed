package dev.quorate.internal.node;

import dev.quorate.api.Outcome;
import dev.quorate.api.StateMachineFactory;
import dev.quorate.internal.core.NodeEffect;
import dev.quorate.internal.core.NodeInput;
import dev.quorate.internal.metadata.ClosedState;
import dev.quorate.internal.metadata.NodeBoot;
import dev.quorate.internal.node.boundary.NodeBoundary;
import dev.quorate.internal.node.call.CallObserver;
import dev.quorate.internal.node.call.ClientNode;
import dev.quorate.internal.node.call.EntityHost;
import dev.quorate.internal.node.call.MinDeadline;
import dev.quorate.internal.node.call.RemoteParts;
import dev.quorate.internal.node.call.ResultLimits;
import dev.quorate.internal.node.call.RolloutGate;
import dev.quorate.internal.node.call.stepped.SteppedCoordinator;
import dev.quorate.internal.node.health.HealthMonitor;
import dev.quorate.internal.node.health.NodeSample;
import dev.quorate.internal.node.memory.BudgetGate;
import dev.quorate.internal.node.memory.ServiceBudget;
import dev.quorate.internal.node.query.QueryHost;
import dev.quorate.internal.node.query.QueryOptions;
import dev.quorate.internal.node.query.QueryPorts;
import dev.quorate.internal.node.runtime.ClientRequest;
import dev.quorate.internal.node.runtime.LoadMeter;
import dev.quorate.internal.node.runtime.MetadataPort;
import dev.quorate.internal.node.runtime.RequestGateway;
import dev.quorate.internal.node.runtime.RequestQueue;
import dev.quorate.internal.node.runtime.StartCheck;
import dev.quorate.internal.node.runtime.ViewTracker;
import dev.quorate.internal.node.transaction.JobRunner;
import dev.quorate.metadata.MetadataView;
import dev.quorate.node.ClusterView;
import dev.quorate.node.Procedures;
import dev.quorate.node.Queries;
import dev.quorate.node.ReplicatedGroup;
import dev.quorate.node.ServiceSizes;
import dev.quorate.node.Session;
import dev.quorate.node.Shards;
import dev.quorate.node.TransactionClient;
import dev.quorate.types.ClusterId;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The client side of a node whose core is stepped by the caller: the routing, retries, backup and
/// restore of [dev.quorate.node.Quorate], without threads, links or files. For simulators; not
/// thread-safe.
public final class SteppedNode implements ServedCluster {
    private final NodeId self;
    private final Scheduler scheduler;
    private final Consumer<NodeInput> core;
    private final List<VShardId> vshards;
    private final Map<Long, ClientRequest> pending = new HashMap<>();
    private final ViewTracker tracker;
    private final MetadataPort zero;
    private final RequestGateway gateway;

    /// Gets the work of the application.
    public final CallObserver observer = new CallObserver(Duration.ofDays(1), 0, this::version);

    private final JobRunner transactions;
    private final Shards shards;
    private final LoadMeter load;
    private @Nullable HealthMonitor health;
    private @Nullable Queries queries;
    private @Nullable ServiceBudget budget;
    private @Nullable EntityHost entities;
    private @Nullable RemoteParts remote;
    private @Nullable SteppedCoordinator coordinator;
    private long bootEpoch;
    private boolean seesEveryEntry;
    private @Nullable LongSupplier clusterMicros;
    private @Nullable LongSupplier latestMicros;
    private ClientNode.Versions versions = ClientNode.Versions.ALL;

    /// Creates the client side of a node that has just started.
    ///
    /// @param core receives inputs, and steps the core with them later
    /// @param lastRequestId ids of requests count up from here
    /// @param vshards the vShards that a restore covers; all others are never written
    public SteppedNode(
            ClusterId cluster,
            NodeId self,
            Scheduler scheduler,
            Consumer<NodeInput> core,
            long lastRequestId,
            List<VShardId> vshards) {
        this.self = self;
        this.scheduler = scheduler;
        this.core = core;
        this.vshards = List.copyOf(vshards);
        tracker = new ViewTracker(cluster, self);
        NodeBoundary boundary = new NodeBoundary(scheduler::nanos);
        zero = new MetadataPort(tracker, boundary);
        gateway =
                new RequestGateway(
                        new Inputs(), lastRequestId, () -> "", () -> "", zero.sealGate(), boundary);
        zero.open(gateway);
        load = new LoadMeter(scheduler.nanos());
        transactions = new JobRunner(gateway, tracker, load, core);
        shards = new LocalShards(gateway, tracker, load, transactions);
    }

    /// Takes an effect of the core; ignores those that do not concern clients.
    public void accept(NodeEffect effect) {
        if (effect instanceof NodeEffect.MetadataChanged(var _, MetadataView after)) {
            tracker.metadataChanged(after);
            zero.update(after);
            tracker.publish();
        } else if (effect instanceof NodeEffect.MetadataApplied(var _, var state)) {
            // the calls of clients also wait for entries that change nothing
            if ((remote != null || seesEveryEntry) && state.index() > zero.view().index()) {
                zero.update(state.view());
            }
        } else if (effect instanceof NodeEffect.LeaderChanged(var group, long term, var leader)) {
            tracker.leaderChanged(group, term, leader);
            tracker.publish();
        } else if (effect instanceof NodeEffect.Transact(var step)) {
            transactions.accept(step);
        } else if (effect instanceof NodeEffect.Reply(long id, Outcome outcome)) {
            ClientRequest request = pending.remove(id);
            if (request != null) {
                request.answer(outcome);
            }
        }
    }

    @Override
    public ClusterView view() {
        return tracker.view();
    }

    @Override
    public int version() {
        return tracker.version();
    }

    @Override
    public @Nullable String growthRefusal(VShardId vshard) {
        return zero.growthRefusal(vshard);
    }

    @Override
    public String whyClientsLeave() {
        return health == null ? "" : health.whyClientsLeave();
    }

    @Override
    public @Nullable ClosedState closed() {
        return zero.closed();
    }

    @Override
    public String source() {
        return zero.source();
    }

    @Override
    public Shards shards() {
        return shards;
    }

    @Override
    public Scheduler scheduler() {
        return scheduler;
    }

    @Override
    public long clusterMicros() {
        return gateway.clusterMicros();
    }

    /// Lets the view also advance with entries of group 0 that change nothing, as on a real node.
    public void seeEveryEntry() {
        seesEveryEntry = true;
    }

    /// Reports the state of a link. Without this, the view has no links.
    public void linkChanged(NodeId peer, boolean up) {
        tracker.linkChanged(peer, up);
        tracker.publish();
    }

    /// Uses the core's estimates of the cluster's time, as a real node does. Without this, the
    /// node's own wall clock counts.
    public void useClusterTime(LongSupplier clusterMicros, LongSupplier latestMicros) {
        this.clusterMicros = clusterMicros;
        this.latestMicros = latestMicros;
    }

    /// The state of group 0 that this node has applied.
    public MetadataView metadata() {
        return zero.view();
    }

    /// See [BackupCut#of].
    public BackupCut backupCut() {
        return new BackupCut(gateway, zero, shards);
    }

    /// See [StateRestore#of].
    public StateRestore restore() {
        return new StateRestore(gateway, zero, backupCut(), vshards, entities, versions);
    }

    /// Starts the check of a node that has restarted.
    public void startCheck(StartCheck check) {
        check.start(NodeParts.checked(view(), gateway, zero), () -> {});
    }

    /// Announces this node's services, once, before [#newTransactionClient].
    public RolloutGate startServices(long bootEpoch, StateMachineFactory machines) {
        RolloutGate upgrade =
                new RolloutGate(
                        zero,
                        new NodeBoot(self, bootEpoch),
                        machines,
                        scheduler,
                        MinDeadline.NONE,
                        observer);
        upgrade.start();
        this.bootEpoch = bootEpoch;
        versions = upgrade;
        return upgrade;
    }

    /// Starts the memory budget of services, once.
    ///
    /// @param isLinked whether this node has a link to another one
    public BudgetGate startBudget(Supplier<ServiceSizes> sizes, Predicate<NodeId> isLinked) {
        ServiceBudget started = new ServiceBudget(zero, self, sizes, isLinked, scheduler);
        started.start();
        budget = started;
        return new BudgetGate(started, shards, scheduler);
    }

    /// Creates a client like [dev.quorate.node.Quorate#transactionClient]; a node should have only
    /// one.
    ///
    /// @param machines what all nodes host
    public TransactionClient newTransactionClient(StateMachineFactory machines) {
        return new TransactionClient(clientOf(machines));
    }

    /// Whether it coordinates a transaction, perhaps for a caller that has left.
    public boolean hasTransactions() {
        return !transactions.isIdle();
    }

    /// Creates the client of this node's entities, once, after [#startServices].
    public EntityClient startEntities(EntityHost host) {
        entities = host;
        return new EntityClient(
                this, clientOf(host), new Session(shards, scheduler, scheduler::randomId), zero);
    }

    /// Creates the purge of this node, which hosts these entities.
    public NodePurge newPurge(EntityClient client, NodePurge.Parts parts) {
        return new NodePurge(client, gateway, parts);
    }

    /// Creates the [#remoteParts], once, after [#startServices] and before a listener.
    ///
    /// @param procedures only transactions, because queries need a [dev.quorate.node.Quorate]
    public void startRemote(
            StateMachineFactory machines, Procedures procedures, ResultLimits results) {
        remote =
                new RemoteParts(
                        this,
                        clientOf(machines),
                        RemoteParts.Attempts.within(
                                results,
                                new Session(shards, scheduler, scheduler::randomId)::attempt),
                        budget == null ? null : new BudgetGate(budget, shards, scheduler),
                        zero,
                        turn -> scheduler.after(0, turn),
                        coordinator(),
                        procedures::byName,
                        () -> {
                            throw new IllegalStateException(
                                    "a stepped node runs no procedure that is a query");
                        });
    }

    /// The locks and sequences of this node.
    public SteppedCoordinator coordinator() {
        if (coordinator == null) {
            coordinator = new SteppedCoordinator(zero, new NodeBoot(self, bootEpoch), scheduler);
        }
        return coordinator;
    }

    @Override
    public @Nullable RemoteParts remoteParts() {
        return remote;
    }

    private ClientNode clientOf(StateMachineFactory machines) {
        return new ClientNode(
                self,
                transactions,
                scheduler,
                this::group,
                machines,
                versions,
                service -> budget == null ? null : budget.excess(service),
                this::version,
                () -> view().groupOfVShard(),
                gateway.boundary().code(),
                MinDeadline.NONE,
                observer);
    }

    /// Starts the queries of this node, once.
    ///
    /// @return the receiver of their frames
    public QueryHost startQueries(QueryPorts ports, TransactionClient snapshots) {
        QueryHost host = new QueryHost(ports, gateway, tracker, zero);
        queries = new Queries(host, snapshots, new QueryOptions());
        return host;
    }

    /// Starts the health monitor of this node, once, after its queries.
    public HealthMonitor startHealth(Function<MetadataView, NodeSample> samples) {
        HealthMonitor monitor =
                new HealthMonitor(
                        this,
                        () -> samples.apply(zero.view()),
                        load.refused(),
                        gateway.boundary()::failures);
        monitor.start();
        health = monitor;
        return monitor;
    }

    @Override
    public @Nullable Queries queries() {
        return queries;
    }

    @Override
    public ReplicatedGroup group(GroupId group) {
        return new ReplicatedGroup(gateway, group);
    }

    private final class Inputs implements RequestQueue {
        @Override
        public boolean offer(ClientRequest request) {
            pending.put(request.requestId(), request);
            core.accept(request.input());
            return true;
        }

        @Override
        public void cancel(long requestId) {
            pending.remove(requestId);
            core.accept(new NodeInput.Cancel(requestId));
        }

        @Override
        public long clusterMicros() {
            return clusterMicros == null ? scheduler.wallMicros() : clusterMicros.getAsLong();
        }

        @Override
        public long latestMicros() {
            return latestMicros == null ? scheduler.wallMicros() : latestMicros.getAsLong();
        }

        @Override
        public Scheduler scheduler() {
            return scheduler;
        }
    }

    @Override
    public Map<NodeId, String> addresses(String purpose) {
        return Map.of();
    }

    @Override
    public boolean isNew() {
        return false;
    }

    @Override
    public ServedCluster completingOn(Executor executor) {
        return this;
    }
}
