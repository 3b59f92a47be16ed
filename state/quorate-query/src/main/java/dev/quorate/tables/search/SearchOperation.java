package dev.quorate.tables.search;

import dev.quorate.api.Outcome;
import dev.quorate.node.Job;
import dev.quorate.node.Queries;
import dev.quorate.node.RejectedException;
import dev.quorate.query.Budget;
import dev.quorate.query.GatherOperation;
import dev.quorate.query.QueryFailure;
import dev.quorate.query.QueryFunction;
import dev.quorate.query.ScanOperation;
import dev.quorate.service.Codec;
import dev.quorate.tables.Indexed;
import dev.quorate.types.VShardSet;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// A search for the hits with the lowest scores. It runs as a gather, and again as an ordered
/// stream if the hits of a node do not fit in one reply.
final class SearchOperation<V> implements ScanOperation<V, SearchRequest, List<Hit>> {
    /// Searches one group.
    interface Search<V> {
        void run(V view, VShardSet mask, SearchRequest request, BestHits hits, Budget budget)
                throws IOException;
    }

    private final Search<V> search;
    private final GatherOperation<V, SearchRequest, List<Hit>> gather;

    SearchOperation(String name, Class<V> viewType, Search<V> search) {
        this.search = search;
        gather =
                GatherOperation.of(
                        name,
                        viewType,
                        SearchRequest.FORMAT,
                        SearchRequest.HITS,
                        (view, mask, request, budget) -> best(view, mask, request, budget).finish(),
                        (request, left, right) ->
                                Hit.merge(left, right, Hit.NEAREST_FIRST, request.count()));
    }

    /// A search that needs the index of its column.
    static SearchOperation<Indexed> indexed(String name, Search<Indexed> search) {
        return new SearchOperation<>(
                name,
                Indexed.class,
                (group, mask, request, hits, budget) ->
                        search.run(request.in(group, mask, budget), mask, request, hits, budget));
    }

    /// What nodes register.
    Stream<QueryFunction<?, ?>> functions() {
        return Stream.of(gather, this);
    }

    List<Hit> ask(Queries queries, SearchRequest request) {
        return request.received(
                orStreamed(queries, () -> queries.gather(gather, request), _ -> request));
    }

    /// Runs the search in a job, whose earlier rounds give the request.
    List<Hit> ask(Queries queries, String name, Function<Job, SearchRequest> prepare) {
        return orStreamed(
                queries,
                () -> queries.job(name, job -> job.gather(gather, prepare.apply(job))),
                prepare);
    }

    private List<Hit> orStreamed(
            Queries queries, Supplier<List<Hit>> gathered, Function<Job, SearchRequest> prepare) {
        try {
            return gathered.get();
        } catch (RejectedException refused) {
            if (refused.outcome().cause() != Outcome.Cause.RESULT_TOO_LARGE) {
                throw refused;
            }
        }
        return queries.job(
                name(),
                job -> {
                    SearchRequest request = prepare.apply(job);
                    List<Hit> hits = new ArrayList<>();
                    long bytes = 0;
                    for (Iterator<List<Hit>> next = job.stream(this, request).iterator();
                            hits.size() < request.count() && next.hasNext(); ) {
                        hits.addAll(next.next());
                        bytes += hits.getLast().row().values().memoryBytes();
                        if (bytes > job.memoryBytes()) {
                            throw QueryFailure.permanent(
                                    Outcome.Code.REFUSED,
                                    "the hits exceed the memory of a query; fetch fewer columns, or"
                                            + " raise queries.memory");
                        }
                    }
                    return List.copyOf(hits);
                });
    }

    private BestHits best(V view, VShardSet mask, SearchRequest request, Budget budget) {
        BestHits hits = new BestHits(request, budget);
        try {
            if (view instanceof Indexed index) {
                index.requireReadable(request.table(), mask);
            }
            search.run(view, mask, request, hits, budget);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        return hits;
    }

    @Override
    public String name() {
        return gather.name() + ".stream";
    }

    @Override
    public Codec<SearchRequest> requests() {
        return SearchRequest.FORMAT;
    }

    @Override
    public Codec<List<Hit>> results() {
        return SearchRequest.HITS;
    }

    @Override
    public Class<V> viewType() {
        return gather.viewType();
    }

    @Override
    public Comparator<List<Hit>> order(SearchRequest request) {
        return Comparator.comparing(List::getFirst, Hit.NEAREST_FIRST);
    }

    /// Each row of the stream is one hit.
    @Override
    public Iterator<List<Hit>> run(V view, VShardSet mask, SearchRequest request, Budget budget) {
        return best(view, mask, request, budget).sorted().stream().map(List::of).iterator();
    }
}
