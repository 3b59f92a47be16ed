package dev.quorate.app.redisdata;

import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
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
        Map<Long, List<K>> bySlot = new TreeMap<>();
        for (K key : keys) {
            int slot = KeySlot.of(name.apply(key).toByteArray());
            long rank = Integer.toUnsignedLong(Integer.reverse(slot / KeySlot.PER_VSHARD)) + slot;
            bySlot.computeIfAbsent(rank, _ -> new ArrayList<>()).add(key);
        }
        List<List<K>> parts = new ArrayList<>();
        for (List<K> ofSlot : bySlot.values()) {
            if (parts.isEmpty() || parts.getLast().size() >= Math.ceilDiv(keys.size(), count)) {
                parts.add(new ArrayList<>());
            }
            parts.getLast().addAll(ofSlot);
        }
        return parts;
    }
}
