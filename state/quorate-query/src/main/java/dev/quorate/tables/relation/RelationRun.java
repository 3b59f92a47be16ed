package dev.quorate.tables.relation;

import dev.quorate.api.Outcome;
import dev.quorate.internal.node.PlanOptions;
import dev.quorate.internal.tables.EntitySource;
import dev.quorate.internal.tables.relation.RowCondition;
import dev.quorate.node.Job;
import dev.quorate.node.Queries;
import dev.quorate.node.RejectedException;
import dev.quorate.query.Gathered;
import dev.quorate.query.QueryFailure;
import dev.quorate.query.Receipt;
import dev.quorate.query.TableScan;
import dev.quorate.tables.Column;
import dev.quorate.tables.InvalidInput;
import dev.quorate.tables.Row;
import dev.quorate.tables.Table;
import dev.quorate.tables.Tuple;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardSet;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Chooses how a plan runs: like a read if an index bounds it, as one gather if its result is
/// small, as a stream if it only filters and projects, and otherwise as a job.
final class RelationRun {
    private RelationRun() {}

    static Stream<Row> start(PlanNode plan, Queries queries) {
        List<Column> columns = plan.columns();
        List<Row> page =
                plan instanceof PlanNode.Sort sort
                                && sort.limit() <= RowSorter.TOP_MAX
                                && columns.contains(EntitySource.RECORD)
                        ? pageOfRecords(plan, queries)
                        : null;
        if (page != null) {
            return page.stream();
        }
        ColumnOrigin record = ColumnOrigin.of(plan, EntitySource.RECORD.name());
        EntitySource source = record == null ? null : record.source();
        try {
            return runExactly(plan, queries).map(values -> new Row(source, columns, values));
        } catch (RejectedException refused) {
            RecordFallback fallback =
                    refused.outcome().code() == Outcome.Code.UNSUPPORTED
                            ? RecordFallback.of(plan)
                            : null;
            if (fallback == null) {
                throw refused;
            }
            return runExactly(fallback.plan(), queries).map(fallback::complete);
        }
    }

    /// Null if the replicas must derive all columns, since they report the values that do not fit.
    private static @Nullable List<Row> pageOfRecords(PlanNode plan, Queries queries) {
        RecordFallback lean = RecordFallback.of(plan);
        if (lean == null) {
            return null;
        }
        try (Stream<Tuple> rows = runExactly(lean.plan(), queries)) {
            List<Tuple> found = rows.toList();
            try {
                return found.stream().map(lean::complete).toList();
            } catch (InvalidInput _) {
                return null;
            }
        }
    }

    private static Stream<Tuple> runExactly(PlanNode plan, Queries queries) {
        ExactTimes exact = ExactTimes.of(plan);
        return exact == null ? run(plan, queries) : run(exact.plan(), queries).map(exact::complete);
    }

    private static Stream<Tuple> run(PlanNode whole, Queries given) {
        boolean hasGroups = whole.has(PlanNode.Group.class::isInstance);
        List<String> aggregated = hasGroups ? aggregatedIn(whole) : List.of();
        Queries asked =
                aggregated.isEmpty()
                        ? given
                        : given.onReceipt(receipt -> requireFit(receipt, aggregated));
        PlanNode plan = Pushdown.narrowScans(PlacementCheck.widen(ColumnPruning.of(whole), asked));
        if (plan.has(node -> node.inputs().size() > 1)) {
            VShardSet stored =
                    scansOf(plan)
                            .map(PlanNode.Scan::vshards)
                            .reduce(VShardSet.NONE, VShardSet::union);
            return withColumns(Relation.narrow(asked, stored), plan)
                    .atOneMomentIfPossible()
                    .with(PlanOptions.readingOnly(tablesOf(plan)))
                    .streamJob(
                            "quorate.join " + String.join(", ", tablesOf(plan)),
                            job -> rowsOf(job, plan));
        }
        VShardSet stored = scanOf(plan).vshards();
        Queries queries = stored.equals(VShardSet.ALL) ? asked : Relation.narrow(asked, stored);
        return runOnOneTable(plan, aggregatesEntities(plan) ? atOneMoment(queries, plan) : queries);
    }

