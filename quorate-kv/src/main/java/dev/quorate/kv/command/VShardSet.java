package dev.quorate.kv.command;

import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import java.util.BitSet;

/// Some vShards of one group, in ascending order.
///
/// @param bits bit `v % 8` of byte `v / 8` is set if the vShard `v` is included
public record VShardSet(Bytes bits) {
    static final int BYTES_MAX = VShardId.COUNT / Byte.SIZE;

    public VShardSet {
        if (bits.length() > BYTES_MAX) {
            throw new IllegalArgumentException("too many vShards: " + bits.length() + " bytes");
        }
    }

    /// The vShards whose bits are set.
    public static VShardSet of(BitSet vshards) {
        return new VShardSet(Bytes.wrap(vshards.toByteArray()));
    }

    /// The first vShard from `vshard` on; -1 for none.
    public int next(int vshard) {
        for (int v = vshard; v < bits.length() * Byte.SIZE; v++) {
            if ((bits.at(v / Byte.SIZE) >> v % Byte.SIZE & 1) != 0) {
                return v;
            }
        }
        return -1;
    }

    /// The vShards from `vshard` on.
    public VShardSet from(int vshard) {
        BitSet rest = toBitSet();
        rest.clear(0, vshard);
        return of(rest);
    }

    /// A copy that can be changed.
    public BitSet toBitSet() {
        return BitSet.valueOf(bits.toByteArray());
    }
}
