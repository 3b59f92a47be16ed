package dev.quorate.internal.node.query;

import dev.quorate.api.Outcome;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.gather.QueryReply;
import dev.quorate.internal.gather.QueryRequest;
import dev.quorate.internal.gather.WorkBudget;
import dev.quorate.internal.types.ClusterFeature;
import dev.quorate.query.QueryFailure;
import dev.quorate.query.QueryFunction;
import dev.quorate.query.Receipt;
import dev.quorate.query.TableScan;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A query that this node coordinates, and its calls. Closing it ends them, and with them all that
/// other nodes keep for it. Thread-safe; its futures fail with a [QueryFailure].
public final class RunningQuery implements AutoCloseable {
    /// The reply to a call.
    ///
    /// @param execution names what the node keeps for the call
    public record Answer(NodeId node, long call, long execution, QueryReply reply) {}

    /// The accepted answers of a [Gathering].
    public record Scattered(
            List<Answer> answers, Receipt receipt, Map<Outcome.Rejected, VShardSet> missing) {}

    /// Answers of other nodes may arrive shortly after the deadline, and name its cause.
    private static final Duration GRACE = Duration.ofSeconds(1);

    final QueryHost host;
    final QueryOptions options;
    final String name;
    final long sinceNanos;
    final long deadlineNanos;
    final WorkBudget budget;
    private final long id;
    private final long catalogIndex;

    // on the lane
    private final Set<Long> calls = new LinkedHashSet<>();

    // guarded by this
    private final List<CompletableFuture<?>> pending = new ArrayList<>();
    private final List<TableScan> scans = new ArrayList<>(0);
    private @Nullable Receipt opened;
    private @Nullable QueryFailure end;

    RunningQuery(QueryHost host, long id, String name, QueryOptions options, long deadlineNanos) {
        this.host = host;
        this.id = id;
        this.name = name;
        this.options = options;
        this.deadlineNanos = deadlineNanos;
        sinceNanos = host.scheduler().nanos();
        catalogIndex = host.catalogIndex();
        budget =
                new WorkBudget(
                        host.resources,
                        host.ports.timer(),
                        request(new QueryRequest.Fetch(0, 0, 0)),
                        sinceNanos);
    }

    long id() {
        return id;
    }

    /// Ends a query that is late, also if its caller has forgotten to close it.
    void watchDeadline() {
        long leftNanos = deadlineNanos + GRACE.toNanos() - host.scheduler().nanos();
        if (leftNanos <= 0) {
            cancel(
                    QueryFailure.temporary(
                            Outcome.Code.TIMEOUT,
                            "the query has passed its deadline; narrow it, or raise the deadline"));
        } else if (!hasEnded()) {
            host.scheduler().after(Math.min(leftNanos, GRACE.toNanos()), this::watchDeadline);
        }
    }

    /// The memory limit on this node.
    public long memoryBytes() {
        return budget.bytesMax();
    }

    /// Whether the gathers of its job divide their views among threads.
    public boolean dividesViews() {
        return options.dividesViews && ClusterFeature.SMALL_QUERIES.isIn(host.metadata().version());
    }

    /// Encodes a request.
    ///
    /// @throws QueryFailure if it is too large
    public <Q> QueryRequest.Named named(QueryFunction<Q, ?> function, Q request) {
        QueryRequest.Named named = QueryRequest.Named.of(function, request);
        if (named.request().length() > host.ports.limits().resultBytes()) {
            throw QueryFailure.permanent(
                    Outcome.Code.INVALID,
                    "the request has %d bytes; the maximum is %d"
                            .formatted(
                                    named.request().length(), host.ports.limits().resultBytes()));
        }
        return named;
    }

    private QueryRequest request(QueryRequest.Work work) {
        return new QueryRequest(
                id,
                deadlineNanos - host.scheduler().nanos(),
                options.memoryBytes,
                catalogIndex,
                options.traceContext,
                work);
    }

    /// Runs an operation on every requested vShard once.
    public CompletableFuture<Scattered> scatter(QueryRequest.Named operation) {
        return start(result ->
                new Scatter(
                                this,
                                operation,
                                /* keepsViews= */ false,
                                /* mayDivide= */ true,
                                options.level,
                                deadlineNanos,
                                result)
                        .start());
    }

    /// Opens the views of a job, which the calls of the answers keep.
    public CompletableFuture<Scattered> open(ReadLevel level, long untilNanos) {
        return open(level, untilNanos, null);
    }

    /// Opens the views. The answers have the results of the first operation, unless that is null.
    public CompletableFuture<Scattered> open(
            ReadLevel level, long untilNanos, QueryRequest.@Nullable Named first) {
        return open(level, untilNanos, first, /* mayDivide= */ true);
    }

