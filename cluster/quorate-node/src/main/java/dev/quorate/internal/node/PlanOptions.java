package dev.quorate.internal.node;

import dev.quorate.internal.gather.QueryRequest;
import dev.quorate.internal.node.query.QueryOptions;
import dev.quorate.internal.query.Precondition;
import dev.quorate.query.GatherOperation;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/// The options of [dev.quorate.node.Queries#with] that only the planners of Quorate set.
public final class PlanOptions {
    private PlanOptions() {}

    /// Promises that jobs read only these tables. Writes to others then do not invalidate the views
    /// of `Queries.atOneMoment`.
    public static Consumer<QueryOptions> readingOnly(List<String> tables) {
        return changed -> changed.tables = List.copyOf(tables);
    }

    /// Promises also that jobs read only the rows that meet a condition; see
    /// [dev.quorate.internal.views.LastWrites.OfRows].
    public static Consumer<QueryOptions> readingOnly(List<String> tables, Bytes condition) {
        return readingOnly(tables).andThen(changed -> changed.condition = condition);
    }

    /// Lets several threads read one view in the gathers of a job: for those that read many rows.
    public static Consumer<QueryOptions> dividingViews() {
        return changed -> changed.dividesViews = true;
    }

    /// Announces a short gather with a small result that each job will run. It may then travel with
    /// the request for the views, which saves a round trip.
    public static <Q> Consumer<QueryOptions> prefetching(
            GatherOperation<?, Q, ?> operation, Q request) {
        return changed -> changed.prefetched = QueryRequest.Named.of(operation, request);
    }

    /// Opens the views of each job only on replicas that pass a check.
    public static <Q> Consumer<QueryOptions> requiring(Precondition<?, Q> check, Q request) {
        return changed -> changed.precondition = QueryRequest.Named.of(check, request);
    }

    /// Reads a view that the caller holds in one group, which has all vShards of the query.
    public static Consumer<QueryOptions> atView(long view, GroupId group) {
        var moment =
                new QueryOptions.AtSnapshot(
                        view, Collections.nCopies(VShardId.COUNT, group), () -> {});
        return changed -> changed.snapshot = moment;
    }

    /// Lets one thread read each group, also in a compact cluster: for a query that reads few rows
    /// of each part.
    public static Consumer<QueryOptions> undivided() {
        return changed -> changed.divides = false;
    }

    /// The options for a lookup that precedes a query: it gives no receipt, and takes no snapshot.
    public static Consumer<QueryOptions> forPlanning() {
        return changed -> {
            changed.receipts = _ -> {};
            changed.consistency = QueryOptions.Consistency.EACH_VSHARD;
        };
    }
}
