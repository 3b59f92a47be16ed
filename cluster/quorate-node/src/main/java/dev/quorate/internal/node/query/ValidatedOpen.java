package dev.quorate.internal.node.query;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.gather.CutValidation;
import dev.quorate.internal.gather.CutValidation.NextStep;
import dev.quorate.internal.gather.QueryReply;
import dev.quorate.internal.gather.QueryRequest;
import dev.quorate.internal.read.ViewRequest;
import dev.quorate.internal.types.ClusterFeature;
import dev.quorate.query.Formats;
import dev.quorate.query.QueryFailure;
import dev.quorate.query.Receipt;
import dev.quorate.service.Codec;
import dev.quorate.types.BytesReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Opens the views of a job at one moment without log entries, by executing the steps of a
/// [CutValidation]. It blocks the caller's thread.
public final class ValidatedOpen {
    /// The value in the reply that opens the views of a job: the groups whose views are settled.
    static final Codec<List<Long>> SETTLED_GROUPS =
            Formats.of(
                    (out, groups) -> groups.forEach(out::i64),
                    in -> {
                        List<Long> groups = new ArrayList<>();
                        while (in.hasMore()) {
                            groups.add(in.i64());
                        }
                        return groups;
                    });

    /// After this time without a reply, the query takes locks instead.
    private static final long CONFIRM_NANOS_MAX = 2_000_000_000;

    private final RunningQuery query;
    private final CutValidation validation = new CutValidation();

    /// Prepares the opening for a query.
    public ValidatedOpen(RunningQuery query) {
        this.query = query;
    }

    /// Opens the views.
    ///
    /// @return views that form a cut, or the vShards that are missing at the query's deadline; null
    ///   if the caller must take locks
    /// @throws QueryFailure `UNSUPPORTED` if the query demands one moment of machines that have no
    ///   transactions
    public RunningQuery.@Nullable Scattered open(long untilNanos) {
        // one view of a whole group is always a cut
        for (boolean mayDivide = true; ; mayDivide = false) {
            RunningQuery.Scattered opened =
                    query.await(
                            query.open(
                                    ReadLevel.LINEARIZABLE,
                                    untilNanos,
                                    /* first= */ null,
                                    mayDivide));
            if (!opened.missing().isEmpty() && untilNanos - query.deadlineNanos >= 0) {
                return opened;
            }
            NextStep next =
                    opened.missing().isEmpty()
                            ? validate(opened, reply -> SETTLED_GROUPS.decode(reply.value()))
                            : NextStep.LOCK;
            if (next == NextStep.READ) {
                return opened;
            }
            opened.answers().forEach(query::finish);
            if (next == NextStep.LOCK) {
                return null;
            }
        }
    }

    /// Repeats a bounded operation until the states that it has read form a cut; null if the caller
    /// must open views instead.
    RunningQuery.@Nullable Scattered gather(QueryRequest.Named operation) {
        while (true) {
            RunningQuery.Scattered read = query.await(query.scatter(operation));
            NextStep next =
                    read.missing().isEmpty()
                            ? validate(read, ValidatedOpen::settledIn)
                            : NextStep.LOCK;
            if (next != NextStep.REOPEN) {
                return next == NextStep.READ ? read : null;
            }
        }
    }

    /// The reply to a gather only counts its settled groups.
    private static List<Long> settledIn(QueryReply.Result reply) {
        return reply.bytes() == reply.served().size()
                ? reply.served().stream().map(part -> part.group().value()).toList()
                : List.of();
    }

    private NextStep validate(
            RunningQuery.Scattered opened, Function<QueryReply.Result, List<Long>> settledIn) {
        List<Receipt.Part> parts = new ArrayList<>();
        List<CutValidation.OpenedView> views = new ArrayList<>();
        for (RunningQuery.Answer answer : opened.answers()) {
            QueryReply.Result reply = (QueryReply.Result) answer.reply();
            List<Long> settled = settledIn.apply(reply);
            for (Receipt.Part part : reply.served()) {
                parts.add(part);
                views.add(
                        new CutValidation.OpenedView(
                                part.group(),
                                part.at().index(),
                                settled.contains(part.group().value())));
            }
        }
        NextStep next = validation.opened(views);
        return next == NextStep.CONFIRM ? confirm(parts) : next;
    }

    private NextStep confirm(List<Receipt.Part> parts) {
        List<CompletableFuture<Outcome>> asked = parts.stream().map(this::askLastChange).toList();
        List<Long> lastChanges = new ArrayList<>();
        try {
            for (CompletableFuture<Outcome> reply : asked) {
                switch (query.await(reply)) {
                    case Outcome.Applied applied ->
                            lastChanges.add(new BytesReader(applied.result()).i64());
                    case Outcome.Rejected refusal
                            when refusal.code() == Outcome.Code.UNSUPPORTED -> {
                        if (query.options.consistency == QueryOptions.Consistency.ONE_MOMENT) {
                            throw new QueryFailure(refusal);
                        }
                        return NextStep.READ;
                    }
                    case Outcome.Rejected _, Outcome.Unknown _ -> {
                        return NextStep.LOCK;
                    }
                }
            }
        } finally {
            asked.forEach(reply -> reply.cancel(false));
        }
        return validation.confirmed(lastChanges);
    }

    private CompletableFuture<Outcome> askLastChange(Receipt.Part part) {
        long leftNanos = query.deadlineNanos - query.host.scheduler().nanos();
        return query.host.gateway.ask(
                part.group(),
                ClusterFeature.SMALL_QUERIES.isIn(query.host.metadata().version())
                        ? new ViewRequest.LastChange(
                                part.vshards(),
                                query.options.tables,
                                query.options.condition,
                                part.at().index())
                        : new ViewRequest.LastChange(part.vshards(), query.options.tables),
                ReadLevel.LINEARIZABLE,
                Duration.ofNanos(Math.clamp(leftNanos / 2, 1, CONFIRM_NANOS_MAX)),
                Reach.FORWARD);
    }
}
