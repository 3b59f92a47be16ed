package dev.quorate.tables.relation;

import dev.quorate.tables.RowValues;
import org.jspecify.annotations.Nullable;

/// A row of a [PlanNode.Project]. A value is computed only when it is read, and only once:
/// otherwise a chain of steps that each read a column twice would take exponential time.
final class ProjectedRow implements RowValues {
    private static final Object NULL = new Object();

    private final Evaluator[] values;
    private final RowValues source;
    private @Nullable Object @Nullable [] computed;

    ProjectedRow(Evaluator[] values, RowValues source) {
        this.values = values;
        this.source = source;
    }

    @Override
    public @Nullable Object get(int column) {
        if (values[column].column() >= 0) {
            return source.get(values[column].column());
        }
        if (computed == null) {
            computed = new @Nullable Object[values.length];
        }
        if (computed[column] == null) {
            Object value = values[column].valueOf(source);
            computed[column] = value == null ? NULL : value;
        }
        return NULL.equals(computed[column]) ? null : computed[column];
    }

    @Override
    public int nanosOf(int column) {
        return values[column].column() < 0 ? 0 : source.nanosOf(values[column].column());
    }
}
