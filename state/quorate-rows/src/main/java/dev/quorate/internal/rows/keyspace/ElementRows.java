package dev.quorate.internal.rows.keyspace;

import dev.quorate.internal.rows.keyspace.Keyspace.KeyVisitor;
import dev.quorate.internal.types.Limits;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import org.jspecify.annotations.Nullable;

/// The elements of the collections in a [Keyspace], with its unwritten changes. All kinds of
/// collections store them like the fields of a hash. Not thread-safe.
public final class ElementRows {
    /// No collection has it: scripts are stored under it.
    private static final long NO_STAMP = 0;

    private final Keyspace keys;
    private final Rows rows;
    private final FieldChanges fields;
    private final Work work;

    /// The stamp of the latest collection, as long as it is unwritten.
    private long newStamp = NO_STAMP;

    ElementRows(Keyspace keys, Rows rows, FieldChanges fields, Work work) {
        this.keys = keys;
        this.rows = rows;
        this.fields = fields;
        this.work = work;
    }

    /// The value of a field; null if there is none.
    public @Nullable Bytes field(Bytes key, Cell hash, Bytes name) {
        Bytes value = uncountedField(key, hash, name);
        work.row(value == null ? 0 : value.length());
        return value;
    }

    /// Like [#field], without the steps.
    @Nullable Bytes uncountedField(Bytes key, Cell hash, Bytes name) {
        Bytes row = fieldRow(key, hash, name);
        return newStamp == hash.stamp() ? fields.getUnwritten(row) : fields.get(row);
    }

    /// A collection is created. The engine has none of its elements until [#written].
    long created(long stamp) {
        newStamp = stamp;
        return stamp;
    }

    /// The changes were written, or are discarded.
    void written() {
        newStamp = NO_STAMP;
        fields.clear();
    }

    /// A range of a paged string, which is not empty.
    ///
    /// @throws LimitExceeded if the request is a transaction that has no memory for it
    public byte[] readPages(Bytes key, Cell string, int from, int length) {
        boolean isFetched = keys.held() != null;
        if (isFetched && !work.isLarge() && length > Limits.SMALL_VALUE_BYTES_MAX) {
            throw LimitExceeded.ofLargeReply(length);
        }
        for (int left = StringPages.countOf(from, length); left > 0; left--) {
            work.row(StringPages.PAGE_BYTES);
        }
        StringPages pages = new StringPages(fields, rows, key, string);
        // a transaction would fetch further rows with each one that it reads by name
        return isFetched ? pages.scan(from, length) : pages.read(from, length);
    }

    /// Like [#putField], without the steps.
    void putUncountedField(Bytes key, Cell hash, Bytes name, Bytes value) {
        Bytes row = fieldRow(key, hash, name);
        work.keep(row, value.length());
        keys.setRow(row, value);
    }

    /// Sets a field. The caller also puts the hash, with the new number of fields.
    public void putField(Bytes key, Cell hash, Bytes name, Bytes value) {
        keys.change(fieldRow(key, hash, name), value);
    }

    /// Removes a field, as [#putField].
    public void removeField(Bytes key, Cell hash, Bytes name) {
        keys.change(fieldRow(key, hash, name), null);
    }

    /// An element under a timestamp that no collection has; null if there is none. Not counted as
    /// [Work], so that a cache may save the read.
    public @Nullable Bytes reservedField(int vshard, long stamp, Bytes name) {
        return fields.get(rows.field(vshard, stamp, name));
    }

    /// Sets such an element.
    ///
    /// @param value null to remove it
    public void putReservedField(int vshard, long stamp, Bytes name, @Nullable Bytes value) {
        keys.change(rows.field(vshard, stamp, name), value);
    }

    private Bytes fieldRow(Bytes key, Cell hash, Bytes name) {
        return rows.field(KeySlot.vshardOf(key.toByteArray()).value(), hash.stamp(), name);
    }

    /// Visits the fields of a hash, by name. The visitor must not change any.
    ///
    /// @param from the first name, if it exists
    /// @throws RefusedWrite if the entry has no steps left; a command visits before it changes
    public void visitFields(Bytes key, Cell hash, Bytes from, KeyVisitor visitor) {
        int vshard = KeySlot.vshardOf(key.toByteArray()).value();
        fields.scan(
                rows.field(vshard, hash.stamp(), from),
                rows.field(vshard, hash.stamp() + 1, Bytes.EMPTY),
                (row, value) -> visit(row, value, visitor));
    }

    /// Visits all fields of a hash without the limits of [Work].
    public void visitAllFields(Bytes key, Cell hash, KeyVisitor visitor) {
        visitAllFields(key, hash, Bytes.EMPTY, visitor);
    }

    /// Visits the fields of a hash from a name on.
    void visitAllFields(Bytes key, Cell hash, Bytes from, KeyVisitor visitor) {
        int vshard = KeySlot.vshardOf(key.toByteArray()).value();
        fields.scan(
                rows.field(vshard, hash.stamp(), from),
                rows.field(vshard, hash.stamp() + 1, Bytes.EMPTY),
                (row, value) -> visitor.key(Rows.nameOfField(row), value));
    }

    /// Like [#visitFields], from the last name before `before` to the first.
    ///
    /// @param before null to begin with the last name
    public void visitFieldsBack(Bytes key, Cell hash, @Nullable Bytes before, KeyVisitor visitor) {
        int vshard = KeySlot.vshardOf(key.toByteArray()).value();
        fields.scanBack(
                rows.field(vshard, hash.stamp(), Bytes.EMPTY),
                before == null
                        ? rows.field(vshard, hash.stamp() + 1, Bytes.EMPTY)
                        : rows.field(vshard, hash.stamp(), before),
                (row, value) -> visit(row, value, visitor));
    }

    private boolean visit(Bytes row, Bytes value, KeyVisitor visitor) {
        work.nextRow(row.length() + value.length());
        return visitor.key(Rows.nameOfField(row), value);
    }

    /// Leaves the fields of a removed hash to [Keyspace#sweepFields]: there may be very many.
    void leaveFields(Bytes key, Cell hash) {
        removeFieldsLater(key, hash, Bytes.EMPTY);
        if (hash.kind() == Cell.SORTED_SET) {
            removeFieldsLater(key, hash.byScore(), Bytes.EMPTY);
        }
        // a transaction would need a round trip to find out whether there is an index
        if (hash.mayHaveIndex()
                && (keys.held() != null
                        || uncountedField(key, hash.index(), RankIndex.HEAD) != null)) {
            removeFieldsLater(key, hash.index(), Bytes.EMPTY);
        }
    }

    /// Leaves the fields whose names begin with `start` to [Keyspace#sweepFields].
    public void removeFieldsLater(Bytes key, Cell hash, Bytes start) {
        int vshard = KeySlot.vshardOf(key.toByteArray()).value();
        keys.removeLater(rows.remains(vshard, hash.stamp(), start));
    }
}
