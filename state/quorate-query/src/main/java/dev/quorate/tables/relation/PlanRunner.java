package dev.quorate.tables.relation;

import dev.quorate.query.Budget;
import dev.quorate.tables.Column;
import dev.quorate.tables.RowValues;
import dev.quorate.tables.Scannable;
import dev.quorate.types.VShardSet;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Runs a plan on one thread.
///
/// @param leaves produces the rows of each [PlanNode.Scan] and [PlanNode.Input]
record PlanRunner(BiFunction<PlanNode, Pushdown, RowProducer> leaves, Budget budget) {
    static Scannable.Cursor open(
            Scannable view, VShardSet mask, PlanNode.Scan scan, Pushdown needed, Budget budget) {
        return view.scan(
                scan.table(),
                mask.intersection(scan.vshards()),
                needed.filterOf(scan),
                needed.ranges(),
                needed.first(),
                budget);
    }

    /// The rows of a scan in one view.
    static RowProducer scan(
            Scannable view, VShardSet mask, PlanNode leaf, Pushdown needed, Budget budget) {
        PlanNode.Scan scan = (PlanNode.Scan) leaf;
        return consumer -> {
            Scannable.Cursor rows = open(view, mask, scan, needed, budget);
            while (rows.next()) {
                consumer.accept(rows);
            }
        };
    }

    void run(PlanNode node, Consumer<RowValues> out) {
        run(node, Pushdown.NONE, out);
    }

    private void run(PlanNode node, Pushdown needed, Consumer<RowValues> out) {
        switch (node) {
            case PlanNode.Scan _, PlanNode.Input _ -> leaves.apply(node, needed).forEach(out);
            case PlanNode.Filter _, PlanNode.Project _ ->
                    run(node.core(), needed.atCore(node), pipe(node, out));
            case PlanNode.Union union -> union.inputs().forEach(side -> run(side, needed, out));
            case PlanNode.Join join ->
                    new HashJoin(join, budget, out)
                            .join(
                                    needed.below(join, 0),
                                    probed -> rows -> run(join.left(), probed, rows),
                                    rows -> run(join.right(), needed.below(join, 1), rows));
            case PlanNode.Sort sort -> {
                RowSorter sorter = new RowSorter(sort, budget);
                sorter.run(
                        rows -> run(sort.input(), Pushdown.NONE.with(sorter.needed()), rows), out);
            }
            case PlanNode.Group group -> {
                switch (group.phase()) {
                    case PARTIAL ->
                            new HashGrouping(group, budget).partial(rowsOf(group.input()), out);
                    case FINAL ->
                            new HashGrouping(group, budget).finish(rowsOf(group.input()), out);
                    case WHOLE ->
                            run(
                                    group.as(
                                            PlanNode.Phase.FINAL,
                                            group.as(PlanNode.Phase.PARTIAL, group.input())),
                                    out);
                }
            }
        }
    }

    private RowProducer rowsOf(PlanNode node) {
        return consumer -> run(node, consumer);
    }

    /// Takes the rows of the node's [PlanNode#core], and passes on the node's own.
    static Consumer<RowValues> pipe(PlanNode node, Consumer<RowValues> out) {
        if (node instanceof PlanNode.Filter(PlanNode input, Expr condition)) {
            Predicate<RowValues> holds = condition.test(input.columns());
            return pipe(
                    input,
                    row -> {
                        if (holds.test(row)) {
                            out.accept(row);
                        }
                    });
        }
        if (node instanceof PlanNode.Project project) {
            List<Column> source = project.input().columns();
            Evaluator[] values =
                    project.values().stream()
                            .map(value -> Evaluator.of(value, source))
                            .toArray(Evaluator[]::new);
            return pipe(project.input(), row -> out.accept(new ProjectedRow(values, row)));
        }
        return out;
    }
}
