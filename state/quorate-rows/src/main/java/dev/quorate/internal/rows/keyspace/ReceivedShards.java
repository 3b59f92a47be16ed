package dev.quorate.internal.rows.keyspace;

import dev.quorate.api.StateMachine.Remembered;
import dev.quorate.internal.shard.ShardRow;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// vShards that a group is receiving, from another group or a backup. Their keys do not expire
/// until all rows have arrived: a later row may postpone the expiry of a collection, whose elements
/// are not sent again. One lane owns it.
final class ReceivedShards {
    /// By vShard a time before which none of its keys expires.
    private final Map<Integer, Long> firstExpiryMicros = new TreeMap<>();

    /// Reads what the group is receiving.
    ///
    /// @param kept results that the group keeps; those of moves say what it receives
    /// @param expiryMicros a time before which no key expires
    void begin(List<Remembered> kept, long expiryMicros) {
        firstExpiryMicros.clear();
        for (Remembered result : kept) {
            int vshard = receiving(result.name());
            if (vshard >= 0) {
                firstExpiryMicros.put(vshard, expiryMicros);
            }
        }
    }

    /// The vShard if the name of a kept result says that the group receives it; otherwise -1.
    private static int receiving(@Nullable Bytes name) {
        if (name == null || !ShardRow.isOne(name)) {
            return -1;
        }
        ShardRow row = ShardRow.of(name);
        return row.state() == ShardRow.State.RECEIVING ? row.vshard().value() : -1;
    }

    /// An entry has replaced kept results.
    ///
    /// @param expiryMicros a time before which no key of other vShards expires; a vShard may still
    ///   have keys when its reception begins
    /// @return a time before which no key expires that can expire from now on
    long replaced(List<Bytes> obsolete, @Nullable Bytes next, long expiryMicros) {
        int now = receiving(next);
        if (now >= 0) {
            firstExpiryMicros.putIfAbsent(now, expiryMicros);
        }
        long first = Cell.NEVER;
        for (Bytes name : obsolete) {
            int vshard = receiving(name);
            Long arrived = vshard == now ? null : firstExpiryMicros.remove(vshard);
            first = arrived == null ? first : Math.min(first, arrived);
        }
        return first;
    }

    /// Whether a key belongs to one of these vShards.
    boolean contains(Bytes key) {
        // nearly always empty, and the vShard of a key costs a checksum
        return !firstExpiryMicros.isEmpty() && firstExpiryMicros.containsKey(vshardOf(key));
    }

    private static int vshardOf(Bytes key) {
        return KeySlot.vshardOf(key.toByteArray()).value();
    }

    /// A key with an expiry was stored.
    ///
    /// @return when it can expire; [Cell#NEVER] if its vShard is being received
    long stored(Bytes key, long expiryMicros) {
        if (!contains(key)) {
            return expiryMicros;
        }
        firstExpiryMicros.merge(vshardOf(key), expiryMicros, Math::min);
        return Cell.NEVER;
    }
}
