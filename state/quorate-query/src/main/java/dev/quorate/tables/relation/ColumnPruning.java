package dev.quorate.tables.relation;

import dev.quorate.tables.Column;
import dev.quorate.tables.Table;
import dev.quorate.types.VShardSet;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/// Removes the columns that a plan neither reads nor returns, so that they are not scanned or sent.
final class ColumnPruning {
    private ColumnPruning() {}

    static PlanNode of(PlanNode plan) {
        return plan.has(step ->
                step instanceof PlanNode.Project
                        || step instanceof PlanNode.Group
                        || step instanceof PlanNode.Join)
                ? prune(plan, namesOf(plan.columns()))
                : plan;
    }

    private static List<String> namesOf(List<Column> columns) {
        return columns.stream().map(Column::name).toList();
    }

    /// The result has the needed columns that the node has, and perhaps others.
    private static PlanNode prune(PlanNode node, Collection<String> needed) {
        Set<String> below = new HashSet<>(needed);
        switch (node) {
            case PlanNode.Scan(Table table, VShardSet vshards, boolean reliesOnPlacement) -> {
                return new PlanNode.Scan(
                        table.only(
                                namesOf(table.columns()).stream()
                                        .filter(needed::contains)
                                        .toList()),
                        vshards,
                        reliesOnPlacement);
            }
            case PlanNode.Project(PlanNode input, List<String> names, List<Expr> values) -> {
                List<Integer> kept =
                        IntStream.range(0, names.size())
                                .boxed()
                                .filter(i -> needed.contains(names.get(i)))
                                .toList();
                below.clear();
                kept.forEach(i -> below.addAll(values.get(i).columns()));
                return new PlanNode.Project(
                        prune(input, below),
                        kept.stream().map(names::get).toList(),
                        kept.stream().map(values::get).toList());
            }
            case PlanNode.Group group -> {
                below.clear();
                below.addAll(group.keys());
                for (Aggregate aggregate : group.aggregates()) {
                    below.addAll(aggregate.input.columns());
                    below.addAll(aggregate.by.columns());
                }
                PlanNode input = prune(group.input(), below);
                return new PlanNode.Group(
                        input, group.keys(), group.aggregates(), input.columns(), group.phase());
            }
            case PlanNode.Input _ -> {}
            // both sides must keep the same columns
            case PlanNode.Union union -> below.addAll(namesOf(union.columns()));
            case PlanNode.Filter filter -> below.addAll(filter.condition().columns());
            case PlanNode.Join join -> {
                below.addAll(PlanNode.concat(join.leftKeys(), join.rightKeys()));
                below.addAll(join.condition().columns());
            }
            case PlanNode.Sort sort -> {
                below.addAll(sort.keys().stream().map(SortKey::column).toList());
                // the rows within a limit must not depend on the columns that are read later
                List<Column> keys = sort.columns().stream().filter(SortKey::isKey).toList();
                boolean keyDecides =
                        sort.input().core() instanceof PlanNode.Scan
                                && !keys.isEmpty()
                                && RowIdentity.of(sort)
                                        .filter(namesOf(keys)::containsAll)
                                        .isPresent();
                below.addAll(namesOf(keyDecides ? keys : sort.columns()));
                if (keyDecides) {
                    return sort.over(prune(sort.input(), below));
                }
            }
        }
        return node.on(node.inputs().stream().map(input -> prune(input, below)).toList());
    }
}
