package dev.quorate.internal.indexes;

import dev.quorate.api.UnknownCommand;
import dev.quorate.internal.json.ReadBack;
import dev.quorate.internal.rows.keyspace.EntityHead;
import dev.quorate.internal.tables.ComponentValues;
import dev.quorate.tables.Column;
import dev.quorate.tables.InvalidInput;
import dev.quorate.tables.ValueType;
import dev.quorate.types.Bytes;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// One entity or element, whose columns are decoded when they are read. Not thread-safe.
final class StoredRow implements TableRow {
    /// Receives the values that are read as null (rule X8).
    interface Unfit {
        /// One value.
        ///
        /// @param column empty if no column can be read
        void found(StoredRow row, String column, String cause);
    }

    final TableDefinition table;
    final String key;
    private final EntityHead head;
    private final @Nullable Bytes elementKey;
    private final @Nullable Bytes encoded;
    private @Nullable Object value;
    private boolean isExact;

    /// Why the value cannot be decoded; null if that has not failed.
    private @Nullable String unreadable;

    /// The value of an entity.
    StoredRow(TableDefinition table, String key, EntityHead head) {
        this(table, key, head, null, head.value());
    }

    StoredRow(
            TableDefinition table,
            String key,
            EntityHead head,
            @Nullable Bytes elementKey,
            @Nullable Bytes encoded) {
        this.table = table;
        this.key = key;
        this.head = head;
        this.elementKey = elementKey;
        this.encoded = encoded;
    }

    EntityHead head() {
        return head;
    }

    /// See [ReadBack.Result#isExact]; false until a column is read.
    boolean isExact() {
        return isExact;
    }

    int bytes() {
        return key.length() + (encoded == null ? 0 : encoded.length());
    }

    @Override
    public @Nullable Object get(Column column, Unfit unfit) {
        try {
            return switch (column.name()) {
                case Column.KEY -> key;
                case TableDefinition.RECORD ->
                        encoded == null ? table.values().encode(decoded()) : encoded;
                case Column.ELEMENT ->
                        column.type() == ValueType.BYTES
                                ? elementKey
                                : ColumnValues.of(column, decodedKey());
                default -> {
                    Object component = table.component(column, this::decodedKey, this::decoded);
                    yield component == null ? null : ColumnValues.of(column, component);
                }
            };
        } catch (InvalidInput invalid) {
            unfit.found(this, column.name(), String.valueOf(invalid.getMessage()));
        } catch (UnknownCommand | StackOverflowError failure) {
            unreadable = String.valueOf(failure.getMessage());
            unfit.found(this, "", unreadable);
        }
        return null;
    }

    /// Whether a declared column certainly has the same value in another row.
    boolean hasSame(Column column, StoredRow other) {
        try {
            return Objects.deepEquals(
                    table.component(column, this::decodedKey, this::decoded),
                    table.component(column, other::decodedKey, other::decoded));
        } catch (InvalidInput | UnknownCommand | StackOverflowError _) {
            return false; // reading the column reports it
        }
    }

    private Object decodedKey() {
        return Objects.requireNonNull(table.collection())
                .keys()
                .decode(Objects.requireNonNull(elementKey));
    }

    /// The codec adds what raw JSON lacks: the initial value, and newer fields (rule X7).
    private Object decoded() {
        if (unreadable != null) {
            throw new UnknownCommand(unreadable);
        }
        if (value == null) {
            if (head.version() > table.type().version()) {
                throw new UnknownCommand(
                        "it needs version " + head.version() + " of " + table.type());
            }
            ReadBack.Result read = encoded == null ? null : table.read(encoded);
            value = read == null ? table.type().initial().get() : read.<Object>value();
            isExact = read != null && read.isExact();
        }
        return value;
    }

    @Override
    public int nanosOf(Column column) {
        return table.contents().containsKey(column.name())
                ? ComponentValues.droppedNanos(
                                table.component(column, this::decodedKey, this::decoded))
                        .orElse(0)
                : 0;
    }
}
