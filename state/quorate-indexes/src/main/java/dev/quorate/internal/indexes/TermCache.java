package dev.quorate.internal.indexes;

import dev.quorate.internal.rows.engine.Engine;
import dev.quorate.internal.rows.engine.RowOrder;
import dev.quorate.internal.rows.engine.RowSource;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SequencedSet;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The ranges of [TermRows] that bounded queries have scanned lately. A row in a block costs a
/// tenth of one from the engine's iterator.
///
/// Only a cache: scans return the same rows without it. Its owner reports every change of the
/// source. Not thread-safe.
final class TermCache {
    /// A change copies its block.
    private static final int BLOCK_BYTES_MAX = 8 << 10;

    /// Memory of a block besides its rows and bounds, roughly.
    private static final int BLOCK_OVERHEAD_BYTES = 224;

    private final RowSource source;
    private final LongSupplier bytesMax;

    /// By their starts. They do not overlap.
    private final NavigableMap<Bytes, Block> blocks = new TreeMap<>(RowOrder.UNSIGNED);

    /// The longest unused one first.
    private final SequencedSet<Block> byUse = new LinkedHashSet<>();

    private long bytes;

    /// All rows from `from` inclusive to `to` exclusive.
    private static final class Block {
        final Bytes from;
        final Bytes to;

        /// Names and values in turn.
        Bytes rows;

        Block(Bytes from, Bytes to, Bytes rows) {
            this.from = from;
            this.to = to;
            this.rows = rows;
        }

        long bytes() {
            return (long) BLOCK_OVERHEAD_BYTES + from.length() + to.length() + rows.length();
        }
    }

    TermCache(RowSource source, LongSupplier bytesMax) {
        this.source = source;
        this.bytesMax = bytesMax;
    }

    /// See [RowSource#scan].
    ///
    /// @param expected how many rows the visitor will probably take
    void scan(Bytes from, Bytes to, int expected, Engine.Visitor visitor) {
        for (Bytes at = from; isBefore(at, to); ) {
            Block block = containing(at);
            if (block == null) {
                block = load(at, to, expected);
            } else {
                byUse.addLast(block);
            }
            for (BytesReader in = new BytesReader(block.rows); in.hasMore(); ) {
                Bytes row = in.bytes();
                Bytes value = in.bytes();
                if (!isBefore(row, at) && (!isBefore(row, to) || !visitor.row(row, value))) {
                    return;
                }
            }
            at = block.to;
        }
    }

    private Block load(Bytes from, Bytes to, int rowsMax) {
        Bytes next = blocks.higherKey(from);
        Bytes[] end = {next != null && isBefore(next, to) ? next : to};
        BytesWriter out = new BytesWriter();
        int[] left = {rowsMax};
        source.scan(
                from,
                end[0],
                (row, value) -> {
                    out.bytes(row).bytes(value);
                    // half of the size is left for later rows
                    boolean hasRoom = --left[0] > 0 && out.length() < BLOCK_BYTES_MAX / 2;
                    if (!hasRoom) {
                        end[0] = RowOrder.after(row);
                    }
                    return hasRoom;
                });
        Block block = new Block(from, end[0], out.finish());
        blocks.put(from, block);
        byUse.add(block);
        bytes += block.bytes();
        makeRoom();
        return block;
    }

    /// A row of the source has changed.
    ///
    /// @param value null if it is removed
    void changed(Bytes row, @Nullable Bytes value) {
        Block block = containing(row);
        if (block == null) {
            return;
        }
        Bytes rows = replaced(block.rows, row, value);
        bytes += rows.length() - block.rows.length();
        block.rows = rows;
        // the finished items of a queue must not leave a chain of empty blocks
        if (rows.isEmpty() || rows.length() > BLOCK_BYTES_MAX) {
            drop(block);
        }
        makeRoom();
    }

    private static Bytes replaced(Bytes rows, Bytes changed, @Nullable Bytes changedValue) {
        int from = 0;
        int length = 0;
        for (BytesReader in = new BytesReader(rows); in.hasMore(); ) {
            Bytes row = in.bytes();
            int size = 2 * Integer.BYTES + row.length() + in.bytes().length();
            if (!isBefore(row, changed)) {
                length = row.equals(changed) ? size : 0;
                break;
            }
            from += size;
        }
        BytesWriter out = new BytesWriter().raw(rows.toByteArray(), from);
        if (changedValue != null) {
            out.bytes(changed).bytes(changedValue);
        }
        byte[] rest = rows.slice(from + length, rows.length()).toByteArray();
        return out.raw(rest, rest.length).finish();
    }

    /// Any rows of the source may have changed.
    void clear() {
        blocks.clear();
        byUse.clear();
        bytes = 0;
    }

    /// Its memory.
    long bytes() {
        return bytes;
    }

    private void makeRoom() {
        while (bytes > bytesMax.getAsLong()) {
            drop(byUse.getFirst());
        }
    }

    private void drop(Block block) {
        blocks.remove(block.from);
        byUse.remove(block);
        bytes -= block.bytes();
    }

    private @Nullable Block containing(Bytes row) {
        Map.Entry<Bytes, Block> floor = blocks.floorEntry(row);
        return floor != null && isBefore(row, floor.getValue().to) ? floor.getValue() : null;
    }

    private static boolean isBefore(Bytes one, Bytes other) {
        return Bytes.compareUnsigned(one, other) < 0;
    }
}
