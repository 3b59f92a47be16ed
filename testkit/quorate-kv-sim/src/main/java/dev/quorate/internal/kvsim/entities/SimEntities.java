package dev.quorate.internal.kvsim.entities;

import dev.quorate.api.Outcome;
import dev.quorate.api.StateMachine;
import dev.quorate.api.StateScan;
import dev.quorate.api.Viewable;
import dev.quorate.entities.Entities;
import dev.quorate.entity.EntityException;
import dev.quorate.entity.Tasks;
import dev.quorate.internal.effect.EffectCommands;
import dev.quorate.internal.effect.EffectEvaluator;
import dev.quorate.internal.effect.Revision;
import dev.quorate.internal.entities.EntityMachine;
import dev.quorate.internal.entities.FrozenEntities;
import dev.quorate.internal.entities.HostedEntities;
import dev.quorate.internal.entities.SampleStore;
import dev.quorate.internal.entities.TableHost;
import dev.quorate.internal.entity.EntityType;
import dev.quorate.internal.entity.wire.EntityRequest;
import dev.quorate.internal.entity.wire.OutboxHost;
import dev.quorate.internal.entity.wire.OutboxItem;
import dev.quorate.internal.gather.QueryLimits;
import dev.quorate.internal.kvsim.cluster.ClusterRest;
import dev.quorate.internal.kvsim.cluster.MoveOperator;
import dev.quorate.internal.kvsim.cluster.SimEngine;
import dev.quorate.internal.kvsim.cluster.SimProgram;
import dev.quorate.internal.kvsim.cluster.StoreDraws;
import dev.quorate.internal.kvsim.cluster.StoreMachine;
import dev.quorate.internal.kvsim.cluster.StoreProcess;
import dev.quorate.internal.kvsim.cluster.StoredRows;
import dev.quorate.internal.node.EntityClient;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.internal.node.call.RolloutGate;
import dev.quorate.internal.placement.Layout;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.rows.transfer.RowEffect;
import dev.quorate.internal.sim.Faults;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.sim.SimConfig;
import dev.quorate.internal.sim.SimScheduler;
import dev.quorate.internal.sim.StoredMachine;
import dev.quorate.internal.sim.Violation;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.internal.views.LaneViews;
import dev.quorate.internal.views.LastWrites;
import dev.quorate.kvsim.EntitySimulation;
import dev.quorate.message.Refusal;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.VersionRange;
import dev.quorate.node.ClusterView;
import dev.quorate.node.RejectedException;
import dev.quorate.node.TransactionClient;
import dev.quorate.node.UnknownException;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Entities on a simulated cluster, with the production clients on each node. Callers are threads
/// outside of the nodes, which run one at a time and outlive crashes.
public final class SimEntities extends SimProgram {
    /// Of so many seeds, one founds a compact cluster. No other variation has a factor of it.
    private static final int COMPACT_ONE_IN = 7;

    private static final Duration DELAYS = Duration.ofSeconds(10);
    private static final long RETRY_NANOS = 30_000_000;
    private static final Duration LIMIT = Duration.ofMinutes(3);

    private final Entities before;
    private final Entities after;
    private final HostedEntities latest;
    // of the last start of each node
    private final Map<NodeId, HostedEntities> hosts = new TreeMap<>();
    private final Set<NodeId> latestBuilds = new TreeSet<>();

    /// The sizes of the row machines; drawn from the seed, unless they are set before the start.
    public StoreMachine.Sizes sizes;

    /// The size of the parts of a large effect; drawn like [#sizes].
    public int partBytes;

    /// The time that handlers take.
    public final SimHandlerTime handlerTime;

    /// Gives the program of each start, from the one that its node has installed.
    public UnaryOperator<Entities> atStart = program -> program;

    /// Gives the program that a node has installed, in the place of the two of a [#rollOut].
    @Nullable Function<NodeId, Entities> programOf;

    /// The samples of each node; null unless [#keepSamples] was called.
    private @Nullable Map<NodeId, SampleStore> samples;

    /// The node whose start may be refused, and its refusal.
    private @Nullable NodeId attempting;

    private String refusal = "";

    /// Sees the program of each start, before its machines open.
    public BiConsumer<StoreProcess, HostedEntities> starting = (_, _) -> {};

