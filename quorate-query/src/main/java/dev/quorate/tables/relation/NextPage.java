package dev.quorate.tables.relation;

import dev.quorate.tables.Column;
import dev.quorate.tables.InvalidInput;
import dev.quorate.tables.Row;
import dev.quorate.tables.Tuple;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/// Keyset pagination: continues a sorted plan after a row, also through projections above the sort.
final class NextPage {
    private NextPage() {}

    static PlanNode of(PlanNode plan, Row last) {
        if (!(plan.core() instanceof PlanNode.Sort) || !last.columns().equals(plan.columns())) {
            throw refused("it must follow orderBy, with a row that has the same columns");
        }
        return after(plan, last.values(), IntStream.range(0, last.columns().size()).toArray());
    }

    /// @param sources for each column of the step, its position in `last`; -1 if it is not there
    private static PlanNode after(PlanNode node, Tuple last, int[] sources) {
        if (node instanceof PlanNode.Sort sort) {
            requireDecided(sort, sources);
            // null sorts last, so the row itself does not follow this position
            return new PlanNode.Sort(
                    sort.input(),
                    sort.keys(),
                    sort.limit(),
                    Tuple.copyOf(
                            i -> sources[i] < 0 ? null : last.get(sources[i]), sources.length));
        }
        PlanNode input = node.inputs().getFirst();
        int[] below = sources;
        if (node instanceof PlanNode.Project project) {
            List<Column> columns = input.columns();
            below = new int[columns.size()];
            Arrays.fill(below, -1);
            for (int i = 0; i < sources.length; i++) {
                int column = Evaluator.of(project.values().get(i), columns).column();
                if (column >= 0 && sources[i] >= 0) {
                    below[column] = sources[i];
                }
            }
        }
        return node.on(List.of(after(input, last, below)));
    }

    /// The row needs every column that the order compares before two rows must differ.
    private static void requireDecided(PlanNode.Sort sort, int[] sources) {
        List<String> undecided =
                new ArrayList<>(
                        RowIdentity.of(sort)
                                .orElseThrow(() ->
                                        refused(
                                                "equal rows would be skipped; keep the _key and any"
                                                    + " _element of each table or the keys of the"
                                                    + " groups, or use distinct or stream")));
        List<Column> columns = sort.columns();
        int[] order = SortKey.positions(sort.keys(), columns);
        for (int i = 0; i < order.length && !undecided.isEmpty(); i++) {
            String name = columns.get(order[i]).name();
            if (sources[order[i]] < 0) {
                throw refused("the order depends on " + name + "; select that column too");
            }
            undecided.remove(name);
        }
    }

    private static InvalidInput refused(String detail) {
        return new InvalidInput(InvalidInput.Problem.UNKNOWN_COLUMN, "after", detail);
    }
}
