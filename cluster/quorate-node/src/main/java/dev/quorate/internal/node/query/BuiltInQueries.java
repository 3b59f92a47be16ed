package dev.quorate.internal.node.query;

import dev.quorate.api.MaskedReader;
import dev.quorate.api.Outcome;
import dev.quorate.internal.views.GroupState;
import dev.quorate.node.QueryStatus;
import dev.quorate.query.Budget;
import dev.quorate.query.Formats;
import dev.quorate.query.GatherOperation;
import dev.quorate.query.NodeOperation;
import dev.quorate.query.QueryFailure;
import dev.quorate.service.Codec;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;

/// The functions that every node has.
public final class BuiltInQueries {
    /// Asks the services of each group; request and replies as in a snapshot.
    public static final GatherOperation<GroupState, Bytes, List<Bytes>> READ_SERVICES =
            GatherOperation.of(
                    "quorate.services",
                    GroupState.class,
                    Formats.BYTES,
                    Formats.LIST,
                    (state, mask, query, _) ->
                            new ArrayList<>(
                                    List.of(
                                            BoundOperation.cast(state.machine(), MaskedReader.class)
                                                    .read(query, mask.slots()))),
                    (_, left, right) -> {
                        left.addAll(right);
                        return left;
                    });

    /// The name of the function that lists the queries that a node coordinates.
    public static final String LIST = "quorate.running";

    /// The name of the function that cancels the query with an id, and returns 1 if there was one.
    public static final String CANCEL = "quorate.cancel";

    /// The name of the function that returns the health report of a node.
    public static final String HEALTH = "quorate.health";

    /// The format of the replies of [#LIST].
    public static final Codec<List<QueryStatus.Running>> RUNNING =
            Formats.of(BuiltInQueries::write, BuiltInQueries::read);

    private BuiltInQueries() {}

    /// These must work on a node that has too many queries.
    static boolean isForOperators(String name) {
        return name.equals(LIST)
                || name.equals(CANCEL)
                || name.equals(HEALTH)
                || name.startsWith("quorate.admin.");
    }

    private record OnHost<P>(String name, Codec<P> results, LongFunction<P> body)
            implements NodeOperation<Long, P> {
        @Override
        public Codec<Long> requests() {
            return Formats.LONG;
        }

        @Override
        public P run(Long request, Budget budget) {
            return body.apply(request);
        }
    }

    /// Lists the queries that a node coordinates; the request is ignored.
    public static NodeOperation<Long, List<QueryStatus.Running>> listing(QueryHost host) {
        return new OnHost<>(
                LIST,
                RUNNING,
                _ ->
                        host.running().stream()
                                .filter(query -> !isForOperators(query.name))
                                .map(query ->
                                        new QueryStatus.Running(
                                                query.id(),
                                                host.view().self(),
                                                query.name,
                                                Duration.ofNanos(
                                                        host.scheduler().nanos()
                                                                - query.sinceNanos),
                                                query.options.vshards.size(),
                                                query.options.traceContext))
                                .toList());
    }

    /// Cancels a query that a node coordinates.
    public static NodeOperation<Long, Long> cancelling(QueryHost host) {
        return new OnHost<>(
                CANCEL,
                Formats.LONG,
                id -> {
                    List<RunningQuery> found =
                            host.running().stream().filter(query -> query.id() == id).toList();
                    found.forEach(query ->
                            query.cancel(
                                    QueryFailure.permanent(
                                            Outcome.Code.REFUSED,
                                            "an operator has cancelled the query")));
                    return (long) found.size();
                });
    }

    private static void write(BytesWriter out, List<QueryStatus.Running> all) {
        all.forEach(one ->
                out.i64(one.id())
                        .i64(one.coordinator().value())
                        .text(one.name())
                        .i64(one.age().toNanos())
                        .i32(one.vshards())
                        .text(one.traceContext()));
    }

    private static List<QueryStatus.Running> read(BytesReader in) {
        List<QueryStatus.Running> all = new ArrayList<>();
        while (in.hasMore()) {
            all.add(
                    new QueryStatus.Running(
                            in.i64(),
                            new NodeId(in.i64()),
                            in.text(),
                            Duration.ofNanos(in.i64()),
                            in.i32(),
                            in.text()));
        }
        return all;
    }
}
