package dev.quorate.internal.backup;

import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.MalformedBytes;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A row of a vShard that was written or removed, as an archive keeps it.
///
/// @param micros log time of the entry, or of the transaction that it is a part of
/// @param row its key without group and generation: the same in every group
/// @param value null if it was removed
public record RowChange(long micros, Bytes row, @Nullable Bytes value) {
    private static final int VSHARD_AT = 1;

    /// The vShard of the row.
    ///
    /// @throws MalformedBytes if there is no such vShard
    public VShardId vshard() {
        int number = row.length() < VSHARD_AT + 2 ? -1 : row.asBuffer().getShort(VSHARD_AT);
        if (number < 0 || number >= VShardId.COUNT) {
            throw new MalformedBytes("a changed row without a vShard");
        }
        return new VShardId(number);
    }

    /// Size of row and value, in bytes.
    public int bytes() {
        return row.length() + (value == null ? 0 : value.length());
    }

    /// The same change at another time.
    public RowChange at(long otherMicros) {
        return new RowChange(otherMicros, row, value);
    }

    /// Appends the row in the form in which vShards move between groups.
    public void writeRow(BytesWriter out) {
        out.bytes(row).u8(value == null ? 0 : 1);
        if (value != null) {
            out.bytes(value);
        }
    }

    /// Appends the change.
    public void write(BytesWriter out) {
        writeRow(out.i64(micros));
    }

    /// Decodes what [#write] wrote, several times.
    ///
    /// @throws MalformedBytes if it is something else
    public static List<RowChange> list(Bytes encoded) {
        List<RowChange> changes = new ArrayList<>();
        BytesReader in = new BytesReader(encoded);
        while (in.hasMore()) {
            long micros = in.i64();
            Bytes row = in.bytes();
            changes.add(new RowChange(micros, row, in.below(2) == 0 ? null : in.bytes()));
        }
        return changes;
    }
}
