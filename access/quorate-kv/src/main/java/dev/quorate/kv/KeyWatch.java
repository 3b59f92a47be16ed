package dev.quorate.kv;

import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.kv.command.KeyChange;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.kv.command.QueryCodec;
import dev.quorate.node.Cluster;
import dev.quorate.node.Watch;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardId;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/// Watches keys of the key–value store, in the program that runs a node. A watch follows its key to
/// other groups.
public final class KeyWatch {
    private KeyWatch() {}

    /// Watches a key from now on.
    ///
    /// @param consumer called for one change at a time, on a virtual thread
    public static Watch start(Cluster cluster, byte[] key, Consumer<KeyChange> consumer) {
        VShardId vshard = KeySlot.vshardOf(key);
        long epoch = cluster.shards().epochOf(vshard);
        long index = index(cluster, key);
        while (epoch != cluster.shards().epochOf(vshard)) {
            // the vShard has moved, perhaps before the answer
            epoch = cluster.shards().epochOf(vshard);
            index = index(cluster, key);
        }
        return start(cluster, key, new Watch.Position(epoch, index), consumer);
    }

    private static long index(Cluster cluster, byte[] key) {
        byte[] query = QueryCodec.encode(new KvQuery.Exists(List.of())).toByteArray();
        return cluster.shards()
                .readFrom(key, query, ReadLevel.LINEARIZABLE, Reach.FORWARD)
                .join()
                .at()
                .index();
    }

    /// Watches a key after an index that was read since the key was last moved to another group.
    public static Watch start(
            Cluster cluster, byte[] key, long after, Consumer<KeyChange> consumer) {
        long epoch = cluster.shards().epochOf(KeySlot.vshardOf(key));
        return start(cluster, key, new Watch.Position(epoch, after), consumer);
    }

    /// Watches a key after a position that an earlier watch has reached.
    public static Watch start(
            Cluster cluster, byte[] key, Watch.Position after, Consumer<KeyChange> consumer) {
        VShardId vshard = KeySlot.vshardOf(key);
        Bytes watched = Bytes.copyOf(key);
        LongFunction<Bytes> inLog = index -> QueryCodec.encode(new KvQuery.Changes(watched, index));
        if (watched.isEmpty()) { // stands for all keys of the group
            return Watch.start(
                    Watch.source(cluster.shards(), vshard, inLog),
                    after,
                    change -> consumer.accept(KeyChange.of(change)));
        }
        AtomicBoolean wasRemoved = new AtomicBoolean();
        return Watch.start(
                Watch.following(
                        cluster.shards(),
                        vshard,
                        request -> QueryCodec.encode(new KvQuery.Follow(watched, request))),
                after,
                encoded -> {
                    KeyChange change = KeyChange.of(encoded);
                    boolean isRemoval = change.kind() == KeyChange.Kind.REMOVED;
                    // a key that expires during the hand-over of its vShard does so in both groups
                    if (!wasRemoved.getAndSet(isRemoval) || !isRemoval) {
                        consumer.accept(change);
                    }
                });
    }
}
