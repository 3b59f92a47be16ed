package dev.quorate.internal.indexes;

import dev.quorate.api.UnknownCommand;
import dev.quorate.internal.tables.EntitySource;
import dev.quorate.tables.Column;
import dev.quorate.tables.InvalidInput;
import dev.quorate.types.Bytes;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// A definition as the caller of a query sees it.
record DefinitionSource(TableDefinition table, boolean countsUnfitAsNull, @Nullable Decoded row)
        implements EntitySource {
    DefinitionSource(TableDefinition table, boolean countsUnfitAsNull) {
        this(table, countsUnfitAsNull, /* row= */ null);
    }

    /// The record of one row, and its value until the application takes that.
    record Decoded(Bytes record, AtomicReference<@Nullable Object> value) {}

    @Override
    public EntitySource ofRow(Bytes record) {
        return new DefinitionSource(
                table, countsUnfitAsNull, new Decoded(record, new AtomicReference<>()));
    }

    @Override
    public String name() {
        return table.declared().name();
    }

    @Override
    public Set<Class<?>> classesOf(String column) {
        ColumnContent content = table.contents().get(column);
        var collection = table.collection();
        if (collection != null && column.equals(Column.ELEMENT)) {
            return Set.of(collection.declared().keyType());
        }
        return content == null ? Set.of() : content.shown();
    }

    @Override
    public boolean isIndexed(String column) {
        for (List<Column> columns : table.indexed()) {
            for (Column one : columns) {
                if (one.name().equals(column)) {
                    return true;
                }
            }
        }
        return false;
    }

    @Override
    public boolean isInRecord(String column) {
        return table.contents().containsKey(column)
                && !column.startsWith(TableDefinition.OF_ELEMENT);
    }

    @Override
    public @Nullable Object derive(Column column) {
        Decoded own = Objects.requireNonNull(row);
        try {
            Object value =
                    own.value()
                            .updateAndGet(known ->
                                    known == null ? table.<Object>decode(own.record()) : known);
            Object component =
                    table.component(column, () -> Bytes.EMPTY, () -> Objects.requireNonNull(value));
            return component == null ? null : ColumnValues.of(column, component);
        } catch (UnknownCommand unreadable) {
            throw new InvalidInput(
                    InvalidInput.Problem.WRONG_TYPE,
                    table.nameOf(column),
                    String.valueOf(unreadable.getMessage()));
        }
    }
}
