package dev.quorate.internal.node.query;

import dev.quorate.api.Outcome;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.gather.Gathering;
import dev.quorate.internal.gather.QueryReply;
import dev.quorate.internal.gather.QueryRequest;
import dev.quorate.internal.placement.Layout;
import dev.quorate.node.ClusterView;
import dev.quorate.query.QueryFailure;
import dev.quorate.query.Receipt;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Executes the effects of one [Gathering], on the lane.
final class Scatter implements Gathering.Routes {
    /// After this silence, another replica is asked.
    private static final long SILENCE_NANOS = 1_500_000_000;

    /// Longest timer, so that a finished query is not kept until its deadline.
    private static final long TIMER_NANOS_MAX = 100_000_000;

    private final RunningQuery query;
    private final QueryHost host;
    private final QueryRequest.@Nullable Named operation;
    private final boolean keepsViews;
    private final boolean divides;
    private final CompletableFuture<RunningQuery.Scattered> result;
    private final ReadLevel askedLevel;
    private final Gathering gathering;
    private final Map<Integer, Long> calls = new HashMap<>();
    private final Map<Integer, RunningQuery.Answer> answers = new HashMap<>();
    private final List<RunningQuery.Answer> accepted = new ArrayList<>();
    private @Nullable Long timerNanos;

    Scatter(
            RunningQuery query,
            QueryRequest.@Nullable Named operation,
            boolean keepsViews,
            boolean mayDivide,
            ReadLevel level,
            long deadlineNanos,
            CompletableFuture<RunningQuery.Scattered> result) {
        this.askedLevel = level;
        this.query = query;
        this.operation = operation;
        this.keepsViews = keepsViews;
        this.result = result;
        host = query.host;
        divides =
                mayDivide
                        && query.options.divides
                        && query.options.snapshot == null
                        && Layout.isCompact(host.metadata());
        long nowNanos = host.scheduler().nanos();
        long delayNanos =
                !keepsViews
                                && operation != null
                                && query.options.hedges
                                && query.options.snapshot == null
                        ? host.hedges.delayNanos(operation.name())
                        : Long.MAX_VALUE;
        gathering =
                new Gathering(
                        query.options.vshards,
                        this,
                        host.hedges,
                        nowNanos + Math.min(delayNanos, deadlineNanos - nowNanos),
                        deadlineNanos);
    }

    void start() {
        step(new Gathering.Input.Wakeup());
    }

    @Override
    public List<GroupId> owners() {
        QueryOptions.AtSnapshot snapshot = query.options.snapshot;
        // locks may be lost, and vShards then move; that run of the body is discarded
        return snapshot == null || snapshot.views() == 0
                ? host.view().groupOfVShard()
                : snapshot.owners();
    }

    /// Leaders first, which spreads the work; this node first if any replica may answer alone.
    @Override
    public List<NodeId> replicas(GroupId id) {
        ClusterView view = host.view();
        ClusterView.Group group = view.group(id);
        if (group == null) {
            return List.of();
        }
        boolean prefersSelf = prefersSelf();
        List<NodeId> nodes = new ArrayList<>(group.replicas());
        nodes.sort(
                Comparator.comparing((NodeId node) -> !(prefersSelf && node.equals(view.self())))
                        .thenComparing(node -> !node.equals(group.leader()))
                        .thenComparing(node -> !node.equals(view.self())));
        return List.copyOf(nodes);
    }

    private boolean prefersSelf() {
        return level() instanceof ReadLevel.Local || level() instanceof ReadLevel.Bounded;
    }

    /// A job has one partition on each node, whose rounds use one thread.
    @Override
    public List<NodeId> readers(GroupId id) {
        if (!divides) {
            return List.of();
        }
        return host.readers.among(
                replicas(id).stream().limit(prefersSelf() ? 1 : Long.MAX_VALUE).toList(),
                host.view(),
                keepsViews ? 1 : host.ports.threadCount(),
                host.scheduler().nanos());
    }

    private long snapshotViews() {
        QueryOptions.AtSnapshot snapshot = query.options.snapshot;
        return snapshot == null ? 0 : snapshot.views();
    }

