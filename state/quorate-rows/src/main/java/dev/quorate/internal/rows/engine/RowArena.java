package dev.quorate.internal.rows.engine;

import dev.quorate.types.Bytes;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Rows in a few large arrays. Objects that are replaced after some seconds are the worst case for
/// a garbage collector with generations: each is copied twice and then dies among the old ones.
/// These arrays cost it nothing. Not thread-safe.
///
/// A row has a header of four numbers (a mark, the lengths of key and value, the room for the
/// value), the key and the value. Its number gives the segment that it is in, and its place there.
final class RowArena {

    /// Segments are at most this long, except for one that has a single larger row.
    static final int SEGMENT_BYTES = 256 << 10;

    private static final VarHandle INT =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.nativeOrder());

    /// Rows begin at multiples of this.
    private static final int ALIGNMENT = 8;

    private static final int HEADER_BYTES = 16;
    private static final int KEY_LENGTH = 4;
    private static final int VALUE_LENGTH = 8;
    private static final int VALUE_ROOM = 12;

    /// Length of a value that does not exist.
    private static final int REMOVED = -1;

    private static final int SEGMENT_BYTES_MIN = 64;
    private static final int PLACES = SEGMENT_BYTES / ALIGNMENT;

    private final CacheMemory memory;
    private byte[][] segments = new byte[0][];
    private int count;
    private int used;
    private long bytes;

    RowArena(CacheMemory memory) {
        this.memory = memory;
    }

    /// Adds a row without a mark, and returns its number.
    ///
    /// @param value null for a removed row
    int add(Bytes key, @Nullable Bytes value) {
        int room = value == null ? 0 : value.length();
        int row = reserve(Math.addExact(HEADER_BYTES + key.length(), room));
        byte[] content = segment(row);
        INT.set(content, at(row), 0);
        INT.set(content, at(row) + KEY_LENGTH, key.length());
        INT.set(content, at(row) + VALUE_ROOM, room);
        key.copyTo(content, at(row) + HEADER_BYTES);
        replace(row, value);
        return row;
    }

    /// Adds a copy of another arena's row, and returns its number.
    int add(RowArena source, int from) {
        int size = source.bytes(from);
        int row = reserve(size);
        System.arraycopy(source.segment(from), at(from), segment(row), at(row), size);
        return row;
    }

    boolean hasRoom(int row, @Nullable Bytes value) {
        return value == null || value.length() <= number(row, VALUE_ROOM);
    }

    /// Changes a value for which the row [has room][#hasRoom].
    void replace(int row, @Nullable Bytes value) {
        INT.set(segment(row), at(row) + VALUE_LENGTH, value == null ? REMOVED : value.length());
        if (value != null) {
            value.copyTo(segment(row), at(row) + HEADER_BYTES + keyLength(row));
        }
    }

    boolean isMarked(int row) {
        return number(row, 0) != 0;
    }

    void mark(int row, boolean isMarked) {
        INT.set(segment(row), at(row), isMarked ? 1 : 0);
    }

    boolean has(int row, Bytes key) {
        return keyLength(row) == key.length() && key.isAt(segment(row), at(row) + HEADER_BYTES);
    }

    int keyLength(int row) {
        return number(row, KEY_LENGTH);
    }

    /// An unsigned byte of a key.
    int keyAt(int row, int position) {
        return segment(row)[at(row) + HEADER_BYTES + position] & 0xff;
    }

    /// The first position in `[from, to)` at which two keys differ or one ends; otherwise `to`.
    int commonPrefix(int row, int other, int from, int to) {
        int end = Math.min(to, Math.min(keyLength(row), keyLength(other)));
        int one = at(row) + HEADER_BYTES;
        int two = at(other) + HEADER_BYTES;
        int mismatch =
                Arrays.mismatch(
                        segment(row), one + from, one + end, segment(other), two + from, two + end);
        return mismatch < 0 ? end : from + mismatch;
    }

    byte[] key(int row) {
        return copy(row, 0, keyLength(row));
    }

    /// Null for a removed row.
    byte @Nullable [] value(int row) {
        int length = number(row, VALUE_LENGTH);
        return length == REMOVED ? null : copy(row, keyLength(row), length);
    }

    /// Size of a row.
    int bytes(int row) {
        return HEADER_BYTES + keyLength(row) + Math.max(0, number(row, VALUE_LENGTH));
    }

    /// Size of all segments.
    long bytes() {
        return bytes;
    }

    /// Removes all rows, and returns their memory.
    void clear() {
        for (int i = 0; i < count; i++) {
            memory.free(segments[i]);
        }
        segments = new byte[0][];
        count = 0;
        bytes = 0;
    }

    private int reserve(int size) {
        int aligned = Math.ceilDiv(size, ALIGNMENT) * ALIGNMENT;
        if (count == 0 || aligned > segments[count - 1].length - used) {
            if (count == segments.length) {
                segments = Arrays.copyOf(segments, 2 * count + 1);
            }
            int usual =
                    Math.clamp(bytes / ALIGNMENT / 2 * ALIGNMENT, SEGMENT_BYTES_MIN, SEGMENT_BYTES);
            segments[count] = memory.allocate(Math.max(usual, aligned));
            bytes += segments[count++].length;
            used = 0;
        }
        int row = Math.multiplyExact(count - 1, PLACES) + used / ALIGNMENT;
        used += aligned;
        return row;
    }

    private byte[] segment(int row) {
        return segments[row / PLACES];
    }

    private static int at(int row) {
        return row % PLACES * ALIGNMENT;
    }

    private int number(int row, int field) {
        return (int) INT.get(segment(row), at(row) + field);
    }

    private byte[] copy(int row, int from, int length) {
        int at = at(row) + HEADER_BYTES + from;
        return Arrays.copyOfRange(segment(row), at, at + length);
    }
}