    /// Gives the tasks that a process registers; null for none.
    public @Nullable Function<Scheduler, Tasks> tasks;

    /// Sees each effect that a replica applies.
    public EffectObserver effects = (_, _, _) -> {};

    /// Sees those of them that name several slots.
    Consumer<Revision> effectsOfSlots = _ -> {};

    public interface EffectObserver {
        /// One run of a handler.
        ///
        /// @param result empty for a timer
        void applied(Revision revision, long stampMicros, Bytes result);
    }

    private final Set<NodeId> upgraded = new TreeSet<>();
    private final TreeMap<NodeId, Running> ready = new TreeMap<>();
    private final Set<VShardId> used = new TreeSet<>(List.of(new VShardId(0)));
    private final SimScheduler callers;

    /// By group and log index, the digest of the first replica that was there; null to compare only
    /// at the end.
    private @Nullable Map<List<Long>, Long> digests;

    /// Whether a write must not wait for the end of a rollout, because its caller would fail.
    public boolean isRehearsal;

    /// Nodes that a `Disaster` has taken.
    int lostNodes;

    /// Whether a `Disaster` may come between a write and its repetition.
    public boolean mayLoseResults;

    /// The build of all nodes; set it before [#start].
    public int build = ClusterVersion.LATEST;

    private int busy;
    private long starts;
    private String lastFailure = "none";
    private boolean hasOwners;

    /// The client side of a process.
    ///
    /// @param calls complete with false if it crashes
    public record Running(
            StoreProcess process,
            boolean isUpgraded,
            RolloutGate gate,
            EntityClient entities,
            TransactionClient transactions,
            List<CompletableFuture<Boolean>> calls) {}

    private final class Replica extends StoreMachine
            implements Viewable<FrozenEntities>,
                    EffectEvaluator.Source,
                    LastWrites.Source,
                    LaneViews {
        private final GroupId group;
        private HostedEntities program;

        Replica(
                GroupId group,
                StoreMachine.Sizes limits,
                SimEngine engine,
                HostedEntities program) {
            super(group, limits, StoreMachine.Observer.NONE, engine, program::machine);
            this.group = group;
            this.program = program;
        }

        @Override
        public StoreMachine on(SimEngine found) {
            return new Replica(group, sizes, found, program);
        }

        @Override
        public void openedOn(NodeId node) {
            HostedEntities running = Objects.requireNonNull(hosts.get(node));
            if (!running.tables().equals(TableHost.NONE) || running.hasSamples()) {
                program = running;
                run(program::replica);
            } else if (!program.equals(running)) {
                program = running;
                run(program::machine);
            }
        }

        @Override
        public <T> Optional<T> readOnLane(Function<Object, T> reader) {
            return ((EntityMachine) machine()).readOnLane(reader);
        }

        @Override
        public @Nullable LastWrites lastWrites() {
            return ((EntityMachine) machine()).lastWrites();
        }

        @Override
        public EffectEvaluator evaluator() {
            EffectEvaluator own = ((EntityMachine) machine()).evaluator();
            return isRehearsal
                    ? new ObservedEvaluator(own, SimEntities.this::requireNoWaitForRollout)
                    : own;
        }

        @Override
        public List<Bytes> apply(List<StateMachine.Command> commands) {
            List<Bytes> results = super.apply(commands);
            for (int i = 0; i < results.size(); i++) {
                Bytes command = commands.get(i).command();
                Revision revision =
                        RowEffect.isCommand(command) ? RowEffect.revisionOf(command) : null;
                if (revision != null && !EffectCommands.isStale(results.get(i))) {
                    effects.applied(revision, commands.get(i).stampMicros(), results.get(i));
                    if (EffectCommands.hasSeveralSlots(command)) {
                        effectsOfSlots.accept(revision);
                    }
                }
            }
            if (digests != null) {
                compare(commands.getLast(), digests);
            }
            return results;
        }

        private void compare(StateMachine.Command last, Map<List<Long>, Long> known) {
            long digest;
            try (StateScan scan = scan()) {
                digest = scan.next(Integer.MAX_VALUE).rows().hashCode();
            }
            if (known.computeIfAbsent(List.of(group.value(), last.index()), _ -> digest)
                    != digest) {
                String when =
                        EntityRequest.isOne(last.command())
                                        && EntityRequest.decode(last.command())
                                                instanceof EntityRequest.Call call
                                ? " after the message %s to entity %s %s"
                                        .formatted(call.message(), call.type(), call.key())
                                : "";
                cluster.after(
                        0,
                        () -> {
                            throw difference(group, when);
                        });
            }
        }

        @Override
        public FrozenEntities view() {
            return ((EntityMachine) machine()).view();
        }
    }

