package dev.quorate.internal.kv.type;

import dev.quorate.internal.rows.keyspace.Cell;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.internal.rows.keyspace.RefusedWrite;
import dev.quorate.internal.types.Hash64;
import dev.quorate.types.Bytes;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// Chooses random members of sets and sorted sets, and random fields of hashes.
final class RandomElements {
    /// Elements among which entries before cluster version 4 choose.
    private static final int FIRST_MAX = 1_000;

    /// Largest collection without a complete index in which a draw may read any element.
    private static final int UNINDEXED_MAX = 4_096;

    private RandomElements() {}

    /// Refuses the counts that Redis refuses, because it doubles them for names with values.
    static void checkCount(long count, boolean withValues) {
        if (withValues && (count > Long.MAX_VALUE / 2 || count < -Long.MAX_VALUE / 2)) {
            throw new RefusedWrite("ERR value is out of range");
        }
    }

    /// Names of random elements, in random order.
    ///
    /// @param count if negative, names may occur several times
    static List<Bytes> choose(Invocation call, Bytes key, @Nullable Cell cell, long count) {
        if (cell == null || count == 0) {
            return List.of();
        }
        Keyspace keys = call.keys();
        if (!keys.semantics().indexesCollections()) {
            return amongFirst(keys, key, cell, count, new SplittableRandom(call.seed()));
        }
        // the commands of one entry have the same seed, but not the same steps left
        long seed = Hash64.of(Hash64.of(call.seed(), call.number()), keys.work().left());
        SplittableRandom random = new SplittableRandom(seed);
        Ranks ranks = new Ranks(keys, key, cell);
        if (!ranks.isIndexed() && cell.fields() > UNINDEXED_MAX) {
            return amongFirst(keys, key, cell, count, random);
        }
        long wanted = count < 0 ? magnitude(count) : Math.min(count, cell.fields());
        Elements.Collected.checkCount(wanted, keys.semantics());
        keys.work().add(wanted);
        long[] positions =
                count < 0
                        ? random.longs(wanted, 0, cell.fields()).toArray()
                        : distinct((int) wanted, cell.fields(), random);
        return namesAt(keys, ranks, positions, cell);
    }

    private static long magnitude(long count) {
        return Math.abs(Math.max(count, -Long.MAX_VALUE));
    }

    /// The start of a Fisher–Yates shuffle of all positions.
    private static long[] distinct(int wanted, long size, SplittableRandom random) {
        long[] positions = new long[wanted];
        Map<Long, Long> swapped = new HashMap<>();
        for (int i = 0; i < wanted; i++) {
            long other = random.nextLong(i, size);
            positions[i] = swapped.getOrDefault(other, other);
            swapped.put(other, swapped.getOrDefault((long) i, (long) i));
            swapped.remove((long) i);
        }
        return positions;
    }

    private static List<Bytes> namesAt(Keyspace keys, Ranks ranks, long[] positions, Cell cell) {
        long[] sorted = Arrays.stream(positions).sorted().distinct().toArray();
        Elements.Collected names = new Elements.Collected(keys.semantics());
        boolean hasScore = cell.kind() == Cell.SORTED_SET;
        ranks.visitAt(sorted, row -> names.add(hasScore ? ScoreOrder.parse(row).member() : row));
        Elements.Collected chosen = new Elements.Collected(keys.semantics());
        for (long position : positions) {
            chosen.add(names.items.get(Arrays.binarySearch(sorted, position)));
        }
        return chosen.items;
    }

    private static List<Bytes> amongFirst(
            Keyspace keys, Bytes key, Cell cell, long count, SplittableRandom random) {
        long wanted = keys.semantics().count(magnitude(count));
        long choice = Math.max(FIRST_MAX, count < 0 ? 0 : wanted);
        Elements.Collected first = new Elements.Collected(keys.semantics());
        keys.elements()
                .visitFields(
                        key,
                        cell,
                        Bytes.EMPTY,
                        (name, _) -> first.add(name) && first.items.size() < choice);
        Elements.Collected chosen = new Elements.Collected(keys.semantics());
        List<Bytes> left = first.items;
        for (long i = 0; i < wanted && !left.isEmpty(); i++) {
            int at = random.nextInt(left.size());
            chosen.add(left.get(at));
            if (count > 0) {
                left.set(at, left.getLast());
                left.removeLast();
            }
        }
        return chosen.items;
    }
}
