package dev.quorate.node;

import dev.quorate.api.Outcome;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.gather.CallEndpoint;
import dev.quorate.internal.gather.QueryReply;
import dev.quorate.internal.gather.QueryRequest;
import dev.quorate.internal.metadata.ClosedState;
import dev.quorate.internal.node.boundary.HandlerScope;
import dev.quorate.internal.node.call.BodyScope;
import dev.quorate.internal.node.call.view.OpenSnapshot;
import dev.quorate.internal.node.query.BoundedGather;
import dev.quorate.internal.node.query.BuiltInQueries;
import dev.quorate.internal.node.query.QueryHost;
import dev.quorate.internal.node.query.QueryOptions;
import dev.quorate.internal.node.query.RunningQuery;
import dev.quorate.internal.node.query.ValidatedOpen;
import dev.quorate.internal.observation.ObservedCall;
import dev.quorate.internal.query.BoundedOperation;
import dev.quorate.query.GatherOperation;
import dev.quorate.query.Gathered;
import dev.quorate.query.NodeOperation;
import dev.quorate.query.QueryFailure;
import dev.quorate.query.QueryFunction;
import dev.quorate.query.Receipt;
import dev.quorate.query.ScanOperation;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import dev.quorate.types.VShardSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/// Queries over many vShards. Every vShard counts exactly once, also while it moves; otherwise the
/// caller learns which are missing. Immutable and thread-safe: options return a changed copy.
///
/// ```java
/// long count = node.queries().within(Duration.ofSeconds(2)).gather(COUNT, filter);
/// ```
///
/// Methods block, and throw a [RejectedException] if there is no complete result.
///
/// Other nodes free the views and files of a caller that has died after 10 seconds. An
/// [IllegalArgumentException] or a [dev.quorate.query.QueryFailure] of a function is a refusal. Any
/// other exception of a function or its codecs is also reported in `health`, unless it comes from
/// the body of a job, the last `combine` or [#onReceipt], which run at the caller.
public final class Queries {
    private static final Duration JOB_DEADLINE = Duration.ofMinutes(10);
    private static final Duration DEADLINE_MAX = Duration.ofDays(1);
    private static final long PREFETCH_NANOS_MAX = 1_000_000_000;
    private static final int RESTARTS_MAX = 2;
    private static final int CAUSES_SHOWN = 3;
    private static final int TRACE_LENGTH_MAX = 512;

    private final QueryHost host;
    private final TransactionClient transactions;
    private final QueryOptions options;

    public Queries(QueryHost host, TransactionClient transactions, QueryOptions options) {
        this.host = host;
        this.transactions = transactions;
        this.options = options;
    }

    /// Lets the requests of all nodes name these functions on this node. Every node must register
    /// them; a factory that is a [dev.quorate.query.QueryProvider] does so before the node serves.
    public void register(QueryFunction<?, ?>... functions) {
        Arrays.stream(functions).forEach(host::register);
    }

    /// Like [#register], in place of earlier functions with the same names and versions: for a
    /// component that may be started again while the node runs.
    public void replace(QueryFunction<?, ?>... functions) {
        Arrays.stream(functions).forEach(host::replace);
    }

    // ---- options ----

    /// A copy with other options, for the other modules of Quorate.
    public Queries with(Consumer<QueryOptions> change) {
        return new Queries(host, transactions, options.with(change));
    }

    /// Another deadline than 5 seconds, or 10 minutes for jobs and streams.
    public Queries within(Duration deadline) {
        if (!deadline.isPositive() || deadline.compareTo(DEADLINE_MAX) > 0) {
            throw new IllegalArgumentException(
                    "a deadline must be above 0 and at most a day: " + deadline);
        }
        return with(changed -> changed.deadline = deadline);
    }

    /// Only these vShards, instead of all or those of an earlier call.
    public Queries over(VShardSet vshards) {
        if (vshards.isEmpty()) {
            throw new IllegalArgumentException("a query needs at least one vShard");
        }
        return with(changed -> changed.vshards = vshards);
    }

