package dev.quorate.app.redisdata;

import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;

/// Divides keys among connections.
///
/// Consecutive commands of a connection share a transaction, which has a cost for each of its
/// groups. So keys of one group should be neighbours. The plain port does not name groups, but a
/// new cluster assigns vShards to them in turn: for 2, 4, 8, … groups, the lowest bits of a vShard
/// select its group. Other assignments are only slower.
final class KeyPartition {
    private KeyPartition() {}

    /// At most `count` parts of similar size. None is empty, and no two share a slot, so that their
    /// commands never wait for the same locks.
    static <K> List<List<K>> of(List<K> keys, Function<K, Bytes> name, int count) {
        // the rank of a key's slot, and then its position
        long[] order = new long[keys.size()];
        for (int i = 0; i < order.length; i++) {
            int slot = KeySlot.of(name.apply(keys.get(i)).toByteArray());
            long rank =
                    Integer.toUnsignedLong(Integer.reverse(slot / KeySlot.PER_VSHARD)) / 2 + slot;
            order[i] = rank << Integer.SIZE | i;
        }
        Arrays.sort(order);
        List<List<K>> parts = new ArrayList<>();
        for (int i = 0; i < order.length; i++) {
            boolean isNewSlot = i == 0 || order[i] >> Integer.SIZE != order[i - 1] >> Integer.SIZE;
            if (i == 0
                    || (isNewSlot && parts.getLast().size() >= Math.ceilDiv(keys.size(), count))) {
                parts.add(new ArrayList<>());
            }
            parts.getLast().add(keys.get((int) order[i]));
        }
        return parts;
    }
}
