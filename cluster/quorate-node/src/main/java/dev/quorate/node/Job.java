package dev.quorate.node;

import dev.quorate.internal.gather.QueryRequest;
import dev.quorate.internal.node.query.PartitionRows;
import dev.quorate.internal.node.query.RunningQuery;
import dev.quorate.query.GatherOperation;
import dev.quorate.query.MergedIterator;
import dev.quorate.query.Receipt;
import dev.quorate.query.Round;
import dev.quorate.query.ScanOperation;
import dev.quorate.service.Codec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Several rounds on the same views; see [Queries#job]. Its partitions are fixed, and together have
/// every requested vShard once. One thread uses it at a time.
///
/// Methods block. Their exceptions must leave the job's body, which may then run again.
public final class Job {
    private final RunningQuery query;
    private final List<RunningQuery.Answer> partitions;
    private final Receipt receipt;
    private final QueryRequest.@Nullable Named prefetched;
    private int rounds;

    /// @param prefetched the gather whose results came with the views; null for none
    Job(
            RunningQuery query,
            RunningQuery.Scattered opened,
            QueryRequest.@Nullable Named prefetched) {
        this.prefetched = prefetched;
        this.query = query;
        partitions = opened.answers();
        receipt = opened.receipt();
    }

    /// The states of the views.
    public Receipt receipt() {
        return receipt;
    }

    /// Passes the receipt to the caller's listener now, if it has further scans.
    public void reportScans() {
        query.reportLaterScans();
    }

    /// The number of partitions: usually one per node.
    public int partitions() {
        return partitions.size();
    }

    /// The job's memory limit on this node.
    public long memoryBytes() {
        return query.memoryBytes();
    }

    /// Runs an operation on all views.
    public <Q, P> P gather(GatherOperation<?, Q, P> operation, Q request) {
        QueryRequest.Named named = query.named(operation, request);
        List<RunningQuery.Answer> answers = partitions;
        if (!named.equals(prefetched)) {
            answers = onViews(named);
            answers.forEach(query::finish);
        }
        return RunningQuery.combine(
                        answers,
                        operation,
                        (left, right) -> operation.combine(request, left, right))
                .orElseThrow();
    }

    /// Runs a round in all partitions, after each has pulled its rows of the inputs.
    public <Q, P> Exchange<P> run(Round<Q, P> round, Q request, Exchange<?>... inputs) {
        QueryRequest.Named named = query.named(round, request);
        int number = rounds++;
        List<RunningQuery.Answer> answers =
                callAll(partition ->
                        new QueryRequest.RunRound(
                                partitions.get(partition).execution(),
                                named,
                                number,
                                partition,
                                partitions(),
                                Arrays.stream(inputs)
                                        .map(input -> sourceOf(input, partition))
                                        .toList()));
        P result =
                RunningQuery.combine(
                                answers,
                                round,
                                (left, right) -> round.combine(request, left, right))
                        .orElseThrow();
        return new Exchange<>(query, answers, result, /* isBroadcast= */ false);
    }

    private QueryRequest.Source sourceOf(Exchange<?> input, int partition) {
        requireOwn(input);
        return new QueryRequest.Source(
                input.outputs.stream()
                        .map(output -> new QueryRequest.Held(output.node(), output.execution()))
                        .toList(),
                input.isBroadcast ? QueryRequest.Fetch.ALL : partition);
    }

    private void requireOwn(Exchange<?> exchange) {
        if (!exchange.query.equals(query)) {
            throw new IllegalArgumentException(
                    "the exchange belongs to another job, or to an earlier run of this one");
        }
    }

    /// Lists the rows of a scan of all views.
    public <Q, R> Stream<R> stream(ScanOperation<?, Q, R> scan, Q request) {
        return rowsOf(onViews(query.named(scan, request)), scan.results(), scan.order(request));
    }

    /// Lists all rows of an exchange.
    ///
    /// @param order null for none; otherwise each partition must have sent its rows in this order,
    ///   and all to partition 0
    public <R> Stream<R> read(
            Exchange<?> exchange, Codec<R> format, @Nullable Comparator<R> order) {
        requireOwn(exchange);
        return rowsOf(exchange.outputs, format, order);
    }

    private <R> Stream<R> rowsOf(
            List<RunningQuery.Answer> sources, Codec<R> format, @Nullable Comparator<R> order) {
        return Queries.streamOf(
                new MergedIterator<>(
                        sources.stream()
                                .map(source -> new PartitionRows<>(query, source, format))
                                .toList(),
                        order));
    }

    private List<RunningQuery.Answer> onViews(QueryRequest.Named named) {
        return callAll(partition ->
                new QueryRequest.OnViews(
                        partitions.get(partition).execution(), named, query.dividesViews()));
    }

    /// Calls all partitions, and ends at the first failure.
    private List<RunningQuery.Answer> callAll(IntFunction<QueryRequest.Work> work) {
        List<CompletableFuture<RunningQuery.Answer>> calls = new ArrayList<>();
        for (int partition = 0; partition < partitions(); partition++) {
            calls.add(query.call(partitions.get(partition).node(), work.apply(partition)));
        }
        CompletableFuture<Void> all =
                CompletableFuture.allOf(calls.toArray(CompletableFuture[]::new));
        for (CompletableFuture<RunningQuery.Answer> call : calls) {
            var _ =
                    call.whenComplete((_, failure) -> {
                        if (failure != null) {
                            all.completeExceptionally(failure);
                        }
                    });
        }
        var _ = query.await(all.thenApply(_ -> calls));
        return calls.stream().map(CompletableFuture::join).toList();
    }
}
