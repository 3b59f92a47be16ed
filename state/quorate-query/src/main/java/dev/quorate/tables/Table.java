package dev.quorate.tables;

import dev.quorate.internal.tables.EntitySource;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardId;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The name and the columns of a table, declared in code. The first write stores the declaration,
/// and every use is checked against it. A column may be added, and is null in older rows; a decimal
/// may get a larger scale.
///
/// A row is placed by its key; keys with the same `{tag}` share a vShard.
///
/// @param columns begin with [Column#KEY], except in the tables that a query passes to an engine
/// @param placement the text of its [KeyLayout], such as the column of [#placedBy]; empty for none
/// @param source null unless this is a table of entities, on the node that has declared it. Tables
///   are equal without regard to it
public record Table(
        String name, List<Column> columns, String placement, @Nullable EntitySource source) {
    private static final int NAME_LENGTH_MAX = 100;

    /// The columns of a row are one value in Lucene.
    private static final int DECLARATION_BYTES_MAX = 32_000;

    public Table {
        columns = List.copyOf(columns);
    }

    /// A table that stores its own rows.
    public Table(String name, List<Column> columns, String placement) {
        this(name, columns, placement, /* source= */ null);
    }

    /// Declares a table.
    public static Table of(String name, Column... columns) {
        Table table =
                new Table(
                        name,
                        Stream.concat(Stream.of(Column.string(Column.KEY)), Arrays.stream(columns))
                                .toList(),
                        "");
        table.requireStorable();
        return table;
    }

    /// Checks that rows of this table can be stored.
    public void requireStorable() {
        requireValid();
        for (Column column : columns) {
            if (column.needsEntities()) {
                throw new InvalidInput(
                        InvalidInput.Problem.WRONG_TYPE,
                        column.describe(),
                        "only an EntityTable can have such a column");
            }
        }
    }

    /// The same table, as one of entities.
    public Table from(EntitySource source) {
        return new Table(name, columns, placement, source);
    }

    /// Checks the names and types of the columns.
    public void requireValid() {
        requireName(name);
        InvalidInput.requireRange(
                "bytes of the columns' names",
                writeTo(new BytesWriter()).length(),
                1,
                DECLARATION_BYTES_MAX);
        if (columns.isEmpty() || !columns.getFirst().equals(Column.string(Column.KEY))) {
            throw new InvalidInput(
                    InvalidInput.Problem.UNKNOWN_COLUMN,
                    name,
                    "the first column must be " + Column.KEY);
        }
        Set<String> names = new HashSet<>();
        for (Column column : columns) {
            requireName(column.name());
            if (!names.add(column.name())) {
                throw new InvalidInput(
                        InvalidInput.Problem.INVALID_NAME,
                        column.name(),
                        "table " + name + " has two columns of this name");
            }
            if (column.type() == ValueType.APPROXIMATION) {
                throw new InvalidInput(
                        InvalidInput.Problem.WRONG_TYPE,
                        column.name(),
                        "store the bytes of a sketch instead");
            }
            if (column.type() == ValueType.VECTOR) {
                InvalidInput.requireRange(
                        "dimensions of " + column.name(), column.size(), 1, Column.DIMENSIONS_MAX);
            }
        }
    }

    /// Checks the name of a table or a column.
    public static void requireName(String name) {
        InvalidInput.requireUnicode(name, name);
        if (name.isEmpty()
                || name.length() > NAME_LENGTH_MAX
                || name.chars().anyMatch(one -> one <= ' ')) {
            throw new InvalidInput(
                    InvalidInput.Problem.INVALID_NAME,
                    "\"" + name + "\"",
                    "a name has 1 to " + NAME_LENGTH_MAX + " characters, and no spaces");
        }
    }

    /// The same table, in which each key is the value of a column, or begins with `{value}`. Two
    /// tables are joined on such columns without moving rows. A stored table cannot change it.
    public Table placedBy(String column) {
        ValueType type = column(column).type();
        if (type != ValueType.LONG && type != ValueType.STRING) {
            throw new InvalidInput(
                    InvalidInput.Problem.WRONG_TYPE,
                    column,
                    "rows are placed by integers or strings");
        }
        return new Table(name, columns, column, source);
    }

    /// The same table with a rule for its keys.
    public Table withLayout(KeyLayout layout) {
        return new Table(name, columns, layout.text(), source);
    }

    /// The rule for its keys.
    public KeyLayout layout() {
        return KeyLayout.parse(placement);
    }

    /// The column with a name.
    public Column column(String column) {
        return columns.get(Column.indexOf(columns, column));
    }

    /// The same table with only these columns, in this order.
    public Table only(Collection<String> names) {
        return new Table(name, names.stream().map(this::column).toList(), placement, source);
    }

    /// A row to write.
    ///
    /// @param values one for each declared column, or null
    /// @throws InvalidInput with the column and the key, if a value does not fit
    public Row row(String key, @Nullable Object... values) {
        if (values == null) { // Java passes a single null as the array
            return row(key, new @Nullable Object[1]);
        }
        if (values.length != columns.size() - 1) {
            throw new InvalidInput(
                    InvalidInput.Problem.WRONG_DIMENSION,
                    name,
                    "row \"%s\" has %d values instead of %d"
                            .formatted(key, values.length, columns.size() - 1));
        }
        return row(key, Tuple.of(values), 1);
    }

    /// @param first the first column that `values` has
    Row row(String key, RowValues values, int first) {
        var _ = columns.getFirst().accept(key);
        try {
            Row row =
                    new Row(
                            columns,
                            Tuple.copyOf(
                                    i -> {
                                        Object value = i == 0 ? key : values.get(i - first);
                                        return value == null ? null : columns.get(i).accept(value);
                                    },
                                    columns.size()),
                            this);
            layout().check(name, row);
            return row;
        } catch (InvalidInput invalid) {
            throw invalid.in("row \"" + key + "\" of " + name);
        }
    }

    /// The vShard of a key.
    public static VShardId vshardOf(String key) {
        return KeySlot.vshardOf(key.getBytes(StandardCharsets.UTF_8));
    }

    /// Appends the table.
    public BytesWriter writeTo(BytesWriter out) {
        return Column.write(out.text(name), columns).text(placement);
    }

    /// Reads what [#writeTo] wrote.
    public static Table read(BytesReader in) {
        return new Table(in.text(), Column.read(in), in.text());
    }

    /// The declaration in one line, such as `t(price decimal(2), shop integer) placed by shop`.
    public String describe() {
        return columns.stream()
                        .filter(column -> !column.name().equals(Column.KEY))
                        .map(Column::describe)
                        .collect(Collectors.joining(", ", name + "(", ")"))
                + (placement.isEmpty() ? "" : " placed by " + placement);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Table table
                && name.equals(table.name)
                && columns.equals(table.columns)
                && placement.equals(table.placement);
    }

    @Override
    public int hashCode() {
        return (name.hashCode() * 31 + columns.hashCode()) * 31 + placement.hashCode();
    }
}
