package dev.quorate.internal.rows.keyspace;

import dev.quorate.types.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/// The order in which the fields of a small hash were added: a CRC-32C of each name, after the
/// header in the key's row. Fields with equal checksums are returned together, by name.
///
/// Only entries of cluster version 5 begin an order; those of every version keep one right. As in
/// Redis, a hash that has been large once has none.
public final class FieldOrder {
    /// Decides which rows an entry writes, so it belongs to the cluster version.
    public static final int FIELDS_MAX = 128;

    private FieldOrder() {}

    /// Whether a cell is a hash with an order.
    public static boolean isIn(Cell cell) {
        return cell.isHash() && cell.value().length() > Cell.COLLECTION_BYTES;
    }

    /// The hash with one more field.
    public static Cell added(Cell hash, Bytes name, Semantics semantics) {
        boolean isOrdered = hash.fields() == 0 ? semantics.ordersFields() : isIn(hash);
        if (!isOrdered || hash.fields() == FIELDS_MAX) {
            return Cell.hash(hash.stamp(), hash.fields() + 1, hash.expiryMicros());
        }
        ByteBuffer value =
                ByteBuffer.allocate(hash.value().length() + Integer.BYTES)
                        .put(hash.value().asBuffer())
                        .putInt(checksum(name));
        return with(hash, value, hash.fields() + 1);
    }

    /// The hash without one of its fields.
    public static Cell removed(Cell hash, Bytes name) {
        if (!isIn(hash)) {
            return hash.ofSize(hash.fields() - 1);
        }
        int at = offset(hash, name);
        ByteBuffer value =
                ByteBuffer.allocate(hash.value().length() - Integer.BYTES)
                        .put(hash.value().asBuffer().limit(at))
                        .put(hash.value().asBuffer().position(at + Integer.BYTES));
        return with(hash, value, hash.fields() - 1);
    }

    private static Cell with(Cell hash, ByteBuffer value, long fields) {
        return new Cell(
                Cell.HASH,
                Bytes.read(value.putLong(Long.BYTES, fields).flip(), value.capacity()),
                hash.expiryMicros());
    }

    /// Puts the items of a reply in the order of a hash, if it has one.
    ///
    /// @param names of the fields; each has the same number of consecutive items
    public static <T> List<T> sorted(Cell hash, List<Bytes> names, List<T> items) {
        if (!isIn(hash) || names.isEmpty()) {
            return items;
        }
        int width = items.size() / names.size();
        long[] order = new long[names.size()];
        Arrays.setAll(order, i -> (long) offset(hash, names.get(i)) << Integer.SIZE | i);
        Arrays.sort(order);
        List<T> sorted = new ArrayList<>(items.size());
        for (long field : order) {
            int start = (int) field * width;
            sorted.addAll(items.subList(start, start + width));
        }
        return sorted;
    }

    private static int offset(Cell hash, Bytes name) {
        ByteBuffer value = hash.value().asBuffer();
        int wanted = checksum(name);
        int at = Cell.COLLECTION_BYTES;
        while (at + Integer.BYTES < value.limit() && value.getInt(at) != wanted) {
            at += Integer.BYTES;
        }
        return at;
    }

    private static int checksum(Bytes name) {
        CRC32C sum = new CRC32C();
        sum.update(name.asBuffer());
        return (int) sum.getValue();
    }
}
