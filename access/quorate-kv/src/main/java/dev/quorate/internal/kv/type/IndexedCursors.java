package dev.quorate.internal.kv.type;

import dev.quorate.internal.kv.command.KeyPage;
import dev.quorate.internal.rows.keyspace.Cell;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.internal.rows.keyspace.RankIndex;
import dev.quorate.types.Bytes;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The cursors of a scan over a collection with a [RankIndex]. A cursor has a hash of the next name
/// and its approximate position, so any replica finds it near there. It marks an element that was
/// not returned yet, because clients often remove those that were.
///
/// Cursors have 53 bits, for clients that keep them in a double: a flag, the position and the hash.
final class IndexedCursors {
    private static final long FLAG = 1L << 52;
    private static final int HASH_BITS = 34;
    private static final long HASH_MASK = (1L << HASH_BITS) - 1;

    /// Positions are rounded down to a multiple of this.
    private static final long GRAIN = 64;

    private static final long GRAINS_MAX = (FLAG >>> HASH_BITS) - 1;

    /// Rows that the search visits in one direction before it turns.
    private static final int STRIDE = 256;

    private final Keyspace keys;
    private final Bytes key;
    private final Cell cell;
    private final RankIndex index;

    IndexedCursors(Keyspace keys, Bytes key, Cell cell) {
        this.keys = keys;
        this.key = key;
        this.cell = cell;
        index = RankIndex.of(keys, key, cell);
    }

    static boolean isOne(long cursor) {
        return cursor >>> 52 == 1;
    }

    boolean isIndexed() {
        return index.isComplete();
    }

    /// The cursor of a scan that continues with this element.
    long of(Bytes name, Bytes value) {
        Bytes ordered =
                cell.kind() == Cell.SORTED_SET
                        ? ScoreOrder.name(ScoreOrder.scoreOf(value), name)
                        : name;
        long grains = Math.min(GRAINS_MAX, index.bucketOf(ordered).before() / GRAIN);
        return FLAG | grains << HASH_BITS | (KeyPage.mark(name) & HASH_MASK);
    }

    /// Searches in both directions from the position of a cursor.
    ///
    /// @return null if the element was removed, or is further away than `rowsMax`
    @Nullable Bytes find(long cursor, long rowsMax) {
        long position = Math.min(cell.fields() - 1, ((cursor ^ FLAG) >>> HASH_BITS) * GRAIN);
        Bytes after = index.bucketAt(position).from();
        Bytes before = after;
        for (long rows = 0; rows < rowsMax && (after != null || before != null); rows += STRIDE) {
            boolean isBack = after == null || (before != null && rows / STRIDE % 2 == 1);
            Stride stride = new Stride(cursor & HASH_MASK);
            if (isBack) {
                keys.elements().visitFieldsBack(key, cell.ordered(), before, stride);
                before = stride.left > 0 ? null : stride.last;
            } else {
                keys.elements()
                        .visitFields(key, cell.ordered(), Objects.requireNonNull(after), stride);
                after = stride.left > 0 ? null : KeyPage.after(stride.last);
            }
            if (stride.found != null) {
                return stride.found;
            }
        }
        return null;
    }

    private final class Stride implements Keyspace.KeyVisitor {
        private final long hash;
        int left = STRIDE;
        Bytes last = Bytes.EMPTY;
        @Nullable Bytes found;

        Stride(long hash) {
            this.hash = hash;
        }

        @Override
        public boolean key(Bytes row, Bytes value) {
            last = row;
            Bytes name = cell.kind() == Cell.SORTED_SET ? ScoreOrder.parse(row).member() : row;
            if ((KeyPage.mark(name) & HASH_MASK) == hash) {
                found = name;
            }
            return found == null && --left > 0;
        }
    }
}
