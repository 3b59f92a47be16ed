package dev.quorate.tables.relation;

import dev.quorate.internal.tables.EntitySource;
import dev.quorate.tables.Column;
import dev.quorate.tables.Table;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The column of a table of entities that a column of a plan shows unchanged.
record ColumnOrigin(EntitySource source, String column) {
    /// Null if the table is not one of entities.
    static @Nullable ColumnOrigin in(Table table, String name) {
        EntitySource source = table.source();
        return source == null ? null : new ColumnOrigin(source, name);
    }

    /// Null if the plan lacks the column, or has it from elsewhere.
    static @Nullable ColumnOrigin of(PlanNode plan, String name) {
        if (!has(plan.columns(), name)) {
            return null;
        }
        return switch (plan) {
            case PlanNode.Scan scan -> in(scan.table(), name);
            case PlanNode.Project project -> {
                Expr value = project.values().get(project.names().indexOf(name));
                yield value.op == Expr.Op.COLUMN ? of(project.input(), (String) value.value) : null;
            }
            case PlanNode.Group group ->
                    group.keys().contains(name) ? of(group.input(), name) : null;
            case PlanNode.Union union -> {
                ColumnOrigin left = of(union.left(), name);
                yield left != null && left.equals(of(union.right(), name)) ? left : null;
            }
            case PlanNode.Filter _, PlanNode.Sort _, PlanNode.Join _, PlanNode.Input _ ->
                    below(plan, name);
        };
    }

    private static boolean has(List<Column> columns, String name) {
        for (Column column : columns) {
            if (column.name().equals(name)) {
                return true;
            }
        }
        return false;
    }

    /// The origin for a column that a step reads.
    static @Nullable ColumnOrigin below(PlanNode step, String name) {
        for (PlanNode input : step.inputs()) {
            ColumnOrigin origin = of(input, name);
            if (origin != null) {
                return origin;
            }
        }
        return null;
    }

    Set<Class<?>> classes() {
        return source.classesOf(column);
    }
}