    private static Stream<Tuple> runOnOneTable(PlanNode plan, Queries queries) {
        if (plan.core() instanceof PlanNode.Scan) {
            RelationFunctions.SmallResult few = readBounded(plan, queries);
            return few == null
                    ? withColumns(queries, plan).stream(RelationFunctions.SCAN, plan)
                    : few.rows().stream();
        }
        List<Tuple> gathered = gather(plan, queries);
        return gathered != null
                ? gathered.stream()
                : withColumns(queries, plan).streamJob(nameOf(plan), job -> rowsOf(job, plan));
    }

    private static String nameOf(PlanNode plan) {
        return "quorate.relation " + String.join(", ", tablesOf(plan));
    }

    /// Rule X14.
    private static Queries withColumns(Queries queries, PlanNode plan) {
        List<Table> tables = scansOf(plan).map(PlanNode.Scan::table).toList();
        return tables.stream().anyMatch(table -> table.source() != null)
                ? queries.with(PlanOptions.requiring(RelationFunctions.HAS_COLUMNS, tables))
                : queries;
    }

    /// For a plan with one scan.
    private static boolean aggregatesEntities(PlanNode plan) {
        return scanOf(plan).table().source() != null && plan.has(PlanNode.Group.class::isInstance);
    }

    private static PlanNode.Scan scanOf(PlanNode plan) {
        return plan instanceof PlanNode.Scan scan ? scan : scanOf(plan.inputs().getFirst());
    }

    /// Rule P7: only writes to the rows that pass the first filters invalidate the views.
    private static Queries atOneMoment(Queries queries, PlanNode plan) {
        Expr filter = Expr.TRUE;
        for (PlanNode step = plan;
                !(step instanceof PlanNode.Scan);
                step = step.inputs().getFirst()) {
            filter = step instanceof PlanNode.Filter own ? filter.and(own.condition()) : Expr.TRUE;
        }
        Table table = scanOf(plan).table();
        return queries.atOneMomentIfPossible()
                .with(
                        PlanOptions.readingOnly(
                                List.of(table.name()),
                                filter.equals(Expr.TRUE)
                                        ? Bytes.EMPTY
                                        : new RowCondition(table.only(filter.columns()), filter)
                                                .encode()));
    }

    /// Null unless the replicas find that an index or keys bound the plan (rule P3).
    private static RelationFunctions.@Nullable SmallResult readBounded(
            PlanNode plan, Queries queries) {
        return scanOf(plan).table().source() != null
                        && queries.gatherPartial(RelationFunctions.BOUNDED, plan)
                                instanceof Gathered.Complete<RelationFunctions.SmallResult> read
                        && !read.value().isTooLarge()
                ? read.value()
                : null;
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
        PlanNode lowest = plan;
        while (!isLowest(lowest)) {
            lowest = lowest.inputs().getFirst();
        }
        if (lowest instanceof PlanNode.Sort sort && sort.limit() > RowSorter.TOP_MAX) {
            return null;
        }
        PlanNode remote =
                lowest instanceof PlanNode.Group group
                        ? group.as(PlanNode.Phase.PARTIAL, group.input())
                        : lowest;
        RelationFunctions.SmallResult bounded = readBounded(remote, queries);
        RelationFunctions.SmallResult gathered =
                bounded != null ? bounded : readViews(remote, queries, aggregatesEntities(plan));
        if (gathered.isTooLarge()) {
            return null;
        }
        if (plan instanceof PlanNode.Sort && isLowest(plan)) {
            return gathered.rows();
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

    private static RelationFunctions.SmallResult readViews(
            PlanNode plan, Queries queries, boolean isOneMoment) {
        Queries own =
                queries.with(
                        isPageOfIndex(plan)
                                ? PlanOptions.undivided()
                                : PlanOptions.dividingViews());
        return isOneMoment
                ? withColumns(own, plan)
                        .job(nameOf(plan), job -> job.gather(RelationFunctions.GATHER, plan))
                : own.gather(RelationFunctions.GATHER, plan);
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
