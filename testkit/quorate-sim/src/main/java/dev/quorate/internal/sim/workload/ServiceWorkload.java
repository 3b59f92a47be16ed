package dev.quorate.internal.sim.workload;

import static java.util.stream.Collectors.joining;

import dev.quorate.api.Outcome;
import dev.quorate.api.ReadLevel;
import dev.quorate.api.StateMachine.QueryContext;
import dev.quorate.internal.node.call.RolloutGate;
import dev.quorate.internal.service.DataVersion;
import dev.quorate.internal.service.ServiceAnswer;
import dev.quorate.internal.service.ServiceRequest;
import dev.quorate.internal.session.SessionKey;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.cluster.ClusterInspector;
import dev.quorate.internal.sim.cluster.SimNode;
import dev.quorate.internal.sim.world.ApplicationMachine;
import dev.quorate.internal.sim.world.Rollout;
import dev.quorate.internal.sim.world.ServiceAudit;
import dev.quorate.internal.sim.world.SimClock;
import dev.quorate.internal.sim.world.World;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RoutingTable;
import dev.quorate.node.ClusterSnapshot;
import dev.quorate.node.Transaction;
import dev.quorate.service.Codec;
import dev.quorate.service.Service;
import dev.quorate.sim.ServiceSimulation.Client;
import dev.quorate.sim.ServiceSimulation.Model;
import dev.quorate.sim.ServiceSimulation.Reply;
import dev.quorate.sim.ServiceSimulation.State;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The clients of a [ServiceSimulation]. Each has one operation in progress, which is repeated
/// until it is answered.
public final class ServiceWorkload implements SimWorkload, State {
    private static final int SESSION_EPOCH = 9;
    private static final long WRITE_MICROS_MAX = 1_800_000_000L;

    private static final int WATCHERS_MAX = 3;

    private final World world;
    private final List<SimNode> nodes;
    private final ServiceAudit audit;
    private final List<VShardId> used;
    private final Map<ServiceAudit.Key, SimWatcher> watchers = new LinkedHashMap<>();
    private RoutingTable routing = RoutingTable.EMPTY;
    private long routingIndex;
    private final ClusterInspector inspector;
    private final RequestClient requests;
    private final Model model;
    private final @Nullable Rollout rollout;
    private final ServiceNodes application;
    private final Prng random;
    private final TreeMap<Integer, VShardId> open = new TreeMap<>();
    private long lastSequence;
    private boolean running;

    /// @param used receives the vShards that clients write to
    public ServiceWorkload(
            World world,
            List<SimNode> nodes,
            ClusterInspector inspector,
            RequestClient requests,
            Model model,
            ServiceAudit audit,
            List<VShardId> used,
            ServiceNodes application) {
        this.application = application;
        this.nodes = nodes;
        this.audit = audit;
        rollout = audit.rollout();
        this.used = used;
        this.world = world;
        this.inspector = inspector;
        this.requests = requests;
        this.model = model;
        random = world.random.fork();
    }

    @Override
    public void start() {
        if (!running) {
            running = true;
            observe();
            for (int client = 0; client < world.config.load().clients(); client++) {
                if (!open.containsKey(client)) {
                    think(client);
                }
            }
        }
    }

    @Override
    public void stop() {
        running = false;
    }

    /// Ends the run at the first finding, and lets the watchers count moves.
    private void observe() {
        requireNoFinding();
        watchers.values().forEach(watcher -> watcher.observe(routing()));
        world.events.after(2_000_000, this::observe);
    }

    private void requireNoFinding() {
        if (!audit.finding().isEmpty()) {
            throw new AssertionError(audit.finding());
        }
    }

    /// The newest routing table that any node has had.
    private RoutingTable routing() {
        for (SimNode node : nodes) {
            MetadataView view = node.view();
            if (view != null && view.index() > routingIndex) {
                routing = view.routing();
                routingIndex = view.index();
            }
        }
        return routing;
    }

    /// A command for the key is sent next.
    private void use(ServiceAudit.Key key) {
        if (!used.contains(key.vshard())) {
            used.add(key.vshard());
        }
        if (watchers.size() < WATCHERS_MAX
                && (rollout == null || rollout.isShared(key.service()))
                && !watchers.containsKey(key)
                && audit.changesOf(key).isEmpty()) {
            SimWatcher watcher =
                    new SimWatcher(world, random.pick(nodes), requests, audit, key, routing());
            watchers.put(key, watcher);
            watcher.next();
        }
    }

