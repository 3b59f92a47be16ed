package dev.quorate.internal.kv.type;

import dev.quorate.internal.rows.keyspace.Cell;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.types.Bytes;
import java.util.BitSet;
import java.util.List;

/// Executes one `LREM`. The longest run of remaining elements stays where it is, and the others
/// move towards it, so a removal near either end costs the same in a list of any length.
///
/// Offsets count from the end of the list at which the search begins.
final class ListRemoval {
    private final Keyspace keys;
    private final Elements elements;
    private final Bytes key;
    private final Cell list;
    private final boolean isBack;

    /// Offsets of the removed elements. The steps of an entry keep them far below 2³¹.
    private final BitSet removed = new BitSet();

    /// @param isBack whether the search begins at the tail
    ListRemoval(Keyspace keys, Bytes key, Cell list, boolean isBack) {
        this.keys = keys;
        this.elements = new Elements(keys);
        this.key = key;
        this.list = list;
        this.isBack = isBack;
    }

    /// Removes at most `most` equal elements, and returns their number.
    long remove(Bytes wanted, long most) {
        long[] found = {0};
        visit(
                0,
                list.fields(),
                (offset, value) -> {
                    if (value.equals(wanted)) {
                        removed.set(Math.toIntExact(offset));
                        found[0]++;
                    }
                    return found[0] < most;
                });
        if (found[0] == list.fields()) {
            keys.remove(key);
        } else if (found[0] > 0) {
            closeHoles(list.fields() - found[0]);
        }
        return found[0];
    }

    private void closeHoles(long size) {
        long runStart = removed.length();
        long runEnd = list.fields();
        for (int at = 0; at < removed.length(); ) {
            int hole = removed.nextSetBit(at);
            if (hole - at > runEnd - runStart) {
                runStart = at;
                runEnd = hole;
            }
            at = hole + 1;
        }
        Elements.Collected moved = new Elements.Collected(keys.semantics());
        collect(0, runStart, moved);
        int before = moved.items.size();
        collect(runEnd, list.fields(), moved);
        long start = runStart - before;
        write(start, moved.items.subList(0, before));
        write(runEnd, moved.items.subList(before, moved.items.size()));
        clear(0, start);
        clear(start + size, list.fields());
        long first = position(isBack ? start + size - 1 : start);
        keys.put(key, Cell.list(list.stamp(), size, first, list.expiryMicros()));
    }

    private void collect(long from, long to, Elements.Collected moved) {
        visit(
                from,
                to,
                (offset, value) ->
                        (offset < removed.length() && removed.get((int) offset))
                                || moved.addMoved(elements, value));
    }

    private void write(long from, List<Bytes> values) {
        for (int i = 0; i < values.size(); i++) {
            keys.elements()
                    .putField(key, list, Cell.listElement(position(from + i)), values.get(i));
        }
    }

    private void clear(long from, long to) {
        for (long offset = from; offset < to; offset++) {
            keys.elements().removeField(key, list, Cell.listElement(position(offset)));
            elements.checkTaken(offset - from);
        }
    }

    private long position(long offset) {
        return list.first() + (isBack ? list.fields() - 1 - offset : offset);
    }

    private interface OffsetVisitor {
        /// Returns whether to continue.
        boolean element(long offset, Bytes value);
    }

    private void visit(long from, long to, OffsetVisitor visitor) {
        if (from >= to) {
            return;
        }
        long[] at = {from};
        Keyspace.KeyVisitor rows = (_, value) -> visitor.element(at[0]++, value) && at[0] < to;
        if (isBack) {
            keys.elements().visitFieldsBack(key, list, Cell.listElement(position(from) + 1), rows);
        } else {
            keys.elements().visitFields(key, list, Cell.listElement(position(from)), rows);
        }
    }
}
