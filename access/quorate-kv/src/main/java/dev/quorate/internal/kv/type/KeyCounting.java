package dev.quorate.internal.kv.type;

import dev.quorate.internal.kv.command.DatabaseSizes;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.rows.keyspace.Cell;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.internal.shard.ShardRow;
import dev.quorate.kv.command.Database;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.types.Bytes;
import java.util.BitSet;

/// Counts the keys of a group by database. It reads counters, and visits only the keys of vShards
/// that are moving.
public final class KeyCounting {
    /// Limits of the sample from which the share of expiring keys is estimated.
    private static final int SAMPLE_KEYS = 256;

    private static final long SAMPLE_BYTES = 1 << 20;

    private final Keyspace keys;

    public KeyCounting(Keyspace keys) {
        this.keys = keys;
    }

    /// Counts keys without the copies of vShards that are arriving or being removed.
    public Reply count(KvQuery.Count query) {
        BitSet counted = query.vshards().toBitSet();
        BitSet others = new BitSet();
        keys.kept()
                .visitShardRows((row, leftover) -> {
                    switch (row.state()) {
                        case OWNED, FROZEN -> others.set(row.vshard().value());
                        case RECEIVING, AWAY -> {
                            counted.clear(row.vshard().value());
                            others.set(
                                    row.vshard().value(),
                                    row.state() == ShardRow.State.RECEIVING || !leftover.isEmpty());
                        }
                        case PAUSED, UNCHANGED -> {}
                    }
                });
        others.andNot(counted);
        long[] visited = keysOf(query.isAll() ? others : counted);
        DatabaseSizes sizes = DatabaseSizes.NONE;
        for (int number = 0; number < Database.COUNT; number++) {
            Database database = new Database(number);
            long count = query.isAll() ? keys.count(number) - visited[number] : visited[number];
            if (count != 0) {
                sizes =
                        sizes.with(
                                database,
                                count,
                                query.withExpiring() ? expiring(database, counted, count) : 0);
            }
        }
        return sizes.toReply();
    }

    private long[] keysOf(BitSet vshards) {
        long[] counts = new long[Database.COUNT];
        vshards.stream()
                .forEach(vshard ->
                        keys.visit(
                                vshard,
                                Bytes.EMPTY,
                                (key, _) -> ++counts[Database.of(key).number()] > 0));
        return counts;
    }

    /// Exact for few keys. Otherwise each vShard gives some, since a vShard is sorted by name.
    private long expiring(Database database, BitSet vshards, long count) {
        long perVShard =
                count <= SAMPLE_KEYS
                        ? count
                        : Math.ceilDiv(SAMPLE_KEYS, Math.max(1, vshards.cardinality()));
        long[] sample = {0, 0, 0};
        for (int v = vshards.nextSetBit(0);
                v >= 0 && sample[0] < count && sample[2] < SAMPLE_BYTES;
                v = vshards.nextSetBit(v + 1)) {
            long end = sample[0] + perVShard;
            KeyPages.visit(
                    keys,
                    database,
                    v,
                    Bytes.EMPTY,
                    (_, row) -> {
                        sample[1] += Cell.isLive(row, Cell.NEVER - 1) ? 0 : 1;
                        sample[2] += row.length();
                        return ++sample[0] < end && sample[2] < SAMPLE_BYTES;
                    });
        }
        return sample[0] == 0 ? 0 : Math.round((double) count * sample[1] / sample[0]);
    }
}
