package dev.quorate.internal.indexes;

import dev.quorate.internal.rows.engine.RowOrder;
import dev.quorate.internal.rows.keyspace.EntityHead;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.rows.keyspace.Rows;
import dev.quorate.internal.rows.machine.FrozenRows;
import dev.quorate.tables.Table;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardSet;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Reads the entities of a table in one view. Thread-safe.
record StoredTable(TableDefinition table, FrozenRows frozen) {
    private static final int PAGE_BYTES = 1 << 20;

    /// Consecutive rows.
    ///
    /// @param last the key after which the next page begins; null at the end
    record Page(List<StoredRow> rows, @Nullable Bytes last) {}

    /// Null if it is not stored.
    @Nullable StoredRow entity(String key) {
        Bytes head =
                frozen.view().get(frozen.rows().entity(EntityName.of(table.type().name(), key)));
        return head == null ? null : new StoredRow(table, key, EntityHead.decode(head));
    }

    /// The entities of a vShard in the order of their keys.
    ///
    /// @param after null for the first page
    Page entities(int vshard, @Nullable Bytes after, int rowsMax) {
        return entities(vshard, after, KeyRange.ALL, rowsMax);
    }

    /// Whether fewer entities than a number are in a range. It decodes none of them.
    boolean hasFewer(int count, VShardSet vshards, KeyRange range) {
        int[] left = {count};
        for (int at = vshards.next(0); at >= 0 && left[0] > 0; at = vshards.next(at + 1)) {
            if (Bytes.compareUnsigned(range.from(), range.to()) < 0) {
                frozen.view()
                        .scan(
                                rowOf(at, range.from()),
                                rowOf(at, range.to()),
                                (_, _) -> --left[0] > 0);
            }
        }
        return left[0] > 0;
    }

    private Bytes rowOf(int vshard, Bytes key) {
        return frozen.rows().entityFrom(vshard, new EntityName(table.type().name(), key).encode());
    }

    /// A page of entities for a range of keys.
    Page entities(int vshard, @Nullable Bytes after, KeyRange range, int rowsMax) {
        Bytes from = after == null ? range.from() : RowOrder.after(after);
        Bytes to = range.to();
        if (Bytes.compareUnsigned(from, to) >= 0) {
            return new Page(List.of(), null);
        }
        return page(
                rowOf(vshard, from),
                rowOf(vshard, to),
                rowsMax,
                row -> Rows.entityOf(row).name(),
                (key, head) -> new StoredRow(table, key.toUtf8(), EntityHead.decode(head)));
    }

    /// The elements of an entity. They are reached from its head, since cleared ones stay until
    /// they are swept.
    Page elements(StoredRow owner, @Nullable Bytes after, int rowsMax) {
        int vshard = Table.vshardOf(owner.key).value();
        for (EntityHead.Part part : owner.head().parts()) {
            if (part.name().equals(table.collectionName())) {
                return page(
                        frozen.rows()
                                .field(
                                        vshard,
                                        part.stamp(),
                                        after == null ? Bytes.EMPTY : RowOrder.after(after)),
                        frozen.rows().field(vshard, part.stamp() + 1, Bytes.EMPTY),
                        rowsMax,
                        Rows::nameOfField,
                        (key, value) -> new StoredRow(table, owner.key, owner.head(), key, value));
            }
        }
        return new Page(List.of(), null);
    }

    private Page page(
            Bytes from,
            Bytes to,
            int rowsMax,
            UnaryOperator<Bytes> keyOf,
            BiFunction<Bytes, Bytes, StoredRow> rowOf) {
        List<StoredRow> rows = new ArrayList<>();
        List<Bytes> last = new ArrayList<>(0);
        long[] bytes = {0};
        frozen.view()
                .scan(
                        from,
                        to,
                        (row, value) -> {
                            Bytes key = keyOf.apply(row);
                            rows.add(rowOf.apply(key, value));
                            bytes[0] += row.length() + value.length();
                            return (rows.size() < rowsMax && bytes[0] < PAGE_BYTES)
                                    || !last.add(key);
                        });
        return new Page(rows, last.isEmpty() ? null : last.getFirst());
    }
}