    private ReadLevel level() {
        if (query.options.snapshot == null) {
            return askedLevel;
        }
        return snapshotViews() == 0 ? ReadLevel.LINEARIZABLE : ReadLevel.LOCAL;
    }

    private void step(Gathering.Input input) {
        if (result.isDone()) {
            return;
        }
        long nowNanos = host.scheduler().nanos();
        try {
            gathering.step(nowNanos, input).forEach(this::execute);
        } catch (QueryFailure failure) {
            result.completeExceptionally(failure);
        }
        long atNanos = nowNanos + Math.min(TIMER_NANOS_MAX, gathering.wakeAtNanos() - nowNanos);
        if (!result.isDone() && (timerNanos == null || atNanos - timerNanos < 0)) {
            timerNanos = atNanos;
            host.onLaneAfter(atNanos - nowNanos, () -> wake(atNanos));
        }
    }

    private void wake(long plannedNanos) {
        if (timerNanos != null && timerNanos == plannedNanos) {
            timerNanos = null;
            step(new Gathering.Input.Wakeup());
        }
    }

    private void execute(Gathering.Effect effect) {
        switch (effect) {
            case Gathering.Effect.Ask ask -> ask(ask);
            case Gathering.Effect.Accept(int request) -> {
                RunningQuery.Answer answer = Objects.requireNonNull(answers.remove(request));
                accepted.add(answer);
                if (!keepsViews) {
                    query.budget.reserve(((QueryReply.Result) answer.reply()).value().length());
                    query.finishNow(answer.call());
                }
            }
            case Gathering.Effect.Drop(int request) -> {
                answers.remove(request);
                query.finishNow(Objects.requireNonNull(calls.get(request)));
            }
            case Gathering.Effect.Done(Receipt receipt, var missing) -> {
                host.count(QueryHost.Event.RETRY, receipt.retries());
                host.count(QueryHost.Event.HEDGE, receipt.hedges());
                if (!keepsViews && operation != null && missing.isEmpty()) {
                    host.hedges.completed(
                            operation.name(), host.scheduler().nanos() - query.sinceNanos);
                }
                result.complete(
                        new RunningQuery.Scattered(List.copyOf(accepted), receipt, missing));
            }
            case Gathering.Effect.Aborted(Outcome.Rejected cause) ->
                    result.completeExceptionally(new QueryFailure(cause));
        }
    }

    private void ask(Gathering.Effect.Ask ask) {
        List<QueryRequest.GroupPart> parts = new ArrayList<>();
        ask.groups()
                .forEach((group, vshards) ->
                        parts.add(
                                new QueryRequest.GroupPart(
                                        group, vshards, query.options.notBeforeMicros(vshards))));
        var work = new QueryRequest.Read(parts, level(), snapshotViews(), operation, keepsViews);
        calls.put(
                ask.request(),
                query.begin(
                        ask.node(),
                        work,
                        SILENCE_NANOS,
                        answer -> answered(ask.request(), answer)));
    }

    private static boolean isNodesFault(QueryReply reply) {
        return switch (reply) {
            case QueryReply.Result result -> !result.refused().isEmpty();
            case QueryReply.Failure(Outcome.Rejected cause) -> cause.retry() != Outcome.Retry.NEVER;
            case QueryReply.Blocks _ -> true;
        };
    }

    private void answered(int request, RunningQuery.Answer answer) {
        answers.put(request, answer);
        if (divides && isNodesFault(answer.reply())) {
            host.readers.failed(answer.node(), host.scheduler().nanos());
        }
        step(
                switch (answer.reply()) {
                    case QueryReply.Result reply ->
                            new Gathering.Input.Answered(request, reply.served(), reply.refused());
                    case QueryReply.Failure(Outcome.Rejected cause) ->
                            new Gathering.Input.Failed(request, cause);
                    case QueryReply.Blocks _ ->
                            new Gathering.Input.Failed(
                                    request,
                                    QueryFailure.lost("a read has returned rows").outcome());
                });
    }
}
