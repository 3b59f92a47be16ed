package dev.quorate.indexes.replica;

import dev.quorate.api.UnknownCommand;
import dev.quorate.entity.EntityException;
import dev.quorate.entity.EntityType;
import dev.quorate.entity.Sorted;
import dev.quorate.entity.StoredType;
import dev.quorate.tables.Column;
import dev.quorate.tables.InvalidInput;
import dev.quorate.tables.LuceneFields;
import dev.quorate.tables.Table;
import dev.quorate.tables.ValueType;
import dev.quorate.types.Bytes;
import dev.quorate.types.Hash64;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A table of entities: its columns, and where their values come from. Immutable.
///
/// @param collection null for the values of the entities
/// @param paths by the names of the declared columns
/// @param indexed the columns that have an index
/// @param initialHash of the type's initial value, which entities without a stored value show
/// @param classesHash see [CodeIdentity#ofClasses]
public record TableDefinition(
        EntityType type,
        EntityType.@Nullable Elements collection,
        Table table,
        Map<String, ComponentPath> paths,
        List<Column> indexed,
        long initialHash,
        long classesHash) {
    /// The column with the stored values.
    public static final String RECORD = "_record";

    private static final String OF_ELEMENT = Column.ELEMENT + ".";

    /// Checks the columns against the classes of a type.
    public static TableDefinition of(
            EntityType type, @Nullable Sorted<?, ?> sorted, List<Column> declared) {
        EntityType.Elements collection =
                sorted == null ? null : type.collections().get(sorted.name());
        if (sorted != null && (collection == null || !collection.declared().equals(sorted))) {
            throw new InvalidInput(
                    InvalidInput.Problem.INVALID_NAME,
                    sorted.name(),
                    type + " has no such collection: declare it with Entity.with");
        }
        String name = (type.name() + (sorted == null ? "" : "." + sorted.name())).replace(' ', '_');
        List<Column> columns = new ArrayList<>();
        Map<String, ComponentPath> paths = new HashMap<>();
        if (sorted != null) {
            columns.add(ColumnValues.elementOf(sorted.keyType()));
        }
        for (Column column : declared) {
            String subject = name + "." + column.name();
            ComponentPath path =
                    sorted == null
                            ? ComponentPath.of(type.valueClass(), column.name(), subject)
                            : column.name().startsWith(OF_ELEMENT)
                                    ? ComponentPath.of(
                                            sorted.keyType(),
                                            column.name().substring(OF_ELEMENT.length()),
                                            subject)
                                    : ComponentPath.of(sorted.valueType(), column.name(), subject);
            if (!path.types().stream().allMatch(one -> ColumnValues.fits(column.type(), one))) {
                throw new InvalidInput(
                        InvalidInput.Problem.WRONG_TYPE,
                        subject,
                        "the component is a %s, and the column %s needs %s"
                                .formatted(
                                        ComponentPath.namesOf(path.types()),
                                        column.describe(),
                                        ColumnValues.fitting(column.type())));
            }
            paths.put(column.name(), path);
            columns.add(column);
        }
        TableDefinition definition =
                new TableDefinition(
                        type,
                        collection,
                        Table.of(name, columns.toArray(Column[]::new)),
                        Map.copyOf(paths),
                        List.of(),
                        Hash64.of(type.value().encode(type.initial().get())),
                        CodeIdentity.ofClasses(type.valueClass()));
        definition.tableWithRecords().requireStorable();
        return definition;
    }

    /// The same with further indexes.
    public TableDefinition indexed(List<String> names) {
        for (String name : names) {
            if (collection != null || table.column(name).name().equals(Column.KEY)) {
                throw new InvalidInput(
                        InvalidInput.Problem.WRONG_TYPE,
                        table.name() + "." + name,
                        collection == null
                                ? "keys are found without an index"
                                : "collections have no indexes: make each element an entity, or"
                                        + " filter by _key");
            }
        }
        return new TableDefinition(
                type,
                collection,
                table,
                paths,
                Stream.concat(indexed.stream(), names.stream().map(table::column))
                        .distinct()
                        .toList(),
                initialHash,
                classesHash);
    }

    /// The same for the type that a node hosts, which may have further handlers.
    ///
    /// @throws IllegalArgumentException if it hosts none, or one with other classes
    public TableDefinition in(Map<String, EntityType> hosted) {
        EntityType own = hosted.get(type.name());
        if (own == null || own.valueClass() != type.valueClass()) {
            throw new IllegalArgumentException(
                    "table %s needs %s with values of %s: pass it to Entities.of"
                            .formatted(table.name(), type, type.valueClass().getSimpleName()));
        }
        return of(
                        own,
                        collection == null ? null : collection.declared(),
                        table.columns().stream()
                                .filter(one -> paths.containsKey(one.name()))
                                .toList())
                .indexed(indexed.stream().map(Column::name).toList());
    }

    public Table tableWithRecords() {
        return new Table(
                table.name(),
                Stream.concat(
                                table.columns().stream(),
                                Stream.of(Column.of(RECORD, ValueType.BYTES)))
                        .toList(),
                "");
    }

    /// The format of the stored values.
    public StoredType values() {
        return collection == null ? type.value() : collection.values();
    }

    /// Empty for the values of the entities.
    String collectionName() {
        return collection == null ? "" : collection.declared().name();
    }

    /// Names the index of a column in Lucene.
    String fieldOf(Column column) {
        return LuceneFields.name(table, column);
    }

    /// Names it for people.
    String nameOf(Column column) {
        return table.name() + "." + column.name();
    }

    /// The component that a declared column shows.
    @Nullable Object component(Column column, Supplier<Object> elementKey, Supplier<Object> value) {
        return Objects.requireNonNull(paths.get(column.name()))
                .in(
                        (collection != null && column.name().startsWith(OF_ELEMENT)
                                        ? elementKey
                                        : value)
                                .get());
    }

    /// Refuses a value that does not fit a column (rule X8). A component that did not fit before
    /// may stay, or a new column would stop all writes to its entity.
    void requireFit(@Nullable Object key, Object next, Supplier<@Nullable Bytes> stored) {
        Supplier<Object> elementKey = () -> Objects.requireNonNull(key);
        for (Column column : table.columns()) {
            Object component =
                    paths.containsKey(column.name())
                            ? component(column, elementKey, () -> next)
                            : null;
            try {
                if (component != null) {
                    var _ = ColumnValues.of(column, component);
                }
            } catch (InvalidInput unfit) {
                if (!wasStored(component, column, elementKey, stored.get())) {
                    throw new EntityException(
                            EntityException.Kind.UNSTORABLE,
                            values().what()
                                    + " does not fit table "
                                    + table.name()
                                    + ": "
                                    + unfit.getMessage());
                }
            }
        }
    }

    private boolean wasStored(
            @Nullable Object component,
            Column column,
            Supplier<Object> elementKey,
            @Nullable Bytes old) {
        try {
            return (old != null || collection == null)
                    && Objects.deepEquals(
                            component,
                            component(
                                    column,
                                    elementKey,
                                    () ->
                                            old == null
                                                    ? type.initial().get()
                                                    : values().<Object>decode(old)));
        } catch (UnknownCommand _) {
            return false;
        }
    }
}