    /// Opens the views, with or without dividing the work.
    ///
    /// @param mayDivide whether several replicas may read one group, each at its own time
    public CompletableFuture<Scattered> open(
            ReadLevel level,
            long untilNanos,
            QueryRequest.@Nullable Named first,
            boolean mayDivide) {
        return start(result ->
                new Scatter(
                                this,
                                first == null ? options.precondition : first,
                                /* keepsViews= */ true,
                                mayDivide,
                                level,
                                untilNanos,
                                result)
                        .start());
    }

    /// Sends work to one node. The call lasts until [#finish].
    public CompletableFuture<Answer> call(NodeId node, QueryRequest.Work work) {
        return start(result ->
                begin(
                        node,
                        work,
                        host.ports.limits().leaseNanos(),
                        answer -> {
                            if (answer.reply()
                                    instanceof QueryReply.Failure(Outcome.Rejected cause)) {
                                result.completeExceptionally(new QueryFailure(cause));
                            } else {
                                result.complete(answer);
                            }
                        }));
    }

    /// Ends a call.
    public void finish(Answer answer) {
        host.onLane(() -> finishNow(answer.call()));
    }

    private <T> CompletableFuture<T> start(Consumer<CompletableFuture<T>> onLane) {
        CompletableFuture<T> result = new CompletableFuture<>();
        synchronized (this) {
            if (end != null) {
                return CompletableFuture.failedFuture(end);
            }
            pending.removeIf(CompletableFuture::isDone);
            pending.add(result);
        }
        host.onLane(() -> {
            if (!hasEnded()) {
                onLane.accept(result);
            }
        });
        return result;
    }

    /// Starts a call, on the lane.
    long begin(NodeId node, QueryRequest.Work work, long silenceNanos, Consumer<Answer> listener) {
        long[] call = {0};
        call[0] =
                host.calls.begin(
                        node,
                        request(work),
                        silenceNanos,
                        (execution, reply) -> {
                            if (reply instanceof QueryReply.Result result) {
                                host.count(QueryHost.Event.RESULT_BYTE, result.value().length());
                            }
                            reply.scans().forEach(this::scanned);
                            listener.accept(new Answer(node, call[0], execution, reply));
                        });
        calls.add(call[0]);
        return call[0];
    }

    private synchronized void scanned(TableScan scan) {
        TableScan.add(scans, scan);
    }

    /// Passes a receipt with the scans so far to the caller's listener.
    public Receipt report(Receipt receipt, boolean tookLocks) {
        Receipt complete;
        synchronized (this) {
            complete = receipt.with(scans, tookLocks);
            opened = complete;
        }
        options.receipts.accept(complete);
        return complete;
    }

    /// Passes the receipt again if rounds or streams have read tables of entities since.
    public void reportLaterScans() {
        Receipt first;
        synchronized (this) {
            first = opened == null || opened.scans().equals(scans) ? null : opened;
        }
        if (first != null) {
            var _ = report(first, first.tookLocks());
        }
    }

    void finishNow(long call) {
        calls.remove(call);
        host.calls.finish(call);
    }

    /// Blocks for a future of this query.
    public <T> T await(CompletableFuture<T> future) {
        try {
            return host.scheduler()
                    .get(
                            future,
                            Duration.ofNanos(deadlineNanos - host.scheduler().nanos())
                                    .plus(GRACE.multipliedBy(3)));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw interrupted();
        } catch (TimeoutException _) {
            throw QueryFailure.temporary(
                    Outcome.Code.TIMEOUT, "the query has not ended after its deadline");
        } catch (ExecutionException | CompletionException failed) {
            throw failed.getCause() instanceof QueryFailure typed
                    ? new QueryFailure(typed.outcome())
                    : new IllegalStateException(failed);
        }
    }

    /// Runs an action when the query is closed or cancelled.
    public synchronized void afterEnd(Runnable action) {
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        var _ = ended.whenComplete((_, _) -> action.run());
        if (end == null) {
            pending.add(ended);
        } else {
            ended.complete(true);
        }
    }

    synchronized boolean hasEnded() {
        return end != null;
    }

    /// Ends the query; what waits for it fails with this cause.
    void cancel(QueryFailure cause) {
        List<CompletableFuture<?>> waiting;
        synchronized (this) {
            if (end != null) {
                return;
            }
            end = cause;
            waiting = List.copyOf(pending);
            pending.clear();
        }
        host.ended(this);
        budget.close();
        host.onLane(() -> List.copyOf(calls).forEach(this::finishNow));
        waiting.forEach(future -> future.completeExceptionally(cause));
    }

    @Override
    public void close() {
        cancel(QueryFailure.permanent(Outcome.Code.INVALID, "the query is closed"));
    }

    /// Combines the results in some answers; empty if there are none.
    public static <P> Optional<P> combine(
            List<Answer> answers, QueryFunction<?, P> function, BinaryOperator<P> combiner) {
        return answers.stream()
                .map(answer ->
                        function.results().decode(((QueryReply.Result) answer.reply()).value()))
                .reduce(combiner);
    }

    static QueryFailure interrupted() {
        return QueryFailure.permanent(Outcome.Code.REFUSED, "the caller's thread was interrupted");
    }
}
