package dev.quorate.indexes;

import dev.quorate.api.UnknownCommand;
import dev.quorate.entities.DeclaredTable;
import dev.quorate.entity.Entity;
import dev.quorate.entity.EntityException;
import dev.quorate.entity.Sorted;
import dev.quorate.internal.entities.TableHost;
import dev.quorate.internal.entity.EntityType;
import dev.quorate.internal.indexes.HostedTables;
import dev.quorate.internal.indexes.TableDefinition;
import dev.quorate.internal.tables.EntitySource;
import dev.quorate.tables.Column;
import dev.quorate.tables.InvalidInput;
import dev.quorate.tables.Row;
import dev.quorate.tables.Table;
import dev.quorate.tables.relation.Relation;
import dev.quorate.types.Bytes;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// An entity type, or one of its collections, as a table that queries read. Immutable.
///
/// ```java
/// static final EntityTable<Customer> CUSTOMERS =
///         EntityTable.of(CUSTOMER, Column.string("city"), Column.text("notes"))
///                 .indexed("city", "notes");
///
/// Quorate node = Quorate.start(config, Entities.of(CUSTOMER).with(CUSTOMERS));
/// Relation.of(CUSTOMERS.table()).where(column("city").eq("Oslo")).list(node.queries());
/// ```
///
/// Columns name the components of the stored records, also nested ones as in `address.city`. A
/// value that is no record has the column `value`. Methods throw an [InvalidInput] for a column
/// that names no component, or has another type.
///
/// @param <V> the values of the entities, or of the elements
public final class EntityTable<V> implements DeclaredTable {
    /// The last column of [#tableWithRecords].
    public static final String RECORD = TableDefinition.RECORD;

    private final TableDefinition definition;
    private final boolean countsUnfitAsNull;

    private EntityTable(TableDefinition definition) {
        this(definition, /* countsUnfitAsNull= */ false);
    }

    private EntityTable(TableDefinition definition, boolean countsUnfitAsNull) {
        this.definition = definition;
        this.countsUnfitAsNull = countsUnfitAsNull;
    }

    /// A row for each stored entity, with its key in `_key`. The table has the name of the type.
    public static <S> EntityTable<S> of(Entity<S> type, Column... columns) {
        return new EntityTable<>(TableDefinition.of(type.type(), null, List.of(columns)));
    }

    /// A row for each element of a collection, with its entity's key in `_key`, and its own key in
    /// `_element`. A column such as `_element.day` names a component of that. The table is called
    /// `type.collection`.
    public static <V> EntityTable<V> of(
            Entity<?> type, Sorted<?, V> collection, Column... columns) {
        return new EntityTable<>(TableDefinition.of(type.type(), collection, List.of(columns)));
    }

    /// The same table with a column that a function computes, such as an address in lower case.
    ///
    /// @param column with a name that no component has
    /// @param function must depend only on its argument, and not on a clock or a setting. It
    ///   returns what a component of the column may be, or null. If it throws, the write is
    ///   refused. After a change of the source file that has it, each replica compares the column's
    ///   indexes before they serve again
    public EntityTable<V> computed(
            Column column, ColumnFunction<? super V, ? extends @Nullable Object> function) {
        return computed(column, Object.class, function);
    }

    /// Adds a computed column for a function that returns a time or an enum constant, so that
    /// filters can check their constants against its class.
    @SuppressWarnings("unchecked") // the table has values of V
    public <T> EntityTable<V> computed(
            Column column,
            Class<T> type,
            ColumnFunction<? super V, ? extends @Nullable T> function) {
        return new EntityTable<>(
                definition.computed(column, type, (Function<Object, ?>) function),
                countsUnfitAsNull);
    }

    /// The same table with an index on each of these columns. Filters and orders use it, and text,
    /// HNSW and spatial searches need it. Collections have no indexes.
    public EntityTable<V> indexed(String... columns) {
        TableDefinition more = definition;
        for (String column : columns) {
            more = more.indexed(List.of(column));
        }
        return new EntityTable<>(more, countsUnfitAsNull);
    }

    /// The same table with one index on several columns. It serves equality on the first ones, with
    /// a range or an order on the next: `("tenant", "placed")` gives a tenant's newest rows.
    public EntityTable<V> indexedTogether(String first, String second, String... others) {
        return new EntityTable<>(
                definition.indexed(
                        Stream.concat(Stream.of(first, second), Stream.of(others)).toList()),
                countsUnfitAsNull);
    }

    /// The same table for aggregates that count a stored value as null if it does not fit its
    /// column. Otherwise they fail, because their result would be wrong. Only the caller of a query
    /// needs this declaration.
    public EntityTable<V> countingUnfitAsNull() {
        return new EntityTable<>(definition, /* countsUnfitAsNull= */ true);
    }

    /// The table for queries.
    public Table table() {
        return forQueries(definition.table());
    }

    /// The table with the stored values in the column [#RECORD], for [#recordOf].
    public Table tableWithRecords() {
        return forQueries(definition.tableWithRecords());
    }

    private Table forQueries(Table table) {
        return countsUnfitAsNull ? definition.countingUnfitAsNull(table) : table;
    }

    /// All rows of [#tableWithRecords].
    public Relation records() {
        return Relation.of(tableWithRecords());
    }

    /// The stored value in a row that has the column [#RECORD].
    ///
    /// @throws dev.quorate.entity.EntityException if this program cannot read it
    /// @throws InvalidInput if the row is of another table
    public V recordOf(Row row) {
        String name = definition.declared().name();
        EntitySource other = row.source();
        if (other != null && !other.name().equals(name)) {
            throw new InvalidInput(
                    InvalidInput.Problem.WRONG_TYPE,
                    name,
                    "the row "
                            + row.key()
                            + " is of table "
                            + other.name()
                            + "; use that table to read it");
        }
        try {
            return definition.decode(row.get(RECORD, Bytes.class), other);
        } catch (UnknownCommand unreadable) {
            throw new EntityException(
                    EntityException.Kind.UNSTORABLE,
                    "key " + row.key() + ": " + unreadable.getMessage(),
                    unreadable);
        }
    }

    /// The key and the stored value in a row of [#records], as for `page.map(ORDERS::entryOf)`.
    public Map.Entry<String, V> entryOf(Row row) {
        return Map.entry(row.key(), recordOf(row));
    }

    /// The keys and stored values in rows of [#records], in their order.
    public List<Map.Entry<String, V>> entriesOf(List<Row> rows) {
        return rows.stream().map(this::entryOf).toList();
    }

    @Override
    public TableHost host(List<DeclaredTable> all, Map<String, EntityType> types) {
        return new HostedTables(
                all.stream().map(one -> ((EntityTable<?>) one).definition.in(types)).toList());
    }

    @Override
    public String toString() {
        return table().describe();
    }
}
