package dev.quorate.internal.kv.type;

import dev.quorate.internal.rows.keyspace.Cell;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The rows of one stream. They are elements of one collection, with these names:
///
/// ```text
/// 0  id:16                                   entry:        fields and values
/// 1  name                                    group:        number and counters
/// 2  group:8  0  name                        consumer:     number
/// 2  group:8  1  consumer:8                  consumer:     counters, name
/// 2  group:8  2  id:16                       pending:      consumer:8 time:8 deliveries:8
/// 2  group:8  3  consumer:8  id:16           pending:      (empty)
/// ```
///
/// Pending entries have two rows, because they are found by their names and by their consumers.
final class StreamRows {
    private static final byte ENTRY = 0;
    private static final byte GROUP = 1;
    private static final byte PART = 2;

    /// Parts of a group.
    static final byte CONSUMER_NAME = 0;

    static final byte CONSUMER = 1;
    static final byte PENDING = 2;
    static final byte PENDING_OF = 3;

    private final Keyspace keys;
    private final Bytes key;
    private final Cell cell;

    StreamRows(Keyspace keys, Bytes key, Cell cell) {
        this.keys = keys;
        this.key = key;
        this.cell = cell;
    }

    /// Receives entries.
    interface EntryVisitor {
        /// Receives an entry, and returns whether to continue.
        boolean entry(StreamId id, Bytes content);
    }

    static Bytes entry(StreamId id) {
        ByteBuffer name = ByteBuffer.allocate(1 + StreamId.BYTES).put(ENTRY);
        id.writeTo(name);
        return Bytes.wrap(name.array());
    }

    static Bytes group(Bytes name) {
        ByteBuffer row = ByteBuffer.allocate(1 + name.length()).put(GROUP);
        name.writeTo(row);
        return Bytes.wrap(row.array());
    }

    /// Start of the names of a group's parts.
    static Bytes partsOf(long group) {
        return Bytes.wrap(ByteBuffer.allocate(1 + Long.BYTES).put(PART).putLong(group).array());
    }

    /// The group of an element that is a part of one; -1 for other elements.
    static long groupOfPart(Bytes name) {
        return name.at(0) == PART ? name.longAt(1) : -1;
    }

    /// Number of the group in a group's row; -1 for other elements.
    static long numberOfGroup(Bytes name, Bytes value) {
        return name.at(0) == GROUP ? value.asBuffer().getLong() : -1;
    }

    /// The smallest name after `name`.
    static Bytes after(Bytes name) {
        ByteBuffer next = ByteBuffer.allocate(name.length() + 1);
        name.writeTo(next);
        return Bytes.wrap(next.array());
    }

    /// End of the names that begin with `prefix`, which is not all ones.
    static Bytes end(Bytes prefix) {
        byte[] next = prefix.toByteArray();
        int at = next.length - 1;
        while (++next[at] == 0) {
            at--;
        }
        return Bytes.wrap(next);
    }

    static Bytes content(List<Bytes> fieldsAndValues) {
        return new BytesWriter().list(fieldsAndValues).finish();
    }

    static List<Bytes> fieldsAndValues(Bytes content) {
        return new BytesReader(content).list();
    }

    @Nullable Bytes get(Bytes name) {
        return keys.elements().field(key, cell, name);
    }

    void put(Bytes name, Bytes value) {
        keys.elements().putField(key, cell, name, value);
    }

    void remove(Bytes name) {
        keys.elements().removeField(key, cell, name);
    }

    /// Leaves all elements whose names begin with `prefix` to be removed later.
    void removeLater(Bytes prefix) {
        keys.elements().removeFieldsLater(key, cell, prefix);
    }

    /// Visits the elements in `[from, end)`, as
    /// [dev.quorate.internal.rows.keyspace.ElementRows#visitFields].
    void visit(Bytes from, Bytes end, Keyspace.KeyVisitor visitor) {
        keys.elements()
                .visitFields(
                        key,
                        cell,
                        from,
                        (name, value) ->
                                Bytes.compareUnsigned(name, end) < 0 && visitor.key(name, value));
    }

    /// As [#visit], from the last to the first.
    void visitBack(Bytes from, Bytes end, Keyspace.KeyVisitor visitor) {
        keys.elements()
                .visitFieldsBack(
                        key,
                        cell,
                        end,
                        (name, value) ->
                                Bytes.compareUnsigned(name, from) >= 0 && visitor.key(name, value));
    }

    /// Visits entries in the order of their names.
    ///
    /// @param last inclusive
    void visitEntries(StreamId first, StreamId last, EntryVisitor visitor) {
        visit(entry(first), after(entry(last)), entries(visitor));
    }

    /// As [#visitEntries], from the last to the first.
    void visitEntriesBack(StreamId first, StreamId last, EntryVisitor visitor) {
        visitBack(entry(first), after(entry(last)), entries(visitor));
    }

    private static Keyspace.KeyVisitor entries(EntryVisitor visitor) {
        return (name, value) -> visitor.entry(StreamId.read(name.asBuffer().position(1)), value);
    }

    /// Visits the groups in the order of their names.
    void visitGroups(Keyspace.KeyVisitor visitor) {
        visit(
                Bytes.wrap(new byte[] {GROUP}),
                Bytes.wrap(new byte[] {PART}),
                (row, value) -> visitor.key(nameAfter(row, 1), value));
    }

    /// The end of a name.
    static Bytes nameAfter(Bytes name, int start) {
        ByteBuffer in = name.asBuffer().position(start);
        return Bytes.read(in, in.remaining());
    }
}