    /// The vShards that queries cover.
    public VShardSet vshards() {
        return options.vshards;
    }

    /// Another read level than linearizable, for each vShard.
    public Queries level(ReadLevel level) {
        return with(changed -> changed.level = level);
    }

    /// Reads each vShard in a state that is at least as new as in a receipt, at any read level. May
    /// be repeated with further receipts.
    public Queries atLeast(Receipt receipt) {
        return with(changed ->
                changed.notBefore =
                        Stream.concat(options.notBefore.stream(), Stream.of(receipt)).toList());
    }

    /// Reads the moment of a snapshot, within its body.
    public Queries at(ClusterSnapshot snapshot) {
        QueryOptions.AtSnapshot moment = OpenSnapshot.momentOf(snapshot);
        return with(changed -> changed.snapshot = moment);
    }

    /// Opens the views of each job or stream at one moment, which has each transaction completely
    /// or not at all. The views are validated after they have opened; if the data keeps changing,
    /// they open under locks, for which writers wait. Needs a
    /// [dev.quorate.api.TransactionalStateMachine]; a gather becomes a job.
    ///
    /// After such locks the next query of the node waits for ten times as long as the locking took,
    /// multiplied by the number of nodes that lock.
    public Queries atOneMoment() {
        return with(changed -> changed.consistency = QueryOptions.Consistency.ONE_MOMENT);
    }

    /// Like [#atOneMoment] if the machines have transactions and the level is linearizable.
    public Queries atOneMomentIfPossible() {
        return options.consistency == QueryOptions.Consistency.EACH_VSHARD
                        && options.level.equals(ReadLevel.LINEARIZABLE)
                ? with(changed ->
                        changed.consistency = QueryOptions.Consistency.ONE_MOMENT_IF_POSSIBLE)
                : this;
    }

    /// A lower memory limit on each node than half of `queries.memory`.
    public Queries memory(long bytes) {
        if (bytes < 1 << 10) {
            throw new IllegalArgumentException("a query needs at least 1 KiB of memory: " + bytes);
        }
        return with(changed -> changed.memoryBytes = bytes);
    }

    /// Never asks a second replica because the first one is slow.
    public Queries withoutHedging() {
        return with(changed -> changed.hedges = false);
    }

    /// Passes a trace context, such as a W3C `traceparent`, to the functions and to `quorate
    /// queries`.
    public Queries traced(String traceContext) {
        if (traceContext.length() > TRACE_LENGTH_MAX) {
            throw new IllegalArgumentException(
                    "a trace context has at most " + TRACE_LENGTH_MAX + " characters");
        }
        return with(changed -> changed.traceContext = traceContext);
    }

    /// Passes the receipt of each gather and each run of a job to a listener, before the result. A
    /// job or stream over tables of entities passes a second one at its end, with its
    /// [Receipt#scans].
    public Queries onReceipt(Consumer<Receipt> listener) {
        return with(changed -> changed.receipts = options.receipts.andThen(listener));
    }

    /// The value of a setting of the whole cluster on this node; empty if it is not set.
    public String sharedSetting(String name) {
        return host.metadata().settings().getOrDefault(name, "");
    }

    /// The cluster version, as far as this node has seen.
    public int clusterVersion() {
        return host.metadata().version();
    }

    // ---- one round ----

    /// Runs an operation on all requested vShards, and combines the results.
    public <Q, P> P gather(GatherOperation<?, Q, P> operation, Q request) {
        return complete(gatherPartial(operation, request));
    }

    /// Like [#gather], but returns what it has at the deadline.
    @SuppressWarnings("unchecked") // its requests and results are those of the operation
    public <Q, P> Gathered<P> gatherPartial(GatherOperation<?, Q, P> operation, Q request) {
        if (operation instanceof BoundedOperation<?, ?, ?> bounded) {
            return observe(bounded.general().name())
                    .endAfter(() -> attempt((BoundedOperation<?, Q, P>) bounded, request));
        }
        if (options.consistency == QueryOptions.Consistency.ONE_MOMENT
                && options.snapshot == null) {
            return job(
                    job -> new Gathered.Complete<>(job.gather(operation, request), job.receipt()));
        }
        return observe(operation.name()).endAfter(() -> scatter(operation, request));
    }

