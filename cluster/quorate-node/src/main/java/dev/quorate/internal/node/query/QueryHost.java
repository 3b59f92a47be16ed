package dev.quorate.internal.node.query;

import dev.quorate.api.Outcome;
import dev.quorate.internal.boundary.UserCode;
import dev.quorate.internal.gather.CallEndpoint;
import dev.quorate.internal.gather.CallFrame;
import dev.quorate.internal.gather.HedgePolicy;
import dev.quorate.internal.gather.QueryRequest;
import dev.quorate.internal.gather.QueryResources;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.internal.node.runtime.MetadataPort;
import dev.quorate.internal.node.runtime.RequestGateway;
import dev.quorate.internal.node.runtime.ViewTracker;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.metadata.MetadataView;
import dev.quorate.node.ClusterView;
import dev.quorate.node.QueryStatus;
import dev.quorate.query.QueryFailure;
import dev.quorate.query.QueryFunction;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// The queries of one node: those that it coordinates, and its work for any coordinator.
/// Thread-safe.
public final class QueryHost {
    /// Names registered functions in reports.
    static final String PLACE = "a query function";

    /// How long a query waits for the share of its caller.
    private static final long TURN_NANOS = 5_000_000_000L;

    final QueryPorts ports;
    final RequestGateway gateway;
    final QueryResources resources;
    final QueryCalls calls;
    final HedgePolicy hedges = new HedgePolicy();
    final CompactReaders readers = new CompactReaders();
    final DirectReads directReads = new DirectReads(this);
    final AtomicLong openViews = new AtomicLong();

    /// The group that has all vShards, as of a view.
    volatile BoundedGather.@Nullable OnlyGroup onlyGroup;

    /// From when on bounded queries ask this node's own replicas; see [DirectRead].
    volatile long directFromNanos;

    private final ViewTracker tracker;
    private final MetadataPort metadata;
    private final QueryWorker worker;
    private final Map<String, QueryFunction<?, ?>> functions = new ConcurrentHashMap<>();
    private final Map<Event, LongAdder> counts = new EnumMap<>(Event.class);
    private final AtomicLong lastId;
    private final QueryShares shares = new QueryShares();

    // guarded by this
    private final Map<Long, RunningQuery> running = new LinkedHashMap<>();
    private final QueryPlaces places;

    /// What frees the share of a running query, by its id.
    private final Map<Long, Runnable> shared = new HashMap<>();

    private long catalogIndex;
    private boolean isStopped;

    /// What is counted.
    public enum Event {
        QUERY,
        FAILURE,
        RETRY,
        HEDGE,
        RESTART,
        RESULT_BYTE
    }

    /// Creates the host of a node that has started.
    public QueryHost(
            QueryPorts ports, RequestGateway gateway, ViewTracker tracker, MetadataPort metadata) {
        this.ports = ports;
        this.gateway = gateway;
        this.tracker = tracker;
        this.metadata = metadata;
        lastId = new AtomicLong(gateway.scheduler().randomId() >>> 1);
        resources = new QueryResources(ports.limits(), ports.files());
        places = new QueryPlaces(ports.limits().queriesMax());
        directFromNanos = gateway.scheduler().nanos();
        worker = new QueryWorker(this);
        calls =
                new QueryCalls(
                        this,
                        worker,
                        new CallEndpoint(view().self(), ports.limits(), lastId.get()));
        for (Event event : Event.values()) {
            counts.put(event, new LongAdder());
        }
        register(BuiltInQueries.READ_SERVICES);
        register(BuiltInQueries.listing(this));
        register(BuiltInQueries.cancelling(this));
    }

    /// Lets requests name a function.
    ///
    /// @throws IllegalArgumentException if another one has its name and version
    public void register(QueryFunction<?, ?> function) {
        QueryFunction<?, ?> earlier =
                functions.putIfAbsent(key(function.name(), function.version()), function);
        if (earlier != null && !earlier.equals(function)) {
            throw new IllegalArgumentException(
                    "there are two functions " + key(function.name(), function.version()));
        }
    }

    /// Like [#register], in place of any function with its name and version.
    public void replace(QueryFunction<?, ?> function) {
        functions.put(key(function.name(), function.version()), function);
    }

    QueryFunction<?, ?> find(QueryRequest.Named named) {
        QueryFunction<?, ?> function = functions.get(key(named.name(), named.version()));
        if (function == null) {
            throw QueryFailure.permanent(
                    Outcome.Code.UNSUPPORTED,
                    "%s has no function %s: register it on every node%s"
                            .formatted(
                                    view().self(),
                                    key(named.name(), named.version()),
                                    named.name().startsWith("quorate.")
                                            ? "; to query entities, pass their tables to"
                                                    + " Entities.with"
                                            : ""));
        }
        return function;
    }

    private static String key(String name, int version) {
        return name + " in version " + version;
    }

    /// Takes a frame of a peer.
    ///
    /// @throws dev.quorate.types.MalformedBytes if it is invalid
    public void received(NodeId from, PeerMessage.QueryFrame frame) {
        var input = new CallEndpoint.Input.Received(from, CallFrame.decode(frame.content()));
        onLane(() -> calls.step(input));
    }

