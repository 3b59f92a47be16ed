package dev.quorate.internal.kv.type;

import dev.quorate.internal.rows.keyspace.Cell;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.internal.rows.keyspace.RankIndex;
import dev.quorate.internal.rows.keyspace.RankIndex.Bucket;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Converts between the names of a collection's rows under [Cell#ordered] and their positions. Each
/// answer reads a path of the [RankIndex] and a part of one or two buckets.
final class Ranks {
    private final Keyspace keys;
    private final Bytes key;
    private final Cell rows;
    private final RankIndex index;

    Ranks(Keyspace keys, Bytes key, Cell cell) {
        this.keys = keys;
        this.key = key;
        this.rows = cell.ordered();
        this.index = RankIndex.of(keys, key, cell);
    }

    /// Whether all buckets are small.
    boolean isIndexed() {
        return index.isComplete();
    }

    /// The number of names in a range. It reads no rows outside of the range.
    ///
    /// @param to exclusive; null for no end
    long count(Bytes from, @Nullable Bytes to) {
        if (to != null && Bytes.compareUnsigned(from, to) >= 0) {
            return 0;
        }
        Bucket first = index.bucketOf(from);
        Bucket last = to == null ? null : index.bucketOf(to);
        if (last != null && last.before() == first.before()) {
            return countRows(from, to);
        }
        long inFirst = from.equals(first.from()) ? first.count() : countRows(from, first.to());
        long end = last == null ? rows.fields() : last.before() + countRows(last.from(), to);
        return inFirst + end - (first.before() + first.count());
    }

    private long countRows(Bytes from, @Nullable Bytes to) {
        long[] count = {0};
        keys.elements()
                .visitFields(
                        key,
                        rows,
                        from,
                        (name, _) -> {
                            boolean isInside = to == null || Bytes.compareUnsigned(name, to) < 0;
                            count[0] += isInside ? 1 : 0;
                            return isInside;
                        });
        return count[0];
    }

    /// The name at a position, counted from 0.
    Bytes nameAt(long position) {
        List<Bytes> found = new ArrayList<>(1);
        visitAt(new long[] {position}, found::add);
        return found.getFirst();
    }

    /// Passes the names at some positions to a receiver, in their order.
    ///
    /// @param positions ascending, each only once
    void visitAt(long[] positions, Consumer<Bytes> receiver) {
        int[] done = {0};
        while (done[0] < positions.length) {
            Bucket bucket = index.bucketAt(positions[done[0]]);
            long end = bucket.before() + bucket.count();
            long first = positions[done[0]];
            boolean isAlone = done[0] + 1 == positions.length || positions[done[0] + 1] >= end;
            boolean isBack = isAlone && end - first <= first - bucket.before();
            long[] at = {isBack ? end - 1 : bucket.before()};
            int doneBefore = done[0];
            Keyspace.KeyVisitor visitor =
                    (name, _) -> {
                        if (at[0] == positions[done[0]]) {
                            receiver.accept(name);
                            done[0]++;
                        }
                        at[0] += isBack ? -1 : 1;
                        return done[0] < positions.length && positions[done[0]] < end;
                    };
            if (isBack) {
                keys.elements().visitFieldsBack(key, rows, bucket.to(), visitor);
            } else {
                keys.elements().visitFields(key, rows, bucket.from(), visitor);
            }
            if (done[0] == doneBefore) {
                throw new IllegalStateException("a collection lacks its element " + first);
            }
        }
    }
}
