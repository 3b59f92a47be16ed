package dev.quorate.tables;

import dev.quorate.internal.tables.EntitySource;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The values of a row, by the names of their columns. Immutable.
public final class Row {
    private final List<Column> columns;
    private final Tuple values;
    private final @Nullable Table checkedFor;
    private final @Nullable EntitySource source;

    Row(List<Column> columns, Tuple values, @Nullable Table checkedFor) {
        this.columns = columns;
        this.values = values;
        this.checkedFor = checkedFor;
        source = null;
    }

    /// A row of a result.
    ///
    /// @param source of its column [EntitySource#RECORD]; null if that is not known
    public Row(@Nullable EntitySource source, List<Column> columns, Tuple values) {
        this.columns = columns;
        this.values = values;
        this.source = source;
        checkedFor = null;
    }

    /// The table whose stored value it has; null if that is not known.
    public @Nullable EntitySource source() {
        return source;
    }

    /// A row of a result; `Table.row` creates one to write.
    public Row(List<Column> columns, Tuple values) {
        this(columns, values, null);
    }

    /// Its columns.
    public List<Column> columns() {
        return columns;
    }

    /// Its values, in the order of the columns.
    public Tuple values() {
        return values;
    }

    /// This row with the columns of a table.
    ///
    /// @throws InvalidInput if it lacks one, or a value does not fit
    public Row as(Table table) {
        return table.equals(checkedFor)
                ? this
                : table.row(key(), i -> get(table.columns().get(i).name()), 0);
    }

    /// The key.
    public String key() {
        return getString(Column.KEY);
    }

    /// A value, of the class of its [ValueType].
    public @Nullable Object get(String column) {
        return values.get(Column.indexOf(columns, column));
    }

    /// A value that is not null.
    ///
    /// @throws InvalidInput if it is null or of another class
    public <T> T get(String column, Class<T> type) {
        Object value = get(column);
        if (value == null || !type.isInstance(value)) {
            throw new InvalidInput(
                    InvalidInput.Problem.WRONG_TYPE,
                    column,
                    "the value is "
                            + (value == null ? "null" : "of type " + ValueType.of(value))
                            + ", not a "
                            + type.getSimpleName());
        }
        return type.cast(value);
    }

    /// An integer that is not null.
    public long getLong(String column) {
        return get(column, Long.class);
    }

    /// Any number that is not null.
    public double getDouble(String column) {
        return get(column, Number.class).doubleValue();
    }

    /// A string that is not null.
    public String getString(String column) {
        return get(column, String.class);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Row that
                && columns.equals(that.columns)
                && values.equals(that.values);
    }

    @Override
    public int hashCode() {
        return values.hashCode();
    }

    @Override
    public String toString() {
        return IntStream.range(0, columns.size())
                .mapToObj(i ->
                        columns.get(i).name()
                                + "="
                                + (values.get(i) instanceof float[] vector
                                        ? Arrays.toString(vector)
                                        : values.get(i)))
                .collect(Collectors.joining(", ", "{", "}"));
    }
}