    /// Admits a query, which the caller must close.
    ///
    /// @throws QueryFailure if the node has too many, or is stopping
    public synchronized RunningQuery begin(String name, QueryOptions options, long deadlineNanos) {
        if (isStopped) {
            throw stopping();
        }
        long id = QueryPlaces.idOf(nextId(), scheduler().currentCaller());
        if (!places.admits(id) && !BuiltInQueries.isForOperators(name)) {
            throw overloaded();
        }
        RunningQuery query = new RunningQuery(this, id, name, options, deadlineNanos);
        places.add(id);
        running.put(query.id(), query);
        // only now, because it ends a query that is late already
        query.watchDeadline();
        count(Event.QUERY, name.equals(BuiltInQueries.HEALTH) ? 0 : 1);
        return query;
    }

    /// Like [#begin], but the query of a client's procedure first waits for that one's share.
    public RunningQuery beginInTurn(String name, QueryOptions options, long deadlineNanos) {
        long caller = scheduler().currentCaller();
        if (caller == 0) {
            return begin(name, options, deadlineNanos);
        }
        Thread thread = Thread.currentThread();
        CompletableFuture<Boolean> turn = shares.enter(caller, thread);
        boolean isKept = false;
        try {
            awaitTurn(turn, Math.clamp(deadlineNanos - scheduler().nanos(), 0, TURN_NANOS));
            synchronized (this) {
                RunningQuery query = begin(name, options, deadlineNanos);
                isKept = running.containsKey(query.id());
                if (isKept) {
                    shared.put(query.id(), () -> shares.leave(caller, thread));
                }
                return query;
            }
        } finally {
            if (!isKept) {
                shares.leave(caller, thread);
            }
        }
    }

    private void awaitTurn(CompletableFuture<Boolean> turn, long nanos) {
        try {
            var _ = scheduler().get(turn, Duration.ofNanos(nanos));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw QueryFailure.permanent(
                    Outcome.Code.INVALID, "the query's thread was interrupted");
        } catch (ExecutionException | TimeoutException _) {
            throw QueryFailure.temporary(
                    Outcome.Code.OVERLOADED,
                    "this client's calls of the procedure already run %d queries on %s: send fewer at a time, or add an index"
                            .formatted(QueryShares.THREADS_MAX, view().self()));
        }
    }

    QueryFailure overloaded() {
        return QueryFailure.temporary(
                Outcome.Code.OVERLOADED,
                "%s already runs %d queries; try again later, or raise queries.running"
                        .formatted(view().self(), ports.limits().queriesMax()));
    }

    private QueryFailure stopping() {
        return QueryFailure.lost(view().self() + " is stopping");
    }

    synchronized void ended(RunningQuery query) {
        running.remove(query.id());
        places.remove(query.id());
        Optional.ofNullable(shared.remove(query.id())).ifPresent(Runnable::run);
    }

    synchronized List<RunningQuery> running() {
        return List.copyOf(running.values());
    }

    /// Fails all queries, and cancels all work.
    public void stop() {
        synchronized (this) {
            isStopped = true;
        }
        running().forEach(query -> query.cancel(stopping()));
        onLane(() -> worker.stop(stopping()));
    }

    /// Adds to a counter.
    public void count(Event event, long more) {
        Objects.requireNonNull(counts.get(event)).add(more);
    }

    private long countOf(Event event) {
        return Objects.requireNonNull(counts.get(event)).sum();
    }

    /// The figures of this node.
    public QueryStatus status() {
        return new QueryStatus(
                running().size(),
                countOf(Event.QUERY),
                countOf(Event.FAILURE),
                countOf(Event.RETRY),
                countOf(Event.HEDGE),
                countOf(Event.RESTART),
                openViews.get(),
                resources.memoryBytes(),
                resources.spillBytes(),
                resources.spilledBytes(),
                countOf(Event.RESULT_BYTE));
    }

    /// The newest view of the cluster.
    public ClusterView view() {
        return tracker.view();
    }

    /// The newest state of group 0.
    public MetadataView metadata() {
        return metadata.view();
    }

    /// The entry of the last change of the catalog.
    synchronized long catalogIndex() {
        MetadataView now = metadata.view();
        if (now.catalog().hasChangedAfter(catalogIndex)) {
            catalogIndex = now.catalog().lastChangeUpTo(now.index());
        }
        return catalogIndex;
    }

    /// The node's time and timers.
    public Scheduler scheduler() {
        return gateway.scheduler();
    }

    /// Calls the application's code.
    public UserCode code() {
        return gateway.boundary().code();
    }

    long nextId() {
        return lastId.incrementAndGet();
    }

    void onLane(Runnable task) {
        ports.lane().execute(task);
    }

    void onLaneAfter(long delayNanos, Runnable task) {
        scheduler().after(Math.max(0, delayNanos), () -> onLane(task));
    }

    /// The outcome of an exception in the application's code.
    Outcome.Rejected outcomeOf(Throwable failure) {
        if (failure instanceof QueryFailure typed) {
            return typed.outcome();
        }
        if (failure instanceof IllegalArgumentException) {
            return QueryFailure.permanent(
                            Outcome.Code.INVALID, String.valueOf(failure.getMessage()))
                    .outcome();
        }
        code().accept("Query failed in a registered function", failure);
        return QueryFailure.permanent(
                        Outcome.Code.QUERY_FAILED,
                        "the query threw %s on %s; see its log"
                                .formatted(UserCode.describe(failure), view().self()))
                .outcome();
    }
}