    private ObservedCall observe(String name) {
        return options.observer.begin(ObservedCall.Work.QUERY, "", name);
    }

    private <Q, P> Gathered<P> scatter(GatherOperation<?, Q, P> operation, Q request) {
        try (RunningQuery query = begin(operation.name(), deadlineNanos(Shards.DEFAULT_DEADLINE))) {
            RunningQuery.Scattered scattered =
                    query.await(query.scatter(query.named(operation, request)));
            requireSnapshot();
            return gathered(query, scattered, operation, request);
        } catch (QueryFailure failure) {
            throw rejected(failure);
        }
    }

    private <Q, P> Gathered<P> attempt(BoundedOperation<?, Q, P> operation, Q request) {
        requireMayRead();
        try {
            Optional<Gathered.Complete<P>> result =
                    new BoundedGather<>(host, options, operation, request).run();
            return result.isPresent()
                    ? result.get()
                    : new Gathered.Partial<>(Optional.empty(), Map.of(), Receipt.NONE);
        } catch (QueryFailure failure) {
            throw rejected(failure);
        }
    }

    /// Like [#gather], without blocking; not at a snapshot or at one moment. The future completes
    /// on a thread that may block, and cancelling it cancels the query.
    public <Q, P> CompletableFuture<P> gatherAsync(GatherOperation<?, Q, P> operation, Q request) {
        if (options.snapshot != null
                || options.consistency == QueryOptions.Consistency.ONE_MOMENT) {
            throw new IllegalStateException("gatherAsync cannot read one moment: use gather");
        }
        CompletableFuture<P> result = observe(operation.name()).endWith(CompletableFuture::new);
        try {
            requireMayRead();
            RunningQuery query =
                    beginCall(operation.name(), deadlineNanos(Shards.DEFAULT_DEADLINE));
            var _ = result.whenComplete((_, _) -> query.close());
            var _ =
                    query.scatter(query.named(operation, request))
                            .whenComplete((scattered, failure) ->
                                    host.scheduler()
                                            .spawn(() -> {
                                                try {
                                                    if (failure != null) {
                                                        throw (QueryFailure) failure;
                                                    }
                                                    result.complete(
                                                            complete(
                                                                    gathered(
                                                                            query, scattered,
                                                                            operation, request)));
                                                } catch (Throwable thrown) {
                                                    result.completeExceptionally(
                                                            thrown instanceof QueryFailure typed
                                                                    ? rejected(typed)
                                                                    : thrown);
                                                }
                                            }));
        } catch (Throwable thrown) {
            result.completeExceptionally(
                    thrown instanceof QueryFailure typed ? rejected(typed) : thrown);
        }
        return result;
    }

    private <Q, P> Gathered<P> gathered(
            RunningQuery query,
            RunningQuery.Scattered scattered,
            GatherOperation<?, Q, P> operation,
            Q request) {
        Receipt receipt = query.report(scattered.receipt(), /* tookLocks= */ false);
        Optional<P> value =
                RunningQuery.combine(
                        scattered.answers(),
                        operation,
                        (left, right) -> operation.combine(request, left, right));
        if (scattered.missing().isEmpty()) {
            return new Gathered.Complete<>(value.orElseThrow(), receipt);
        }
        host.count(QueryHost.Event.FAILURE, 1);
        return new Gathered.Partial<>(value, scattered.missing(), receipt);
    }

    private <P> P complete(Gathered<P> gathered) {
        return switch (gathered) {
            case Gathered.Complete<P> complete -> complete.value();
            case Gathered.Partial<P> partial ->
                    throw new RejectedException(incomplete(partial.missing()));
        };
    }