    /// @param before the program until a [#rollOut]
    public SimEntities(SimCluster cluster, Entities before, Entities after) {
        super(cluster);
        this.before = before;
        this.after = after;
        latest = after.inMemory();
        handlerTime = new SimHandlerTime(this, cluster);
        partBytes = (cluster.random().nextBoolean() ? 200 : RowEffect.PART_BYTES);
        sizes =
                new StoreMachine.Sizes(
                        random.pick(List.of(1_000, 12_000)), random.pick(List.of(2, 8, 100)));
        callers =
                new SimScheduler(cluster, new NodeId(1), () -> {}) {
                    @Override
                    public void after(long delayNanos, Runnable action) {
                        cluster.after(delayNanos, action);
                    }
                };
    }

    /// Gives the states identities, and checks them at each start (rule H2).
    public void checkOwners() {
        hasOwners = true;
    }

    /// Lets the nodes take samples, and read their values in the background (rules V4 and V5).
    public void keepSamples() {
        samples = new TreeMap<>();
    }

    /// Also finds differences that a later write would hide. The row caches are then always written
    /// out.
    public void compareAfterEachBatch() {
        digests = new HashMap<>();
    }

    private Violation difference(GroupId group, String when) {
        return cluster.unsafe(
                "the replicas of "
                        + group
                        + " differ"
                        + when
                        + ": before cluster version 6, handlers must be deterministic, and two"
                        + " programs must store the same values");
    }

    /// Creates and starts the nodes.
    public void start(SimConfig config, int seconds) {
        Faults faults =
                random.pick(
                        List.of(
                                Faults.NONE,
                                Faults.fullDisks(random).withLossesMax(0),
                                StoreDraws.drawFaults(random),
                                StoreDraws.drawFaults(random)));
        if (cluster.isOneIn(COMPACT_ONE_IN)) {
            cluster.preferCompact();
        }
        cluster.create(this, config, faults, seconds, build);
        awaitNodes();
        if (Layout.isCompact(Objects.requireNonNull(cluster.view()))) {
            count("compact foundings");
        }
    }

    void startWithoutFaults(SimConfig config) {
        cluster.create(this, config, Faults.NONE, 1, build);
        awaitNodes();
    }

    private void awaitNodes() {
        cluster.simulation().heal();
        cluster.await(
                "all nodes to be ready",
                LIMIT,
                () -> isReady() ? "" : "only " + ready.keySet() + " are");
    }

    /// Starts clients and moves, until [#stop].
    public void load(Consumer<EntitySimulation.Client> next) {
        repeat(Duration.ofMillis(random.pick(List.of(80, 300))), new MoveOperator(this)::act);
        loadWithoutMoves(next);
    }

    /// Starts clients, until [#stop].
    public void loadWithoutMoves(Consumer<EntitySimulation.Client> next) {
        repeat(
                Duration.ofMillis(random.pick(List.of(20, 60))),
                () -> {
                    if (busy < 8 && hasReadyNode()) {
                        spawn(next);
                    }
                });
    }

    boolean hasReadyNode() {
        return !ready.isEmpty();
    }

    /// Starts one client, on a node that is ready.
    public void spawn(Consumer<EntitySimulation.Client> operation) {
        Running any = random.pick(List.copyOf(ready.values()));
        busy++;
        callers.spawn(() -> {
            try {
                operation.accept(new SimEntityClient(this, any));
            } catch (SimEntityClient.NotActive _) {
                count("messages before their rollout");
            } finally {
                busy--;
            }
        });
    }

    /// Runs one client to its end.
    public void run(Consumer<EntitySimulation.Client> operation) {
        spawn(operation);
        awaitClients();
    }

    public void awaitClients() {
        cluster.await(
                "the clients",
                LIMIT,
                () -> busy == 0 ? "" : busy + " wait; the last failure: " + lastFailure);
    }

