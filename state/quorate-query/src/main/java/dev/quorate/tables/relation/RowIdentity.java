package dev.quorate.tables.relation;

import dev.quorate.tables.Column;
import dev.quorate.tables.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Finds columns in which all rows of a plan differ.
final class RowIdentity {
    private RowIdentity() {}

    /// The names of such columns; nothing if two rows may be equal.
    static Optional<List<String>> of(PlanNode plan) {
        return switch (plan) {
            case PlanNode.Scan scan ->
                    Optional.of(
                            hasElements(scan.table())
                                    ? List.of(Column.KEY, Column.ELEMENT)
                                    : List.of(Column.KEY));
            case PlanNode.Filter filter -> of(filter.input());
            case PlanNode.Sort sort -> of(sort.input());
            case PlanNode.Group group -> Optional.of(group.keys());
            case PlanNode.Project project ->
                    of(project.input()).flatMap(names -> kept(project, names));
            case PlanNode.Join join when !join.kind().returnsPairs() -> of(join.left());
            case PlanNode.Join join ->
                    of(join.left())
                            .flatMap(left ->
                                    of(join.right())
                                            .map(right ->
                                                    Stream.concat(left.stream(), right.stream())
                                                            .toList()));
            case PlanNode.Union _, PlanNode.Input _ -> Optional.empty();
        };
    }

    private static boolean hasElements(Table table) {
        return table.columns().size() > 1 && table.columns().get(1).name().equals(Column.ELEMENT);
    }

    /// The new names of columns; nothing if one of them is dropped or changed.
    private static Optional<List<String>> kept(PlanNode.Project project, List<String> names) {
        List<String> renamed = new ArrayList<>();
        for (String name : names) {
            IntStream.range(0, project.names().size())
                    .filter(i ->
                            project.values().get(i).op == Expr.Op.COLUMN
                                    && name.equals(project.values().get(i).value))
                    .findFirst()
                    .ifPresent(i -> renamed.add(project.names().get(i)));
        }
        return renamed.size() == names.size() ? Optional.of(renamed) : Optional.empty();
    }
}
