package dev.quorate.internal.indexes;

import dev.quorate.api.UnknownCommand;
import dev.quorate.entity.EntityException;
import dev.quorate.entity.Sorted;
import dev.quorate.internal.entity.EntityType;
import dev.quorate.internal.entity.StoredType;
import dev.quorate.internal.json.ReadBack;
import dev.quorate.internal.tables.ComponentValues;
import dev.quorate.internal.tables.EntitySource;
import dev.quorate.internal.types.Hash64;
import dev.quorate.tables.Column;
import dev.quorate.tables.InvalidInput;
import dev.quorate.tables.Table;
import dev.quorate.tables.ValueType;
import dev.quorate.types.Bytes;
import java.lang.invoke.MethodType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A table of entities: its columns, and where their values come from. Immutable.
///
/// @param collection null for the values of the entities
/// @param declared its name and columns
/// @param contents by the names of the declared columns
/// @param indexed the columns of each index, as they were declared
/// @param initialHash of the type's initial value, which entities without a stored value show
/// @param classesHash see [CodeIdentity#ofClasses]
public record TableDefinition(
        EntityType type,
        EntityType.@Nullable Elements collection,
        Table declared,
        Map<String, ColumnContent> contents,
        List<List<Column>> indexed,
        long initialHash,
        long classesHash) {
    /// The column with the stored values.
    public static final String RECORD = "_record";

    static final String OF_ELEMENT = Column.ELEMENT + ".";

    private static final int INDEX_COLUMNS_MAX = 8;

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
        TableDefinition definition =
                new TableDefinition(
                        type,
                        collection,
                        sorted == null
                                ? Table.of(name)
                                : Table.of(name, ColumnValues.elementOf(sorted.keyType())),
                        Map.of(),
                        List.of(),
                        Hash64.of(type.value().encode(type.initial().get())),
                        CodeIdentity.ofClasses(type.valueClass()));
        for (Column column : declared) {
            definition = definition.with(column, definition.pathOf(column));
        }
        return definition;
    }

    /// Decodes a stored value or element (rules X7 and V2).
    @SuppressWarnings(
            "TypeParameterUnusedInFormals") // the signatures of EntityTable ensure the types
    public <T> T decode(Bytes stored) {
        return read(stored).value();
    }

    ReadBack.Result read(Bytes stored) {
        return type.read(collectionName(), stored);
    }

    /// Like [#decode], but it takes the value that the source of a row has decoded already.
    @SuppressWarnings({
        "unchecked",
        "TypeParameterUnusedInFormals",
        "ReferenceEquality"
    }) // as above
    public <T> T decode(Bytes stored, @Nullable EntitySource ofRow) {
        Object known =
                ofRow
                                        instanceof
                                        DefinitionSource(
                                                TableDefinition table,
                                                _,
                                                DefinitionSource.Decoded row)
                                && row != null
                                && table.type == type
                                && row.record().equals(stored)
                        ? row.value().getAndSet(null)
                        : null;
        return known == null ? decode(stored) : (T) known;
    }

    boolean hasFunctions() {
        return contents.values().stream().anyMatch(Computation.class::isInstance);
    }

    private Class<?> valueClass() {
        return collection == null ? type.valueClass() : collection.declared().valueType();
    }

    private ComponentPath pathOf(Column column) {
        String subject = nameOf(column);
        ComponentPath path =
                collection != null && column.name().startsWith(OF_ELEMENT)
                        ? ComponentPath.of(
                                collection.declared().keyType(),
                                column.name().substring(OF_ELEMENT.length()),
                                subject)
                        : ComponentPath.of(valueClass(), column.name(), subject);
        if (!ColumnValues.fits(column, path)) {
            throw new InvalidInput(
                    InvalidInput.Problem.WRONG_TYPE,
                    subject,
                    "the component is a %s%s, and the column %s needs %s"
                            .formatted(
                                    ComponentPath.namesOf(path.types()),
                                    path.types().equals(path.shown())
                                            ? ""
                                            : " of " + ComponentPath.namesOf(path.shown()),
                                    column.describe(),
                                    ColumnValues.fitting(column)));
        }
        return path;
    }

    private TableDefinition with(Column column, ColumnContent content) {
        Map<String, ColumnContent> more = new HashMap<>(contents);
        more.put(column.name(), content);
        TableDefinition next =
                new TableDefinition(
                        type,
                        collection,
                        withColumn(column),
                        Map.copyOf(more),
                        indexed,
                        initialHash,
                        classesHash);
        next.withColumn(EntitySource.RECORD).requireValid();
        return next;
    }

    private Table withColumn(Column column) {
        List<Column> columns = new ArrayList<>(declared.columns());
        columns.add(column);
        return new Table(declared.name(), columns, "");
    }

    /// This definition with a column that a function computes from the stored value.
    public TableDefinition computed(Column column, Class<?> result, Function<Object, ?> function) {
        Class<?> type = MethodType.methodType(result).wrap().returnType();
        if (type != Object.class && !ColumnValues.fits(column.type(), type)) {
            throw new InvalidInput(
                    InvalidInput.Problem.WRONG_TYPE,
                    nameOf(column),
                    "the column %s needs %s"
                            .formatted(column.describe(), ColumnValues.fitting(column)));
        }
        // during a rollout, replicas would give two different values under one name
        if (column.name().startsWith("_") || ComponentPath.exists(valueClass(), column.name())) {
            throw new InvalidInput(
                    InvalidInput.Problem.INVALID_NAME,
                    nameOf(column),
                    "a computed column needs a name that no component has, and that does not begin"
                            + " with _");
        }
        return with(
                column,
                new Computation(column.name(), type, function, CodeIdentity.ofFunction(function)));
    }

    /// This definition with a further index.
    public TableDefinition indexed(List<String> names) {
        List<Column> columns = names.stream().map(declared::column).toList();
        String fault = faultOfIndex(columns);
        if (!fault.isEmpty()) {
            throw new InvalidInput(
                    InvalidInput.Problem.WRONG_TYPE,
                    declared.name() + "." + String.join(",", names),
                    fault);
        }
        return new TableDefinition(
                type,
                collection,
                declared,
                contents,
                Stream.concat(indexed.stream(), Stream.of(columns)).distinct().toList(),
                initialHash,
                classesHash);
    }

    /// Empty if there is none.
    private String faultOfIndex(List<Column> columns) {
        if (collection != null) {
            return "collections have no indexes: make each element an entity, or filter by _key";
        }
        if (columns.stream().anyMatch(one -> one.name().equals(Column.KEY))) {
            return "keys are found without an index, and each index ends with the key";
        }
        if (columns.size() == 1) {
            return "";
        }
        if (columns.size() > INDEX_COLUMNS_MAX || Set.copyOf(columns).size() < columns.size()) {
            return "an index has at most " + INDEX_COLUMNS_MAX + " columns, each once";
        }
        if (!columns.stream().allMatch(ColumnIndex::hasTerms)) {
            return "texts, vectors and shapes have indexes of their own, which searches combine"
                    + " with the others: use indexed()";
        }
        return columns.stream().filter(one -> one.type() == ValueType.LIST).count() > 1
                ? "an index has at most one list"
                : "";
    }

    /// This definition for the type that a node hosts, which may have further handlers.
    ///
    /// @throws IllegalArgumentException if it hosts none, or one with other classes
    public TableDefinition in(Map<String, EntityType> hosted) {
        EntityType own = hosted.get(type.name());
        if (own == null || own.valueClass() != type.valueClass()) {
            throw new IllegalArgumentException(
                    "table %s needs %s with values of %s: pass it to Entities.of"
                            .formatted(declared.name(), type, type.valueClass().getSimpleName()));
        }
        TableDefinition bare =
                of(own, collection == null ? null : collection.declared(), List.of());
        return new TableDefinition(
                own,
                bare.collection,
                declared,
                contents,
                indexed,
                bare.initialHash,
                bare.classesHash);
    }

    /// The table for queries.
    public Table table() {
        return declared.from(new DefinitionSource(this, /* countsUnfitAsNull= */ false));
    }

    /// The table with the stored values.
    public Table tableWithRecords() {
        return withColumn(EntitySource.RECORD)
                .from(new DefinitionSource(this, /* countsUnfitAsNull= */ false));
    }

    /// One of these tables, for aggregates that count values that do not fit as null.
    public Table countingUnfitAsNull(Table own) {
        return own.from(new DefinitionSource(this, /* countsUnfitAsNull= */ true));
    }

    /// The format of the stored values.
    public StoredType values() {
        return collection == null ? type.value() : collection.values();
    }

    /// Empty for the values of the entities.
    String collectionName() {
        return collection == null ? "" : collection.declared().name();
    }

    /// Whether a column shows times, of which it drops the nanoseconds.
    boolean hasNanos(Column column) {
        ColumnContent content = contents.get(column.name());
        return content != null && ComponentValues.dropsNanos(column, content.shown());
    }

    /// Whether a column shows a component of records, and not the result of a getter or a function.
    boolean isStored(Column column) {
        return contents.get(column.name()) instanceof ComponentPath path && path.isInRecords();
    }

    /// Names a column for people.
    String nameOf(Column column) {
        return declared.name() + "." + column.name();
    }

    /// The component that a declared column shows.
    @Nullable Object component(Column column, Supplier<Object> elementKey, Supplier<Object> value) {
        return Objects.requireNonNull(contents.get(column.name()))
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
        for (Column column : declared.columns()) {
            Object component = null;
            try {
                component =
                        contents.containsKey(column.name())
                                ? component(column, elementKey, () -> next)
                                : null;
                if (component != null) {
                    var _ = ColumnValues.of(column, component);
                }
            } catch (InvalidInput unfit) {
                if (!wasStored(component, column, elementKey, stored.get())) {
                    throw new EntityException(
                            EntityException.Kind.UNSTORABLE,
                            values().what()
                                    + " does not fit table "
                                    + declared.name()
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
            return (old != null || (collection == null && component != null))
                    && Objects.deepEquals(
                            component,
                            component(
                                    column,
                                    elementKey,
                                    () ->
                                            old == null
                                                    ? type.initial().get()
                                                    : this.<Object>decode(old)))
                    && component != null;
        } catch (InvalidInput _) {
            return component == null; // its code has thrown before, too
        } catch (UnknownCommand _) {
            return false;
        }
    }
}