    /// Upgrades some nodes, rolls them back, and upgrades all, with faults between the restarts.
    public void rollOut() {
        List<NodeId> all = new ArrayList<>(nodes());
        Collections.shuffle(all, random);
        List<NodeId> canaries = all.subList(0, 1 + random.nextInt(all.size() - 1));
        canaries.forEach(node -> restart(node, () -> upgraded.add(node)));
        canaries.forEach(node -> restart(node, () -> upgraded.remove(node)));
        all.forEach(node -> restart(node, () -> upgraded.add(node)));
        cluster.storm(0.5);
    }

    public void restart(NodeId node, Runnable install) {
        cluster.simulation().crash(node);
        install.run();
        cluster.simulation().restart(node);
        cluster.storm(0.15);
        awaitNodes();
    }

    /// Restarts a node with a program that may be refused, and then with its former one.
    ///
    /// @return the refusal; empty if it has started
    String attemptStart(NodeId node, Runnable install, Runnable reinstall) {
        awaitNodes();
        cluster.simulation().crash(node);
        install.run();
        attempting = node;
        refusal = "";
        cluster.simulation().restart(node);
        cluster.await(
                "the start of " + node,
                LIMIT,
                () -> ready.containsKey(node) || !refusal.isEmpty() ? "" : "it waits");
        attempting = null;
        restart(node, reinstall);
        return refusal;
    }

    /// Ends faults and load, and checks that the replicas of each group have equal rows.
    public void settle() {
        stop();
        awaitNodes();
        awaitClients();
        ClusterRest rest = new ClusterRest(this);
        cluster.await(
                "the cluster to come to rest",
                LIMIT,
                () -> rest.unfinished().isEmpty() ? rest.locks() : rest.unfinished());
        for (GroupInfo group : rest.view().routing().groups()) {
            if (rest.machines(group.id()).stream().map(StoredMachine::stateHash).distinct().count()
                    > 1) {
                throw difference(group.id(), "");
            }
        }
    }

    /// Waits until all messages are delivered, and all tasks have ended. Delayed ones get [#DELAYS]
    /// to become due.
    public void awaitOutboxes() {
        for (long left = DELAYS.toMillis() / 100;
                left > 0 && machines().anyMatch(one -> hasRows(one, EntityName.DELAYED));
                left--) {
            cluster.simulation().run(Duration.ofMillis(100));
        }
        ClusterRest rest = new ClusterRest(this);
        Supplier<String> pending =
                () ->
                        machines()
                                .map(SimEntities::pendingIn)
                                .filter(one -> !one.isEmpty())
                                .findFirst()
                                .orElseGet(rest::unfinished);
        while (true) {
            cluster.await("empty outboxes", LIMIT, () -> hasParkedTask() ? "" : pending.get());
            if (!hasParkedTask()) {
                break;
            }
            retryParkedTasks();
        }
        settle();
    }

    private Stream<EntityMachine> machines() {
        return ready.keySet().stream()
                .flatMap(node -> cluster.machines(node).values().stream())
                .map(replica -> (EntityMachine) ((Replica) replica).machine());
    }

    private static boolean hasRows(EntityMachine machine, String kind) {
        return machine.sizes().keySet().stream()
                .anyMatch(type -> type.contains(EntityName.OUTBOX + "." + kind));
    }

    private boolean hasParkedTask() {
        return machines()
                .flatMap(one -> one.oldestFailures().stream())
                .anyMatch(SimEntities::isTakenForPoison);
    }

    private static boolean isTakenForPoison(OutboxItem item) {
        return item.isParkedTask() && item.error().contains("in isolation");
    }

    /// Three crashes during the attempts of one task park it, although it has not caused them. An
    /// operator then retries it.
    private void retryParkedTasks() {
        run(_ ->
                call(
                        false,
                        node -> {
                            OutboxHost outbox = node.entities().outbox().orElseThrow();
                            outbox.items(null, null, /* onlyFailing= */ true, 1_000).stream()
                                    .filter(SimEntities::isTakenForPoison)
                                    .forEach(one -> outbox.retry(one.type(), one.key(), one.id()));
                            return true;
                        }));
        count("retries of parked tasks");
        cluster.simulation().run(Duration.ofMillis(100));
    }

