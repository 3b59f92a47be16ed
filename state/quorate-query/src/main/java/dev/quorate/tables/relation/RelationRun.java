package dev.quorate.tables.relation;

import dev.quorate.api.Outcome;
import dev.quorate.internal.node.PlanOptions;
import dev.quorate.internal.tables.EntitySource;
import dev.quorate.node.Job;
import dev.quorate.node.Queries;
import dev.quorate.node.RejectedException;
import dev.quorate.query.QueryFailure;
import dev.quorate.query.Receipt;
import dev.quorate.query.TableScan;
import dev.quorate.tables.Table;
import dev.quorate.tables.Tuple;
import dev.quorate.types.VShardSet;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Chooses how a plan runs: as one gather if its result is small, as a stream if it only filters
/// and projects, and otherwise as a job.
final class RelationRun {
    private RelationRun() {}

    static Stream<Tuple> start(PlanNode plan, Queries queries) {
        try {
            return run(plan, queries);
        } catch (RejectedException refused) {
            RecordFallback fallback =
                    refused.outcome().code() == Outcome.Code.UNSUPPORTED
                            ? RecordFallback.of(plan)
                            : null;
            if (fallback == null) {
                throw refused;
            }
            return run(fallback.plan(), queries).map(fallback::complete);
        }
    }

    private static Stream<Tuple> run(PlanNode whole, Queries given) {
        List<String> aggregated = aggregatedIn(whole);
        Queries asked =
                aggregated.isEmpty()
                        ? given
                        : given.onReceipt(receipt -> requireFit(receipt, aggregated));
        PlanNode plan = Pushdown.narrowScans(PlacementCheck.widen(ColumnPruning.of(whole), asked));
        List<Table> tables = scansOf(plan).map(PlanNode.Scan::table).toList();
        Queries queries =
                Relation.narrow(
                        tables.stream().anyMatch(table -> table.source() != null)
                                ? asked.with(
                                        PlanOptions.requiring(
                                                RelationFunctions.HAS_COLUMNS, tables))
                                : asked,
                        plan.all()
                                .map(node ->
                                        node instanceof PlanNode.Scan scan
                                                ? scan.vshards()
                                                : VShardSet.NONE)
                                .reduce(VShardSet.NONE, VShardSet::union));
        if (plan.core() instanceof PlanNode.Scan) {
            return queries.stream(RelationFunctions.SCAN, plan);
        }
        if (plan.all().anyMatch(node -> node.inputs().size() > 1)) {
            return queries.atOneMomentIfPossible()
                    .with(PlanOptions.readingOnly(tablesOf(plan)))
                    .streamJob(
                            "quorate.join " + String.join(", ", tablesOf(plan)),
                            job -> rowsOf(job, plan));
        }
        List<Tuple> gathered = gather(plan, queries);
        return gathered != null
                ? gathered.stream()
                : queries.streamJob(
                        "quorate.relation " + String.join(", ", tablesOf(plan)),
                        job -> rowsOf(job, plan));
    }

    /// Each row follows the scans so far, so a caller that takes only some gets no wrong aggregate.
    private static Stream<Tuple> rowsOf(Job job, PlanNode plan) {
        Stream<Tuple> rows = new JobPlanner(job).run(plan);
        return aggregatedIn(plan).isEmpty() ? rows : rows.peek(_ -> job.reportScans());
    }

    /// The tables of entities below an aggregation, except those that count unfit values as null.
    private static List<String> aggregatedIn(PlanNode plan) {
        return plan.all()
                .filter(PlanNode.Group.class::isInstance)
                .flatMap(RelationRun::scansOf)
                .map(PlanNode.Scan::table)
                .filter(RelationRun::refusesUnfit)
                .map(Table::name)
                .toList();
    }

    private static boolean refusesUnfit(Table table) {
        EntitySource source = table.source();
        return source != null && !source.countsUnfitAsNull();
    }

    /// Rule X8.
    private static void requireFit(Receipt receipt, List<String> tables) {
        for (TableScan scan : receipt.scans()) {
            if (!scan.unfit().isEmpty() && tables.contains(scan.table())) {
                throw new RejectedException(
                        QueryFailure.permanent(
                                        Outcome.Code.REFUSED,
                                        "a stored value does not fit its column, so the aggregate would be wrong: %s. Write or delete that entity, declare a column that fits, or query the table `countingUnfitAsNull()`"
                                                .formatted(scan.unfit()))
                                .outcome());
            }
        }
    }

    private static Stream<PlanNode.Scan> scansOf(PlanNode plan) {
        return plan.all().filter(PlanNode.Scan.class::isInstance).map(PlanNode.Scan.class::cast);
    }

    private static List<String> tablesOf(PlanNode plan) {
        return scansOf(plan).map(scan -> scan.table().name()).distinct().toList();
    }

    /// Gathers the lowest aggregation or limit, and runs the steps above it here; null if that
    /// result may be large.
    private static @Nullable List<Tuple> gather(PlanNode plan, Queries queries) {
        PlanNode lowest = plan.all().filter(RelationRun::isLowest).findFirst().orElseThrow();
        if (lowest instanceof PlanNode.Sort sort && sort.limit() > RowSorter.TOP_MAX) {
            return null;
        }
        PlanNode remote =
                lowest instanceof PlanNode.Group group
                        ? group.as(PlanNode.Phase.PARTIAL, group.input())
                        : lowest;
        RelationFunctions.SmallResult gathered =
                (isPageOfIndex(lowest) ? queries.with(PlanOptions.undivided()) : queries)
                        .gather(RelationFunctions.GATHER, remote);
        if (gathered.isTooLarge()) {
            return null;
        }
        int width = plan.columns().size();
        List<Tuple> rows = new ArrayList<>();
        try {
            new PlanRunner((_, _) -> gathered.rows()::forEach, CallerBudget.INSTANCE)
                    .run(
                            local(plan, new PlanNode.Input(0, remote.columns())),
                            row -> rows.add(Tuple.copyOf(row, width)));
        } catch (QueryFailure failure) {
            throw new RejectedException(failure.outcome());
        }
        return rows;
    }

    /// Each part of a divided query would read a whole page.
    private static boolean isPageOfIndex(PlanNode step) {
        ColumnOrigin first =
                step instanceof PlanNode.Sort sort && !sort.keys().isEmpty()
                        ? ColumnOrigin.of(sort, sort.keys().getFirst().column())
                        : null;
        return first != null && first.source().isIndexed(first.column());
    }

    private static boolean isLowest(PlanNode node) {
        return !node.isRowwise() && node.inputs().getFirst().core() instanceof PlanNode.Scan;
    }

    /// The steps of the caller, on the gathered rows.
    private static PlanNode local(PlanNode node, PlanNode gathered) {
        if (isLowest(node)) {
            return node instanceof PlanNode.Group group
                    ? group.as(PlanNode.Phase.FINAL, gathered)
                    : gathered;
        }
        return node.on(List.of(local(node.inputs().getFirst(), gathered)));
    }
}