    private Outcome.Rejected incomplete(Map<Outcome.Rejected, VShardSet> missing) {
        StringBuilder message =
                new StringBuilder(
                        String.format(
                                Locale.ROOT,
                                "%,d of %,d vShards are missing",
                                missing.values().stream().mapToInt(VShardSet::size).sum(),
                                options.vshards.size()));
        missing.entrySet().stream()
                .limit(CAUSES_SHOWN)
                .forEach(part ->
                        message.append("; ")
                                .append(part.getValue())
                                .append(": ")
                                .append(part.getKey().sentence()));
        if (missing.size() > CAUSES_SHOWN) {
            message.append("; gatherPartial lists the others");
        }
        Outcome.Rejected first = missing.keySet().iterator().next();
        Outcome.Cause cause =
                missing.keySet().stream()
                        .limit(CAUSES_SHOWN)
                        .map(Outcome.Rejected::cause)
                        .filter(one -> one != Outcome.Cause.OTHER)
                        .findFirst()
                        .orElse(Outcome.Cause.OTHER);
        return new Outcome.Rejected(first.code(), first.retry(), null, message.toString(), cause);
    }

    /// Runs an operation on one vShard, in whichever group it is.
    public <Q, P> P call(VShardId vshard, GatherOperation<?, Q, P> operation, Q request) {
        return over(VShardSet.of(List.of(vshard))).gather(operation, request);
    }

    /// Runs an operation on one node.
    public <Q, P> P call(NodeId node, NodeOperation<Q, P> operation, Q request) {
        try (RunningQuery query =
                beginCall(operation.name(), deadlineNanos(Shards.DEFAULT_DEADLINE))) {
            var work = new QueryRequest.OnNode(query.named(operation, request));
            while (true) {
                try {
                    return resultOf(query.await(query.call(node, work)), operation);
                } catch (QueryFailure failure) {
                    // the node lacks the caller's catalog; the deadline ends the loop
                    if (failure.outcome().code() != Outcome.Code.CHANGE_UNDER_WAY) {
                        throw failure;
                    }
                    host.scheduler().sleep(CallEndpoint.TICK_NANOS);
                }
            }
        } catch (QueryFailure failure) {
            throw rejected(failure);
        }
    }

    /// Runs an operation on several nodes at once.
    ///
    /// @return the results of those on which it has succeeded within the deadline
    public <Q, P> Map<NodeId, P> callEach(
            Collection<NodeId> nodes, NodeOperation<Q, P> operation, Q request) {
        Map<NodeId, P> results = new TreeMap<>();
        try (RunningQuery query =
                beginCall(operation.name(), deadlineNanos(Shards.DEFAULT_DEADLINE))) {
            var work = new QueryRequest.OnNode(query.named(operation, request));
            Map<NodeId, CompletableFuture<RunningQuery.Answer>> calls = new TreeMap<>();
            nodes.forEach(node -> calls.put(node, query.call(node, work)));
            calls.forEach((node, call) -> {
                try {
                    results.put(node, resultOf(query.await(call), operation));
                } catch (QueryFailure _) {
                    // the caller sees which nodes are missing
                }
            });
        } catch (QueryFailure failure) {
            throw rejected(failure);
        }
        return results;
    }

    private static <P> P resultOf(RunningQuery.Answer answer, QueryFunction<?, P> function) {
        return function.results().decode(((QueryReply.Result) answer.reply()).value());
    }

    // ---- jobs and streams ----

    /// Lists the rows of a scan, which are computed as the caller takes them. The stream must be
    /// closed. It throws a [RejectedException] instead of ending early.
    public <Q, R> Stream<R> stream(ScanOperation<?, Q, R> scan, Q request) {
        return streamJob(scan.name(), job -> job.stream(scan, request));
    }

    /// Opens views of all requested vShards, and runs rounds on them. If a node loses its part, the
    /// body runs again on new views, twice at most, and never at the caller's snapshot.
    public <R> R job(Function<Job, R> body) {
        return job("job", body);
    }

    /// Runs a job with a name for `quorate queries`.
    public <R> R job(String name, Function<Job, R> body) {
        return observe(name)
                .endAfter(() ->
                        restarting(
                                name,
                                (query, job) -> {
                                    try (query) {
                                        R result = body.apply(job);
                                        query.reportLaterScans();
                                        return result;
                                    }
                                }));
    }

