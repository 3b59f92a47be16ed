package dev.quorate.internal.indexes;

import dev.quorate.api.UnknownCommand;
import dev.quorate.internal.tables.EntitySource;
import dev.quorate.tables.Column;
import dev.quorate.tables.InvalidInput;
import dev.quorate.types.Bytes;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A definition as the caller of a query sees it.
record DefinitionSource(TableDefinition table, boolean countsUnfitAsNull) implements EntitySource {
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
        return table.indexed().stream()
                .flatMap(List::stream)
                .anyMatch(one -> one.name().equals(column));
    }

    @Override
    public boolean isInRecord(String column) {
        return table.contents().containsKey(column)
                && !column.startsWith(TableDefinition.OF_ELEMENT);
    }

    @Override
    public @Nullable Object derive(Column column, Bytes record) {
        try {
            Object component =
                    table.component(column, () -> Bytes.EMPTY, () -> table.<Object>decode(record));
            return component == null ? null : ColumnValues.of(column, component);
        } catch (UnknownCommand unreadable) {
            throw new InvalidInput(
                    InvalidInput.Problem.WRONG_TYPE,
                    table.nameOf(column),
                    String.valueOf(unreadable.getMessage()));
        }
    }
}
