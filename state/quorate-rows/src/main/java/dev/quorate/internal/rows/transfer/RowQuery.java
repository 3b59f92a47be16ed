package dev.quorate.internal.rows.transfer;

import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.rows.keyspace.Rows;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.MalformedBytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A transaction's query for the stored rows of a slot, expired ones included. [RowReplies] has the
/// replies.
public sealed interface RowQuery {
    /// As for a Redis query, with an opcode of its own.
    Bytes HEADER = Bytes.wrap(new byte[] {1, 23});

    /// Begins a query.
    static BytesWriter header() {
        return new BytesWriter().raw(HEADER.toByteArray(), HEADER.length());
    }

    /// What follows the [#header]; null for another query.
    static @Nullable BytesReader body(Bytes query) {
        return RowWrites.after(HEADER, query);
    }

    /// The slot of the rows.
    int slot();

    /// A key, and the elements that a command is likely to need.
    ///
    /// @param bytesMax room for a string, or for elements
    /// @param names of elements that are wanted
    record Key(int slot, Bytes key, int bytesMax, List<Bytes> names) implements RowQuery {}

    /// The first or last elements in a range of a collection.
    ///
    /// @param from suffix of the first row
    /// @param to suffix of the row after the last
    record Page(int slot, Bytes from, Bytes to, boolean isBackward, int rowsMax)
            implements RowQuery {}

    /// The head of an entity. The reply is that row, and empty if there is none.
    record Head(int slot, EntityName name) implements RowQuery {}

    /// Encodes the query.
    default Bytes encode() {
        BytesWriter out = header().i32(slot());
        switch (this) {
            case Key key -> out.u8(0).bytes(key.key()).i32(key.bytesMax()).list(key.names());
            case Head head -> out.u8(2).bytes(head.name().encode());
            case Page page ->
                    out.u8(1)
                            .bytes(page.from())
                            .bytes(page.to())
                            .u8(page.isBackward() ? 1 : 0)
                            .i32(page.rowsMax());
        }
        return out.finish();
    }

    /// Decodes a query; null if it is of another kind.
    ///
    /// @throws dev.quorate.types.MalformedBytes if it is invalid
    static @Nullable RowQuery of(Bytes encoded) {
        BytesReader in = body(encoded);
        if (in == null) {
            return null;
        }
        int slot = RowWrites.slotOf(in);
        return switch (in.below(3)) {
            case 0 -> new Key(slot, in.bytes(), in.i32(), in.list());
            case 1 -> new Page(slot, element(in), element(in), in.below(2) == 1, in.i32());
            default -> new Head(slot, EntityName.decode(in.bytes()));
        };
    }

    private static Bytes element(BytesReader in) {
        Bytes suffix = in.bytes();
        if (!Rows.isElement(suffix)) {
            throw new MalformedBytes("a range of rows that are no elements");
        }
        return suffix;
    }
}