    /// Like [#job], for a body that ends with a stream of the job. The job lasts until the returned
    /// stream ends or is closed; once it has a row, it is not restarted.
    public <R> Stream<R> streamJob(String name, Function<Job, Stream<R>> body) {
        ObservedCall observed = observe(name);
        try {
            return streamJob(name, body, observed);
        } catch (RuntimeException | Error failure) {
            observed.end(failure);
            throw failure;
        }
    }

    private <R> Stream<R> streamJob(
            String name, Function<Job, Stream<R>> body, ObservedCall observed) {
        return restarting(
                name,
                (query, job) -> {
                    Iterator<R> rows = body.apply(job).iterator();
                    var _ = rows.hasNext();
                    query.afterEnd(() -> observed.end(null));
                    return streamOf(
                                    new Iterator<R>() {
                                        @Override
                                        public boolean hasNext() {
                                            try {
                                                if (rows.hasNext()) {
                                                    return true;
                                                }
                                                query.close();
                                                query.reportLaterScans();
                                                return false;
                                            } catch (QueryFailure failure) {
                                                observed.end(failure);
                                                query.close();
                                                throw rejected(failure);
                                            }
                                        }

                                        @Override
                                        public R next() {
                                            if (!hasNext()) {
                                                throw new NoSuchElementException();
                                            }
                                            return rows.next();
                                        }
                                    })
                            .onClose(query::close)
                            .onClose(query::reportLaterScans);
                });
    }

    static <R> Stream<R> streamOf(Iterator<R> rows) {
        return StreamSupport.stream(
                Spliterators.spliteratorUnknownSize(rows, Spliterator.ORDERED), false);
    }

    /// @param body closes the query, now or later, unless it throws
    private <R> R restarting(String name, BiFunction<RunningQuery, Job, R> body) {
        long deadlineNanos = deadlineNanos(JOB_DEADLINE);
        for (int restarts = 0; ; restarts++) {
            RunningQuery query = null;
            boolean hasOpened = false;
            try {
                query = begin(name, deadlineNanos);
                Job job = openPrefetching(query, deadlineNanos);
                job = job == null ? open(query, deadlineNanos) : job;
                hasOpened = true;
                R result = body.apply(query, job);
                query = null;
                return result;
            } catch (QueryFailure failure) {
                boolean isLost = hasOpened && failure.outcome().code() == Outcome.Code.STOPPING;
                if (!isLost || restarts == RESTARTS_MAX || options.snapshot != null) {
                    throw rejected(failure);
                }
                host.count(QueryHost.Event.RESTART, 1);
            } finally {
                if (query != null) {
                    query.close();
                }
            }
        }
    }

    /// Null if the job must open its views by themselves, which also reports missing vShards.
    private @Nullable Job openPrefetching(RunningQuery query, long deadlineNanos) {
        if (options.prefetched == null
                || options.consistency != QueryOptions.Consistency.EACH_VSHARD
                || options.snapshot != null) {
            return null;
        }
        long nowNanos = host.scheduler().nanos();
        long untilNanos = nowNanos + Math.min(PREFETCH_NANOS_MAX, (deadlineNanos - nowNanos) / 2);
        RunningQuery.Scattered opened =
                query.await(query.open(options.level, untilNanos, options.prefetched));
        if (!opened.missing().isEmpty()) {
            opened.answers().forEach(query::finish);
            return null;
        }
        var _ = query.report(opened.receipt(), /* tookLocks= */ false);
        return new Job(query, opened, options.prefetched);
    }

