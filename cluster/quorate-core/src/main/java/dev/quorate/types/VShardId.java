package dev.quorate.types;

import java.util.List;
import java.util.stream.IntStream;

/// Identity of a virtual shard: the unit of data that is placed and moved. There are always
/// [#COUNT] of them.
///
/// @param value in `[0, COUNT)`
public record VShardId(int value) implements Comparable<VShardId> {
    /// Number of vShards of a cluster.
    public static final int COUNT = 1024;

    public VShardId {
        if (value < 0 || value >= COUNT) {
            throw new IllegalArgumentException("vShard id out of range: " + value);
        }
    }

    @Override
    public int compareTo(VShardId other) {
        return Integer.compare(value, other.value);
    }

    @Override
    public String toString() {
        return "v" + value;
    }

    /// All vShards, ascending.
    public static List<VShardId> all() {
        return IntStream.range(0, COUNT).mapToObj(VShardId::new).toList();
    }
}