    private static String pendingIn(EntityMachine machine) {
        for (String kind : List.of("to.", EntityName.TASK)) {
            if (hasRows(machine, kind)) {
                return kind
                        + machine.oldestFailures().stream()
                                .map(one -> "; " + one.what() + ": " + one.error())
                                .collect(Collectors.joining());
            }
        }
        return "";
    }

    /// Runs a blocking operation on any node, and again until it has a result. Only for callers.
    public <R extends @Nullable Object> R call(
            boolean needsUpgraded, Function<Running, R> operation) {
        return callAny(one -> one.isUpgraded() || !needsUpgraded, operation);
    }

    /// Runs a blocking operation on a node that seems to lead the group of a key.
    public <R extends @Nullable Object> R callLeader(String key, Function<Running, R> operation) {
        return callAny(one -> leads(one, key), operation);
    }

    private static ClusterView.@Nullable Group groupOf(Running node, String key) {
        return node.process().node.view().groupOf(KeySlot.vshardOf(Bytes.utf8(key).toByteArray()));
    }

    private static boolean leads(Running node, String key) {
        ClusterView.Group group = groupOf(node, key);
        return group != null && node.process().id.equals(group.leader());
    }

    /// The group of a key, by each node that seems to lead it.
    Map<NodeId, GroupId> leadersOf(String key) {
        Map<NodeId, GroupId> leaders = new TreeMap<>();
        ready.forEach((id, node) -> {
            if (leads(node, key)) {
                leaders.put(id, Objects.requireNonNull(groupOf(node, key)).id());
            }
        });
        return leaders;
    }

    /// Like [#call], on one of some nodes.
    <R extends @Nullable Object> R callAny(
            Predicate<Running> isAble, Function<Running, R> operation) {
        while (true) {
            List<Running> able = ready.values().stream().filter(isAble).toList();
            List<Supplier<R>> ending = new ArrayList<>();
            if (!able.isEmpty()
                    && attempt(random.pick(able), operation, ending::add)
                    && !ending.isEmpty()) {
                return ending.getFirst().get();
            }
            callers.sleep(RETRY_NANOS);
        }
    }

    private <R extends @Nullable Object> boolean attempt(
            Running node, Function<Running, R> operation, Consumer<Supplier<R>> ending) {
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        node.calls().add(ended);
        node.process()
                .after(
                        0,
                        () ->
                                node.process()
                                        .spawn(() -> {
                                            try {
                                                R result =
                                                        node.process()
                                                                .interruptibly(() ->
                                                                        operation.apply(node));
                                                ending.accept(() -> result);
                                            } catch (RuntimeException failure) {
                                                lastFailure = failure.toString();
                                                if (!isTransient(failure)) {
                                                    ending.accept(() -> {
                                                        throw failure;
                                                    });
                                                }
                                            }
                                            ended.complete(true);
                                            node.calls().removeIf(CompletableFuture::isDone);
                                        }));
        return callers.join(ended);
    }

    private void requireNoWaitForRollout(Outcome.Rejected rejected) {
        if (hasOldNodes() && rejected.sentence().contains("ask isActive(")) {
            cluster.after(
                    0,
                    () -> {
                        throw cluster.unsafe(rejected.sentence());
                    });
        }
    }

    private static boolean isTransient(RuntimeException failure) {
        return failure instanceof UnknownException
                || (failure instanceof RejectedException rejected
                        && rejected.outcome().retry() != Outcome.Retry.NEVER);
    }

    /// Makes a write that has an id or idempotency key. If its handler refuses or throws, it is
    /// made again, and must end in the same way.
    <R extends @Nullable Object> R repeatingFailure(Supplier<R> write) {
        try {
            return write.get();
        } catch (Refusal | EntityException first) {
            if (cluster.isHarsh() && !mayLoseResults) {
                requireSameFailure(write, first);
            }
            throw first;
        }
    }

    private void requireSameFailure(
            Supplier<? extends @Nullable Object> write, RuntimeException first) {
        String second;
        try {
            second = "the result " + write.get();
        } catch (Refusal | EntityException failure) {
            second = failure.toString();
        }
        if (!second.equals(first.toString())) {
            throw cluster.unsafe(
                    "a write has ended with " + first + ", and its repetition with " + second);
        }
        count(first instanceof Refusal ? "repeated refusals" : "repeated failures");
    }