    private Job open(RunningQuery query, long deadlineNanos) {
        // a job is long, but missing vShards should be reported soon
        long openNanos =
                options.deadline == null ? deadlineNanos(Shards.DEFAULT_DEADLINE) : deadlineNanos;
        RunningQuery.Scattered opened = null;
        boolean tookLocks = false;
        if (options.consistency != QueryOptions.Consistency.EACH_VSHARD
                && options.snapshot == null) {
            BodyScope.requireOutside();
            opened = new ValidatedOpen(query).open(openNanos);
            if (opened == null) {
                opened = openLocked(query, deadlineNanos);
                tookLocks = opened != null;
            }
        }
        opened = opened == null ? query.await(query.open(options.level, openNanos)) : opened;
        requireSnapshot();
        if (!opened.missing().isEmpty()) {
            throw new QueryFailure(incomplete(opened.missing()));
        }
        var _ = query.report(opened.receipt(), tookLocks);
        return new Job(query, opened, /* prefetched= */ null);
    }

    /// Null if there are no transactions, and the query does not demand them.
    private RunningQuery.@Nullable Scattered openLocked(RunningQuery query, long deadlineNanos) {
        Duration left = Duration.ofNanos(Math.max(1, deadlineNanos - host.scheduler().nanos()));
        try {
            return transactions.underSnapshot(
                    options.vshards.slots(),
                    options.deadline == null ? null : left,
                    () ->
                            query.await(
                                    query.open(
                                            ReadLevel.LINEARIZABLE,
                                            deadlineNanos(Shards.DEFAULT_DEADLINE))));
        } catch (RejectedException refused) {
            if (refused.outcome().code() != Outcome.Code.UNSUPPORTED
                    || options.consistency == QueryOptions.Consistency.ONE_MOMENT) {
                throw new QueryFailure(refused.outcome());
            }
            return null;
        }
    }

    /// Begins a query that reads vShards.
    private RunningQuery begin(String name, long deadlineNanos) {
        requireMayRead();
        requireSnapshot();
        return host.beginInTurn(name, options, deadlineNanos);
    }

    private void requireMayRead() {
        HandlerScope.requireOutside();
        ClosedState closed = ClosedState.in(host.metadata());
        if (closed != null) {
            throw new RejectedException(closed.rejection());
        }
        boolean waitsForLocks =
                options.level instanceof ReadLevel.Linearizable
                        || options.level instanceof ReadLevel.Lease;
        if (waitsForLocks && options.snapshot == null) {
            BodyScope.requireUnlocked(options.vshards);
        }
    }

    private RunningQuery beginCall(String name, long deadlineNanos) {
        requireSnapshot();
        return host.begin(name, options, deadlineNanos);
    }

    private void requireSnapshot() {
        if (options.snapshot != null) {
            options.snapshot.requireOpen().run();
        }
    }

    private long deadlineNanos(Duration usual) {
        return host.scheduler().nanos()
                + options.minDeadline
                        .lengthen(Objects.requireNonNullElse(options.deadline, usual))
                        .toNanos();
    }

    private RejectedException rejected(QueryFailure failure) {
        host.count(QueryHost.Event.FAILURE, 1);
        return new RejectedException(failure.outcome());
    }

    // ---- operation ----

    /// The figures of this node.
    public QueryStatus status() {
        return host.status();
    }

    /// The queries in progress on all nodes, the oldest first.
    public QueryStatus.Listing running() {
        List<NodeId> unanswered = new ArrayList<>();
        return new QueryStatus.Listing(
                callAllNodes(BuiltInQueries.listing(host), 0, unanswered).stream()
                        .flatMap(List::stream)
                        .sorted(Comparator.comparing(QueryStatus.Running::age).reversed())
                        .toList(),
                unanswered);
    }

    /// Cancels a query, on whichever node coordinates it.
    ///
    /// @return false if no node that has answered runs it
    public boolean cancel(long id) {
        return callAllNodes(BuiltInQueries.cancelling(host), id, new ArrayList<>()).contains(1L);
    }

    private <P> List<P> callAllNodes(
            NodeOperation<Long, P> operation, long request, List<NodeId> unanswered) {
        List<NodeId> nodes = host.view().nodes().stream().map(ClusterView.Node::id).toList();
        Map<NodeId, P> results =
                (options.deadline == null ? within(Duration.ofSeconds(1)) : this)
                        .callEach(nodes, operation, request);
        nodes.stream().filter(node -> !results.containsKey(node)).forEach(unanswered::add);
        return List.copyOf(results.values());
    }
}
