package dev.quorate.internal.rows.engine;

import dev.quorate.internal.types.Hash64;
import dev.quorate.types.Bytes;
import java.util.Arrays;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/// A hash table of rows, which knows those that have changed. Not thread-safe.
final class RowTable {

    /// Number of a row that does not exist.
    static final int NONE = -1;

    private static final int SLOTS_MIN = 4;

    private final CacheMemory memory;
    private final RowArena arena;

    /// Each slot has a hash in its upper half, and one more than the number of a row in its lower
    /// half; 0 if it is free. A row is in the first free slot from its hash on.
    private long[] slots = new long[0];

    private int rows;

    /// The changed rows, which are marked; those that were replaced by longer ones are not.
    private int[] changed = new int[0];

    private int changes;
    private long changedBytes;

    RowTable(CacheMemory memory) {
        this.memory = memory;
        arena = new RowArena(memory);
    }

    /// Not [Bytes#hashCode], which is equal for many rows that end with consecutive numbers.
    static int hash(Bytes key) {
        return (int) Hash64.of(key);
    }

    /// The number of a row; [#NONE] if the table does not have it.
    int find(Bytes key, int hash) {
        return rows == 0 ? NONE : row(slots[slot(key, hash)]);
    }

    /// The value of a row; null if it is removed.
    @Nullable Bytes value(int row) {
        byte[] value = arena.value(row);
        return value == null ? null : Bytes.wrap(value);
    }

    /// Sets a row.
    ///
    /// @param value null for a removed row
    /// @param isChange false only for a row that the table does not have
    void put(Bytes key, int hash, @Nullable Bytes value, boolean isChange) {
        if (rows * 2 >= slots.length) {
            grow();
        }
        int slot = slot(key, hash);
        int row = row(slots[slot]);
        if (row != NONE && arena.hasRoom(row, value)) {
            arena.replace(row, value);
        } else {
            if (row == NONE) {
                rows++;
            } else {
                arena.mark(row, false);
            }
            row = arena.add(key, value);
            slots[slot] = (long) hash << Integer.SIZE | (row + 1);
        }
        if (isChange && !arena.isMarked(row)) {
            arena.mark(row, true);
            if (changes == changed.length) {
                changed = Arrays.copyOf(changed, 2 * changes + 1);
            }
            changed[changes++] = row;
            changedBytes += arena.bytes(row);
        }
    }

    /// Passes on the rows that have changed since the last call.
    void takeChanges(ObjIntConsumer<RowArena> receiver) {
        for (int i = 0; i < changes; i++) {
            if (arena.isMarked(changed[i])) {
                arena.mark(changed[i], false);
                receiver.accept(arena, changed[i]);
            }
        }
        changes = 0;
        changedBytes = 0;
    }

    /// Approximate size of the changed rows; 0 only if there are none.
    long changedBytes() {
        return changedBytes;
    }

    /// Memory of the table.
    long bytes() {
        return arena.bytes() + (long) Long.BYTES * slots.length;
    }

    boolean isEmpty() {
        return rows == 0;
    }

    /// Removes all rows, and returns their memory.
    void clear() {
        arena.clear();
        memory.count((long) -Long.BYTES * slots.length);
        slots = new long[0];
        changed = new int[0];
        rows = 0;
        changes = 0;
        changedBytes = 0;
    }

    /// The slot of a key, or the one for it.
    private int slot(Bytes key, int hash) {
        int slot = hash & (slots.length - 1);
        while (slots[slot] != 0
                && !(hashOf(slots[slot]) == hash && arena.has(row(slots[slot]), key))) {
            slot = (slot + 1) & (slots.length - 1);
        }
        return slot;
    }

    private void grow() {
        long[] old = slots;
        slots = new long[Math.max(SLOTS_MIN, old.length * 2)];
        memory.count((long) Long.BYTES * (slots.length - old.length));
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

    private static int row(long slot) {
        return (int) slot - 1;
    }

    private static int hashOf(long slot) {
        return (int) (slot >>> Integer.SIZE);
    }
}
