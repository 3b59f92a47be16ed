package dev.quorate.internal.rows.keyspace;

import dev.quorate.types.Bytes;
import java.nio.ByteBuffer;

/// Position up to which a group's rows are complete.
///
/// @param index last entry whose effects the rows include
/// @param stampMicros log time of that entry
/// @param keys number of data rows
public record Status(long index, long stampMicros, long keys) {
    public static final Status NEW = new Status(0, 0, 0);
    private static final byte VERSION = 1;
    private static final int ROW_BYTES = 25;

    /// The same rows at a later index, if the entries between have no effects.
    public Status at(long newIndex) {
        return new Status(newIndex, stampMicros, keys);
    }

    public Bytes encode() {
        return Bytes.wrap(
                ByteBuffer.allocate(ROW_BYTES)
                        .put(VERSION)
                        .putLong(index)
                        .putLong(stampMicros)
                        .putLong(keys)
                        .array());
    }

    public static Status decode(Bytes row) {
        if (row.length() != ROW_BYTES || row.at(0) != VERSION) {
            throw new IllegalStateException(
                    "a status row of " + row.length() + " bytes is invalid in this version");
        }
        ByteBuffer in = row.asBuffer().position(1);
        return new Status(in.getLong(), in.getLong(), in.getLong());
    }
}
