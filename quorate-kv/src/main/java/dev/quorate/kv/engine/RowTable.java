package dev.quorate.kv.engine;

import dev.quorate.types.Bytes;
import dev.quorate.types.Hash64;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// A hash table of rows in a few large arrays. A map of objects that are replaced after some
/// seconds is the worst case for a garbage collector with generations: each object is copied twice
/// and then dies among the old ones. These arrays cost it nothing. Not thread-safe.
///
/// A row has a header of four numbers (its owner, the lengths of key and value, the room for the
/// value), the key and the value. The table refers to it by its number: the segment that it is in,
/// and its place there.
final class RowTable {
    /// Number of a row that does not exist.
    static final int NONE = -1;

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

    /// Segments are at most this long, except for one that has a single larger row.
    private static final int SEGMENT_BYTES = 256 << 10;

    private static final int SEGMENT_BYTES_MIN = 2 << 10;
    private static final int PLACES = SEGMENT_BYTES / ALIGNMENT;

    private static final int SLOTS_MIN = 32;

    /// The table shrinks if it had more than this many slots for each row.
    private static final int SPARE = 16;

    private final List<byte[]> segments = new ArrayList<>();

    /// Each slot has a hash in its upper half, and one more than the number of a row in its lower
    /// half; 0 if it is free. A row is in the first free slot from its hash on.
    private long[] slots = new long[0];

    private int rows;
    private int segment = -1;
    private int used;
    private long bytes;

    /// The number of a row; [#NONE] if the table does not have it.
    int find(Bytes key) {
        return slots.length == 0 ? NONE : row(slots[slot(key, hash(key))]);
    }

    /// Who has put a row.
    int owner(int row) {
        return number(row, 0);
    }

    /// The value of a row; empty if it is known that there is none.
    Optional<Bytes> value(int row) {
        int length = number(row, VALUE_LENGTH);
        return length == REMOVED
                ? Optional.empty()
                : Optional.of(Bytes.wrap(copy(row, number(row, KEY_LENGTH), length)));
    }

    /// Sets a row.
    ///
    /// @param owner any number
    void put(int owner, Bytes key, Optional<Bytes> value) {
        if (rows * 2 >= slots.length) {
            grow();
        }
        int hash = hash(key);
        int slot = slot(key, hash);
        int row = row(slots[slot]);
        int room = value.map(Bytes::length).orElse(0);
        if (row == NONE) {
            rows++;
        }
        if (row == NONE || room > number(row, VALUE_ROOM)) {
            row = add(key, room);
            slots[slot] = (long) hash << Integer.SIZE | (row + 1);
        }
        byte[] content = segments.get(row / PLACES);
        int at = row % PLACES * ALIGNMENT;
        INT.set(content, at, owner);
        INT.set(content, at + VALUE_LENGTH, value.isPresent() ? room : REMOVED);
        value.ifPresent(some -> some.copyTo(content, at + HEADER_BYTES + key.length()));
    }

    /// Visits all rows.
    void forEach(RowVisitor visitor) {
        for (long slot : slots) {
            int row = row(slot);
            if (row != NONE) {
                visitor.row(Bytes.wrap(copy(row, 0, number(row, KEY_LENGTH))), value(row));
            }
        }
    }

    /// Receives rows; an empty value means that there is none.
    @FunctionalInterface
    interface RowVisitor {
        void row(Bytes key, Optional<Bytes> value);
    }

    /// Memory that the rows need, with those that were replaced by longer ones.
    long bytes() {
        return bytes;
    }

    boolean isEmpty() {
        return rows == 0;
    }

    /// Removes all rows. Keeps the memory for as many new ones, except for large rows.
    void clear() {
        segments.subList(segment + 1, segments.size()).clear();
        segments.removeIf(content -> content.length > SEGMENT_BYTES);
        if (slots.length > SLOTS_MIN && rows * SPARE < slots.length) {
            slots = new long[slots.length / 2];
        } else {
            Arrays.fill(slots, 0);
        }
        rows = 0;
        segment = -1;
        used = 0;
        bytes = 0;
    }

    /// Adds a row without a value.
    private int add(Bytes key, int room) {
        long size = (long) HEADER_BYTES + key.length() + room;
        int aligned = Math.toIntExact((size + ALIGNMENT - 1) / ALIGNMENT * ALIGNMENT);
        while (segment < 0 || used + aligned > segments.get(segment).length) {
            nextSegment(aligned);
        }
        byte[] content = segments.get(segment);
        int at = used;
        INT.set(content, at + KEY_LENGTH, key.length());
        INT.set(content, at + VALUE_ROOM, room);
        key.copyTo(content, at + HEADER_BYTES);
        used += aligned;
        bytes += aligned;
        return segment * PLACES + at / ALIGNMENT;
    }

    private void nextSegment(int least) {
        segment++;
        used = 0;
        if (segment == segments.size()) {
            int usual = Math.clamp(2 * bytes, SEGMENT_BYTES_MIN, SEGMENT_BYTES);
            segments.add(new byte[Math.max(usual, least)]);
        }
    }

    /// The slot of a key, or the one for it.
    private int slot(Bytes key, int hash) {
        int slot = hash & (slots.length - 1);
        while (slots[slot] != 0 && !(hashOf(slots[slot]) == hash && has(row(slots[slot]), key))) {
            slot = (slot + 1) & (slots.length - 1);
        }
        return slot;
    }

    private boolean has(int row, Bytes key) {
        int at = row % PLACES * ALIGNMENT + HEADER_BYTES;
        return number(row, KEY_LENGTH) == key.length() && key.isAt(segments.get(row / PLACES), at);
    }

    private void grow() {
        long[] old = slots;
        slots = new long[Math.max(SLOTS_MIN, old.length * 2)];
        for (long entry : old) {
            if (entry != 0) {
                int slot = hashOf(entry) & (slots.length - 1);
                while (slots[slot] != 0) {
                    slot = (slot + 1) & (slots.length - 1);
                }
                slots[slot] = entry;
            }
        }
    }

    private int number(int row, int field) {
        return (int) INT.get(segments.get(row / PLACES), row % PLACES * ALIGNMENT + field);
    }

    private byte[] copy(int row, int from, int length) {
        int at = row % PLACES * ALIGNMENT + HEADER_BYTES + from;
        return Arrays.copyOfRange(segments.get(row / PLACES), at, at + length);
    }

    private static int row(long slot) {
        return (int) slot - 1;
    }

    private static int hashOf(long slot) {
        return (int) (slot >>> Integer.SIZE);
    }

    /// Not [Bytes#hashCode], which is equal for many rows that end with consecutive numbers.
    private static int hash(Bytes key) {
        return (int) Hash64.of(key);
    }
}