    /// Lets the vShard of a key move.
    public void use(String key) {
        used.add(KeySlot.vshardOf(Bytes.utf8(key).toByteArray()));
    }

    @Override
    public List<VShardId> vshards() {
        return List.copyOf(used);
    }

    /// Whether all nodes serve.
    public boolean isReady() {
        return ready.size() == cluster.config().nodes() - lostNodes;
    }

    /// Whether some node still runs the old program.
    public boolean hasOldNodes() {
        return !before.equals(after) && upgraded.size() < cluster.config().nodes();
    }

    /// The type in the old program; null if it has none.
    @Nullable EntityType oldType(String name) {
        return before.inMemory().types().get(name);
    }

    @Override
    public void prepare(StoreProcess process) {
        Entities installed = upgraded.contains(process.id) ? after : before;
        HostedEntities program =
                (programOf == null ? atStart.apply(installed) : programOf.apply(process.id))
                        .inMemory();
        if (samples != null) {
            program.keepSamplesIn(samples.computeIfAbsent(process.id, _ -> SampleStore.onHeap()));
        }
        program.simulate(partBytes, handlerTime::endDetachedCall, handlerTime::nextNanos);
        starting.accept(process, program);
        hosts.put(process.id, program);
        starts += 10; // the operator of upgrades takes the numbers between
        RolloutGate gate = process.node.startServices(starts, program);
        requireAccepted(process, gate);
        TransactionClient transactions = process.node.newTransactionClient(program);
        program.functions()
                .forEach(
                        process.startQueries(QueryLimits.of(64, 64 << 20, 64 << 20), transactions)
                                        .host
                                ::register);
        Running running =
                new Running(
                        process,
                        installed.equals(after),
                        gate,
                        process.node.startEntities(program),
                        transactions,
                        new ArrayList<>());
        if (tasks != null) {
            running.entities().outbox().orElseThrow().register(tasks.apply(process));
        }
        register(process, gate, starts, program, () -> ready.put(process.id, running));
    }

    /// Restarts one node after another with the latest build, with faults in between.
    public void upgradeNodes() {
        for (int node = 1; node <= cluster.config().nodes(); node++) {
            cluster.storm(0.1);
            installLatest(new NodeId(node));
        }
        cluster.awaitUpgrade();
    }

    /// Restarts a node with the latest build of Quorate.
    public void installLatest(NodeId node) {
        latestBuilds.add(node);
        cluster.simulation().install(node, ClusterVersion.LATEST);
    }

    @Override
    public NodeInfo registering(NodeInfo known) {
        return latestBuilds.contains(known.id())
                ? known.withWire(new VersionRange(known.wire().min(), ClusterVersion.LATEST))
                : known;
    }

    private void requireAccepted(StoreProcess process, RolloutGate gate) {
        process.after(
                RETRY_NANOS,
                () -> {
                    if (!gate.refusal().isEmpty() && process.id.equals(attempting)) {
                        refusal = gate.refusal();
                        return;
                    }
                    if (!gate.refusal().isEmpty()) {
                        throw cluster.unsafe(
                                process.id + " refuses its program: " + gate.refusal());
                    }
                    if (!ready.containsKey(process.id)) {
                        requireAccepted(process, gate);
                    }
                });
    }

    @Override
    public void crashed(NodeId node) {
        Optional.ofNullable(ready.remove(node))
                .ifPresent(one -> one.calls().forEach(call -> call.complete(false)));
        super.crashed(node);
    }

    @Override
    public void close() {
        super.close();
        callers.crash();
    }

    @Override
    public int inFlight() {
        return busy + operations;
    }

    @Override
    public void receive() {
        // callers resume themselves
    }

    @Override
    public StoredMachine create(GroupId group) {
        return new Replica(group, sizes, new SimEngine(), latest);
    }

    @Override
    public long snapshotHash(Bytes snapshot) {
        return StoredRows.of(snapshot).hash();
    }

    @Override
    public int versionOf(Bytes command) {
        return latest.versionOf(command);
    }

    @Override
    public boolean keepsOwners() {
        return hasOwners;
    }
}
