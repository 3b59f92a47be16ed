package dev.quorate.internal.node.query;

import dev.quorate.api.Outcome;
import dev.quorate.internal.gather.CallEndpoint;
import dev.quorate.internal.gather.QueryReply;
import dev.quorate.internal.gather.QueryRequest;
import dev.quorate.query.Budget;
import dev.quorate.query.GatherOperation;
import dev.quorate.query.NodeOperation;
import dev.quorate.query.QueryFailure;
import dev.quorate.query.QueryFunction;
import dev.quorate.query.Round;
import dev.quorate.query.ScanOperation;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Starts a [QueryTask] for each request that this node gets, and ends it with its call. Used on
/// the lane.
final class QueryWorker {
    private final QueryHost host;
    private final Map<Long, QueryTask> tasks = new LinkedHashMap<>();
    private final QueryPlaces places;
    private @Nullable QueryFailure stopped;

    QueryWorker(QueryHost host) {
        this.host = host;
        places = new QueryPlaces(host.ports.limits().queriesMax());
    }

    void requested(long execution, NodeId caller, Bytes encoded) {
        QueryTask task;
        try {
            QueryRequest request = QueryRequest.decode(encoded);
            admit(request);
            task = create(execution, caller, request);
        } catch (QueryFailure | IllegalArgumentException refused) {
            host.calls.step(
                    new CallEndpoint.Input.Answer(
                            execution, new QueryReply.Failure(host.outcomeOf(refused)).encode()));
            return;
        }
        tasks.put(execution, task);
        places.add(task.request.query());
        task.begin();
    }

    private void admit(QueryRequest request) {
        if (stopped != null) {
            throw stopped;
        }
        if (request.work() instanceof QueryRequest.OnNode(var named)
                && BuiltInQueries.isForOperators(named.name())) {
            return;
        }
        if (!places.admits(request.query())) {
            throw host.overloaded();
        }
        if (host.metadata().index() < request.catalogIndex()) {
            throw QueryFailure.temporary(
                    Outcome.Code.CHANGE_UNDER_WAY,
                    host.view().self() + " does not have the caller's catalog yet");
        }
    }

    private QueryTask create(long execution, NodeId caller, QueryRequest request) {
        return switch (request.work()) {
            case QueryRequest.Read read -> {
                QueryRequest.Named named = read.operation();
                yield new ViewsTask(
                        host,
                        execution,
                        request,
                        read,
                        named == null ? null : bind(host.find(named), named));
            }
            case QueryRequest.OnNode(QueryRequest.Named named) -> {
                if (!(host.find(named) instanceof NodeOperation<?, ?> operation)) {
                    throw wrongKind(named);
                }
                yield new SingleTask(
                        host,
                        execution,
                        request,
                        null,
                        budget -> run(operation, caller, named.request(), budget));
            }
            case QueryRequest.OnViews(long id, QueryRequest.Named named, boolean divides) -> {
                ViewsTask views = held(id, ViewsTask.class);
                QueryFunction<?, ?> function = host.find(named);
                if (function instanceof ScanOperation<?, ?, ?> scan) {
                    yield new ScanTask<>(host, execution, request, views, scan, named.request());
                }
                BoundOperation<?, ?, ?> operation = bind(function, named);
                if (divides) {
                    yield new DividedTask(host, execution, request, views, operation);
                }
                yield new SingleTask(
                        host,
                        execution,
                        request,
                        views,
                        budget -> new QueryReply.Result(views.gather(operation, budget), 0));
            }
            case QueryRequest.RunRound run -> {
                if (!(host.find(run.round()) instanceof Round<?, ?> round)) {
                    throw wrongKind(run.round());
                }
                ViewsTask views = held(run.views(), ViewsTask.class);
                views.beginRound(run.number());
                yield new RoundTask(host, execution, request, views, round, run);
            }
            case QueryRequest.Fetch fetch -> {
                QueryTask source = held(fetch.execution(), QueryTask.class);
                yield new SingleTask(host, execution, request, source, _ -> source.fetch(fetch));
            }
        };
    }

    private static BoundOperation<?, ?, ?> bind(
            QueryFunction<?, ?> function, QueryRequest.Named named) {
        if (function instanceof GatherOperation<?, ?, ?> operation) {
            return new BoundOperation<>(operation, named.request());
        }
        throw wrongKind(named);
    }

    private static QueryFailure wrongKind(QueryRequest.Named named) {
        return QueryFailure.permanent(
                Outcome.Code.INVALID, named.name() + " is registered as another kind of function");
    }

    private static <Q, P> QueryReply run(
            NodeOperation<Q, P> operation, NodeId caller, Bytes request, Budget budget) {
        P result = operation.runFor(caller, operation.requests().decode(request), budget);
        return new QueryReply.Result(operation.results().encode(result), 0);
    }

    private <T extends QueryTask> T held(long execution, Class<T> type) {
        QueryTask task = tasks.get(execution);
        if (!type.isInstance(task)) {
            throw QueryFailure.lost(host.view().self() + " has lost its part of the query");
        }
        return type.cast(task);
    }

    void ended(long execution) {
        QueryTask task = tasks.remove(execution);
        if (task != null) {
            places.remove(task.request.query());
            task.end();
        }
    }

    void stop(QueryFailure cause) {
        stopped = cause;
        for (long execution : List.copyOf(tasks.keySet())) {
            Objects.requireNonNull(tasks.get(execution)).fail(cause.outcome());
            ended(execution);
        }
    }
}