    private void think(int client) {
        long pauseNanos = 1 + random.nextLong(world.config.load().thinkMax().toNanos());
        world.events.after(
                pauseNanos,
                () -> {
                    List<NodeId> ready = application.readyNodes();
                    if (running && rollout != null && ready.isEmpty()) {
                        think(client);
                    } else if (running) {
                        model.next(
                                new SimulatedClient(
                                        client,
                                        rollout == null
                                                ? nodes.getFirst().id()
                                                : random.pick(ready)));
                        if (!open.containsKey(client)) {
                            throw new AssertionError("client " + client + " has sent nothing");
                        }
                    }
                });
    }

    @Override
    public void probe() {
        // operations in progress show whether the groups serve
    }

    /// Whether all groups have a leader, no operation or lock is left, and the watchers have every
    /// change.
    @Override
    public boolean allServed() {
        return unservedGroups().findAny().isEmpty()
                && watchers.values().stream().allMatch(SimWatcher::isUpToDate)
                && lockedGroups().findAny().isEmpty();
    }

    @Override
    public String unserved() {
        return Stream.concat(
                        Stream.concat(
                                unservedGroups().map(inspector::describe),
                                lockedGroups().map(group -> group + " has a lock")),
                        watchers.values().stream()
                                .filter(watcher -> !watcher.isUpToDate())
                                .map(watcher -> watcher + " lacks changes"))
                .collect(joining("; "));
    }

    private Stream<GroupId> lockedGroups() {
        return routing().groups().stream()
                .map(GroupInfo::id)
                .filter(group ->
                        nodes.stream()
                                .anyMatch(node ->
                                        node.machines().get(group)
                                                        instanceof ApplicationMachine machine
                                                && machine.hasLocks()));
    }

    private Stream<GroupId> unservedGroups() {
        Stream<GroupId> groups =
                routing().groups().isEmpty()
                        ? Stream.of(GroupId.METADATA, new GroupId(1))
                        : routing().groups().stream().map(GroupInfo::id);
        return groups.filter(group ->
                        !inspector.isLed(group)
                                || open.values().stream()
                                        .map(routing::groupOf)
                                        .anyMatch(group::equals))
                .filter(inspector::canServe);
    }

    @Override
    public void check() {
        requireNoFinding();
        if (rollout == null || rollout.isComplete()) {
            model.check(this);
        }
    }

    private GroupId groupOf(String key) {
        return Objects.requireNonNull(routing().groupOf(vshardOf(key)));
    }

    private static VShardId vshardOf(String key) {
        return KeySlot.vshardOf(Bytes.utf8(key).toByteArray());
    }

    @Override
    public <C, Q extends @Nullable Object, A extends @Nullable Object> A read(
            Service<C, Q, A> service, String key, Q query) {
        Bytes payload =
                new ServiceRequest(service.name(), key, service.queries().encode(query)).encode();
        Bytes answer =
                inspector
                        .machine(groupOf(key))
                        .orElseThrow()
                        .query(payload, new QueryContext(0, 0, 0, Long.MAX_VALUE));
        return switch (reply(service, answer)) {
            case Reply.Value<A>(A value) -> value;
            case Reply.Refusal<A>(String sentence) -> throw new IllegalStateException(sentence);
        };
    }

    private static <A extends @Nullable Object> Reply<A> reply(
            Service<?, ?, A> service, Bytes answer) {
        return switch (ServiceAnswer.decode(answer)) {
            case ServiceAnswer.Value(Bytes encoded) ->
                    new Reply.Value<>(service.answers().decode(encoded));
            case ServiceAnswer.Refused(String sentence) -> new Reply.Refusal<>(sentence);
        };
    }

    private record SimulatedOperation(
            Supplier<GroupId> owner,
            Bytes body,
            @Nullable ReadLevel level,
            @Nullable SessionKey session,
            Consumer<Bytes> then)
            implements RequestClient.Request {
        @Override
        public GroupId group() {
            return owner.get();
        }

        @Override
        public void answered(NodeId by, Outcome.Applied how) {
            then.accept(how.result());
        }

        @Override
        public void refused() {
            throw new AssertionError("an operation was given up: " + this);
        }

        @Override
        public void inDoubt() {
            refused();
        }
    }

    private final class SimulatedClient implements Client {
        private final int number;

        private final NodeId node;

        /// @param node runs the client's program during a rollout
        SimulatedClient(int number, NodeId node) {
            this.number = number;
            this.node = node;
        }

