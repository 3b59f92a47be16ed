package dev.quorate.internal.rows.engine;

import dev.quorate.types.Bytes;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.LongStream;

/// Changes on their way from a cache to the engine. A later change of a row replaces an earlier
/// one. Used by one thread at a time.
final class RowBatch {

    /// A sort key has so many bytes of a row's key, how many of them exist, and the row's position.
    private static final int CHUNK_BYTES = 4;

    private static final int LENGTH_BITS = 3;
    private static final int POSITION_BITS = 28;

    private final RowArena arena;
    private int[] rows = new int[16];
    private int size;

    /// Sort keys whose rows have `depth` equal bytes.
    private record Range(int from, int to, int depth) {}

    RowBatch(CacheMemory memory) {
        arena = new RowArena(memory);
    }

    void add(Bytes key, Optional<Bytes> value) {
        add(arena.add(key, value.orElse(null)));
    }

    void add(RowArena source, int row) {
        add(arena.add(source, row));
    }

    private void add(int row) {
        if (size == rows.length) {
            rows = Arrays.copyOf(rows, 2 * size);
        }
        rows[size++] = row;
    }

    /// Visits the changes by key, in which order an engine inserts them several times as fast.
    <E extends Exception> void forEach(WriteSet.RowVisitor<E> visitor) throws E {
        for (long sortKey : sorted()) {
            int row = rowOf(sortKey);
            visitor.row(arena.key(row), arena.value(row));
        }
    }

    /// Returns the memory.
    void clear() {
        arena.clear();
        size = 0;
    }

    /// Sorts by a few bytes at a time: comparing whole rows would miss the CPU's cache each time.
    private long[] sorted() {
        long[] order = LongStream.range(0, size).toArray();
        ArrayDeque<Range> open = new ArrayDeque<>();
        if (size > 1) {
            open.add(new Range(0, size, 0));
        }
        for (Range range = open.poll(); range != null; range = open.poll()) {
            int depth = sortByChunk(order, range);
            for (int from = range.from(), to; from < range.to(); from = to) {
                long chunk = order[from] >>> POSITION_BITS;
                to = from + 1;
                while (to < range.to() && order[to] >>> POSITION_BITS == chunk) {
                    to++;
                }
                if (to - from > 1 && chunk % (1 << LENGTH_BITS) == CHUNK_BYTES) {
                    open.push(new Range(from, to, depth + CHUNK_BYTES));
                }
            }
        }
        return order;
    }

    /// Sorts a range by the bytes after its common prefix, and returns the length of that.
    private int sortByChunk(long[] order, Range range) {
        int first = rowOf(order[range.from()]);
        int depth = Integer.MAX_VALUE;
        for (int i = range.from() + 1; i < range.to() && depth > range.depth(); i++) {
            depth = arena.commonPrefix(first, rowOf(order[i]), range.depth(), depth);
        }
        for (int i = range.from(); i < range.to(); i++) {
            int row = rowOf(order[i]);
            int length = Math.min(CHUNK_BYTES, arena.keyLength(row) - depth);
            long chunk = 0;
            for (int at = 0; at < CHUNK_BYTES; at++) {
                chunk = (chunk << Byte.SIZE) | (at < length ? arena.keyAt(row, depth + at) : 0);
            }
            order[i] = (((chunk << LENGTH_BITS) | length) << POSITION_BITS) | positionOf(order[i]);
        }
        Arrays.sort(order, range.from(), range.to());
        return depth;
    }

    private int rowOf(long sortKey) {
        return rows[positionOf(sortKey)];
    }

    private static int positionOf(long sortKey) {
        return (int) (sortKey % (1 << POSITION_BITS));
    }
}
