package dev.quorate.node;

import dev.quorate.api.ClusterRole;
import dev.quorate.api.StateMachineFactory;
import dev.quorate.entity.Entity;
import dev.quorate.entity.Erased;
import dev.quorate.entity.Tasks;
import dev.quorate.internal.entity.wire.ErasedKeys;
import dev.quorate.internal.node.AssembledNode;
import dev.quorate.internal.node.EntityErasure;
import dev.quorate.internal.node.boundary.HandlerScope;
import dev.quorate.internal.node.call.BodyScope;
import dev.quorate.internal.node.call.EntityHost;
import dev.quorate.internal.node.identity.ClusterSecurity;
import dev.quorate.internal.node.snapshot.BulkTransfer;
import dev.quorate.internal.node.snapshot.SnapshotTransfer;
import dev.quorate.internal.transport.HostNames;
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
import dev.quorate.service.Service;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.RequestId;
import dev.quorate.types.VShardId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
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

    private final Supplier<AssembledNode> node;

    private Quorate(Supplier<AssembledNode> node) {
        this.node = node;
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
        return start(config, factory, new BulkTransfer(), HostNames.SYSTEM);
    }

    /// Checks, without changing anything, whether the node in the configuration's directory could
    /// start with it.
    ///
    /// @throws StartRefused if it could not; the message gives the reason
    public static void check(QuorateConfig config) {
        AssembledNode.check(config);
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
        return AssembledNode.start(
                        config, factory, transfer, names, started -> new Quorate(() -> started))
                .facade();
    }

    /// Starts a single-node cluster with its data in `directory`; founds it if the directory is
    /// empty. Returns when the node is ready.
    ///
    /// @throws StartRefused if the node must not start or did not become ready
    public static Quorate startSingle(Path directory, StateMachineFactory factory) {
        AssembledNode.prepareSingle(QuorateConfig.load(directory), factory);
        Quorate started = start(QuorateConfig.load(directory), factory);
        started.internal().awaitSingle();
        return started;
    }

    @Override
    public ClusterView view() {
        return internal().view();
    }

    @Override
    public int version() {
        return internal().version();
    }

    @Override
    public @Nullable String growthRefusal(VShardId vshard) {
        return internal().growthRefusal(vshard);
    }

    @Override
    public ClusterRole role() {
        return internal().role();
    }

    @Override
    public Shards shards() {
        return internal().shards();
    }

    @Override
    public Map<NodeId, String> addresses(String purpose) {
        return internal().addresses(purpose);
    }

    @Override
    public Cluster completingOn(Executor executor) {
        return internal().completingOn(executor);
    }

    /// Queries over many vShards, with the default options.
    @Override
    public Queries queries() {
        return internal().observedQueries();
    }

    /// Offers transactions and queries to clients, in place of earlier ones. Call it before the
    /// listener for clients starts.
    public void register(Procedures procedures) {
        internal().register(procedures);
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
        internal().register(tasks);
    }

    /// One entity of a type that the nodes of this cluster host. Every key has one, which begins
    /// with the type's initial value.
    public EntityRef entity(Entity<?> type, String key) {
        return internal().entityClient().ref(type, key);
    }

    /// All entities of a type.
    public EntitySet entities(Entity<?> type) {
        return internal().entityClient().all(type);
    }

    /// Erases an entity, without running a handler: its value, collections, timer, messages and
    /// tasks, the messages that wait for it, and the results that idempotency keys keep. It is not
    /// atomic: after an exception, call it again. The nodes' files have the data until `quorate
    /// purge`.
    public Erased erase(Entity<?> type, String key) {
        return erase(new ErasedKeys(List.of(type.name()), key, /* isPrefix= */ false));
    }

    /// Like [#erase(Entity, String)], for all entities whose keys begin with a text.
    ///
    /// @param types none for all
    /// @throws IllegalArgumentException if the prefix is empty
    public Erased erasePrefix(String prefix, Entity<?>... types) {
        return erase(
                new ErasedKeys(
                        Stream.of(types).map(Entity::name).toList(), prefix, /* isPrefix= */ true));
    }

    private Erased erase(ErasedKeys keys) {
        HandlerScope.requireOutside();
        BodyScope.requireOutside();
        return new EntityErasure(internal().entityClient(), keys).run();
    }

    /// Access to a service that the nodes of this cluster host ([dev.quorate.service.Services]).
    public <C, Q extends @Nullable Object, A extends @Nullable Object>
            ServiceClient<C, Q, A> service(Service<C, Q, A> service) {
        if (internal().entityClient().node.entities() != null) {
            throw new IllegalStateException(EntityHost.NO_SERVICES);
        }
        return new ServiceClient<>(service, internal());
    }

    /// Runs a transaction across groups; see [TransactionClient#transact].
    public <R extends @Nullable Object> R transact(
            List<String> keys, Function<Transaction, R> body) {
        return transactionClient().transact(keys, body);
    }

    /// Runs a transaction once for all calls with this id; see [TransactionClient#transactOnce].
    public <R extends @Nullable Object> R transactOnce(
            RequestId id,
            List<String> keys,
            Class<@NonNull R> result,
            Function<Transaction, R> body) {
        return transactionClient().transactOnce(id, keys, result, body);
    }

    /// Reads all groups at one moment; see [TransactionClient#snapshot].
    public <R extends @Nullable Object> R snapshot(Function<ClusterSnapshot, R> body) {
        return transactionClient().snapshot(body);
    }

    /// Transactions and snapshots with further options, such as another deadline.
    public TransactionClient transactionClient() {
        return internal().transactionClient();
    }

    /// The application's catalog: a log of changes that every node gets.
    public Catalog catalog() {
        return internal().catalog();
    }

    /// The cluster's metadata: its current view, and appliers for all its entries.
    public ClusterMetadata metadata() {
        return internal().metadata();
    }

    /// Leases on versions of objects in the catalog.
    public Leases leases() {
        return internal().leases();
    }

    /// Numbers that are given out once.
    public Sequences sequences() {
        return internal().sequences();
    }

    /// Settings of the whole cluster.
    public SharedSettings settings() {
        return internal().settings();
    }

    /// The rolling upgrade of the cluster.
    public ClusterUpgrade upgrade() {
        return internal().upgrade();
    }

    /// Locks, elections, barriers, and a register of services.
    public Coordination coordination() {
        return internal().coordination();
    }

    /// Moves of vShards between groups.
    public VShards vshards() {
        return internal().vshards();
    }

    /// Comparison and repair of replicas.
    public ReplicaChecks checks() {
        return internal().checks();
    }

    /// The nodes of the cluster.
    public Observed<List<ClusterView.Node>> topology() {
        return new Observed<>(() -> view().nodes(), internal().groupZero());
    }

    /// The groups of the cluster, their leaders, and which of them has the state of a key.
    public Observed<Routing> routing() {
        return new Observed<>(() -> Routing.of(view()), internal().groupZero());
    }

    /// A group, addressed directly. This method does not check that it exists: a request shows it.
    @Override
    public ReplicatedGroup group(GroupId group) {
        return internal().group(group);
    }

    /// The heap that this node's services occupy, and their budget.
    public ServiceSizes serviceSizes() {
        return internal().serviceBudget().sizes();
    }

    /// The node's lifecycle state.
    public Lifecycle lifecycle() {
        return internal().lifecycle();
    }

    /// The node's current status.
    public NodeStatus status() {
        return internal().status();
    }

    /// How long requests and forced writes took since the start.
    public NodeDurations durations() {
        return internal().durations();
    }

    /// Passes each later duration to a listener, in nanoseconds. The listener runs on the node's
    /// own threads and must not block.
    ///
    /// @return removes the listener
    public Runnable onDuration(NodeDurations.Operation operation, LongConsumer listener) {
        return internal().onDuration(operation, listener);
    }

    /// The configuration with which the node was started.
    public QuorateConfig config() {
        return internal().config();
    }

    /// Certificates, join tokens and revocations; null on a node without links.
    public @Nullable NodeSecurity security() {
        ClusterSecurity own = internal().security();
        return own == null ? null : new NodeSecurity(own);
    }

    /// The nodes of the cluster, and operations to change them.
    public Membership membership() {
        return internal().membership();
    }

    /// The parts of the node, for the other modules of Quorate.
    public AssembledNode internal() {
        return node.get();
    }

    /// For the other modules of Quorate: a node that can be passed around before it starts.
    public static Quorate deferred(Supplier<AssembledNode> node) {
        return new Quorate(node);
    }

    /// Waits until the node has been ready once: every group that it hosts has a leader, it has all
    /// metadata that was committed before its start, and it can take locks and leases.
    ///
    /// @return false if the limit has passed or the node cannot become ready
    public boolean awaitReady(Duration limit) {
        return internal().awaitReady(limit);
    }

    /// Completes with the final state when the node has stopped or failed. A failed node has
    /// released all its resources and must be restarted.
    public CompletableFuture<Lifecycle> ended() {
        return internal().ended();
    }

    /// Hands over this node's leadership (for `limits.drain` at most); the node still serves
    /// meanwhile. This is the first step of [#close], for callers that close listeners of their own
    /// afterwards. It cannot be undone.
    public void drain() {
        internal().drain();
    }

    /// Closes in order: hands over leadership (for `limits.drain` at most), refuses new requests,
    /// lets those in progress finish for half a second, ends the rest with an outcome, flushes the
    /// state machines and closes the journal.
    ///
    /// First it ends tasks, watches, listeners and appliers. It waits for their running calls, and
    /// for running bodies and callbacks of requests, for 10 seconds in all.
    @Override
    public void close() {
        internal().close();
    }
}