        @Override
        public boolean isUpgraded() {
            return rollout == null || rollout.isUpgraded(node);
        }

        @Override
        public int number() {
            return number;
        }

        @Override
        public Prng random() {
            return random;
        }

        @Override
        public <C, Q extends @Nullable Object, A extends @Nullable Object> void write(
                Service<C, Q, A> service, String key, C command, Consumer<Reply<A>> then) {
            use(new ServiceAudit.Key(service.name(), key));
            SessionKey session =
                    new SessionKey(
                            vshardOf(key).value(),
                            SESSION_EPOCH,
                            number,
                            ++lastSequence,
                            SimClock.trueMicros(world.nowNanos()) + WRITE_MICROS_MAX);
            Codec<C> codec = rollout == null ? service.commands() : service.commands().strict();
            admit(
                    service,
                    new ServiceRequest(service.name(), key, codec.encode(command)),
                    codec.versionOf(command),
                    session,
                    then);
        }

        @Override
        public <C, Q extends @Nullable Object, A extends @Nullable Object> void read(
                Service<C, Q, A> service, String key, Q query, Consumer<Reply<A>> then) {
            Codec<Q> codec = rollout == null ? service.queries() : service.queries().strict();
            admit(
                    service,
                    new ServiceRequest(service.name(), key, codec.encode(query)),
                    codec.versionOf(query),
                    null,
                    then);
        }

        @Override
        public <R extends @Nullable Object> void transact(
                List<String> keys, Function<Transaction, R> body, Consumer<Reply<R>> then) {
            for (String service : application.transactional()) {
                keys.forEach(key -> use(new ServiceAudit.Key(service, key)));
            }
            begin("");
            application.transact(keys, body, reply -> end(then, reply));
        }

        @Override
        public <R extends @Nullable Object> void snapshot(
                Function<ClusterSnapshot, R> body, Consumer<R> then) {
            begin("");
            application.snapshot(body, result -> end(then, result));
        }

        private void begin(String key) {
            if (rollout != null && !isUpgraded()) {
                rollout.oldClients().add(number);
            }
            if (open.put(number, vshardOf(key)) != null) {
                throw new AssertionError("client " + number + " has an operation in progress");
            }
        }

        private <R extends @Nullable Object> void end(Consumer<R> then, R result) {
            open.remove(number);
            if (rollout != null) {
                rollout.oldClients().remove(number);
            }
            then.accept(result);
            think(number);
        }

        /// @param session null for a query
        private <A extends @Nullable Object> void admit(
                Service<?, ?, A> service,
                ServiceRequest request,
                int version,
                @Nullable SessionKey session,
                Consumer<Reply<A>> then) {
            begin(request.key());
            Rollout programs = rollout;
            if (programs == null) {
                send(
                        request,
                        service.version(),
                        session,
                        answer -> end(then, reply(service, answer)));
                return;
            }
            Service<?, ?, ?> hosted = programs.programOf(node).named(service.name());
            if (hosted == null || hosted.version() < version) {
                throw new AssertionError(
                        "the program of this client lacks version %d of %s: choose the operation by Client.isUpgraded()"
                                .formatted(version, service));
            }
            boolean isWrite = session != null;
            Consumer<Bytes> answered =
                    answer -> {
                        // callers and watchers on any node may get it
                        if (ServiceAnswer.decode(answer)
                                instanceof ServiceAnswer.Value(Bytes value)) {
                            programs.requireReadable(
                                    "reply", service.name(), value, Service::answers);
                        }
                        end(then, reply(service, answer));
                    };
            application.admit(
                    node,
                    new RolloutGate.Need(service.name(), version, isWrite),
                    rejection -> {
                        if (!rejection.isEmpty()) {
                            end(then, new Reply.Refusal<>(rejection));
                            return;
                        }
                        programs.requireReadable(
                                isWrite ? "command" : "query",
                                service.name(),
                                request.payload(),
                                reader ->
                                        isWrite
                                                ? reader.commands().strict()
                                                : reader.queries().strict());
                        send(request, version, session, answered);
                    });
        }

        private void send(
                ServiceRequest request,
                int version,
                @Nullable SessionKey session,
                Consumer<Bytes> then) {
            requests.sendUntilAnswered(
                    new SimulatedOperation(
                            () -> requests.groupOf(vshardOf(request.key()).value()),
                            request.encode(DataVersion.of(version)),
                            session == null ? ReadLevel.LINEARIZABLE : null,
                            session,
                            then));
        }
    }
}
