package dev.quorate.types;

import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Consumer;

/// An immutable set of vShards.
///
/// @param bits bit `v % 8` of byte `v / 8` is set if the vShard `v` is included
public record VShardSet(Bytes bits) {
    /// Length of the bits of all vShards.
    public static final int BYTES_MAX = VShardId.COUNT / Byte.SIZE;

    /// No vShard.
    public static final VShardSet NONE = new VShardSet(Bytes.EMPTY);

    /// Every vShard.
    public static final VShardSet ALL = of(VShardId.all());

    private static final int RANGES_SHOWN = 8;

    public VShardSet {
        if (bits.length() > BYTES_MAX) {
            throw new MalformedBytes("too many vShards: " + bits.length() + " bytes");
        }
    }

    /// The vShards whose bits are set.
    public static VShardSet of(BitSet vshards) {
        return new VShardSet(Bytes.wrap(vshards.toByteArray()));
    }

    /// These vShards, in any order.
    public static VShardSet of(Collection<VShardId> vshards) {
        BitSet set = new BitSet();
        vshards.forEach(vshard -> set.set(vshard.value()));
        return of(set);
    }

    /// Whether a vShard is included.
    public boolean contains(int vshard) {
        return vshard / Byte.SIZE < bits.length()
                && (bits.at(vshard / Byte.SIZE) >> vshard % Byte.SIZE & 1) != 0;
    }

    /// Whether the vShard of a key is included.
    public boolean containsKey(byte[] key) {
        return contains(KeySlot.vshardOf(key).value());
    }

    /// Whether all of the other set is included.
    public boolean containsAll(VShardSet other) {
        return equals(other) || other.minus(this).isEmpty();
    }

    /// Whether there is no vShard.
    public boolean isEmpty() {
        return next(0) < 0;
    }

    /// The number of vShards.
    public int size() {
        return toBitSet().cardinality();
    }

    /// The first vShard from `vshard` on; -1 for none.
    public int next(int vshard) {
        for (int v = vshard; v < bits.length() * Byte.SIZE; v++) {
            if (contains(v)) {
                return v;
            }
        }
        return -1;
    }

    /// The vShards from `vshard` on.
    public VShardSet from(int vshard) {
        return changed(rest -> rest.clear(0, vshard));
    }

    /// The vShards of either set.
    public VShardSet union(VShardSet other) {
        return changed(set -> set.or(other.toBitSet()));
    }

    /// The vShards of both sets.
    public VShardSet intersection(VShardSet other) {
        return changed(set -> set.and(other.toBitSet()));
    }

    /// The vShards that are not in the other set.
    public VShardSet minus(VShardSet other) {
        return changed(set -> set.andNot(other.toBitSet()));
    }

    private VShardSet changed(Consumer<BitSet> change) {
        BitSet set = toBitSet();
        change.accept(set);
        return of(set);
    }

    /// A copy that can be changed.
    public BitSet toBitSet() {
        return BitSet.valueOf(bits.toByteArray());
    }

    /// The vShards, ascending.
    public List<VShardId> toList() {
        return toBitSet().stream().mapToObj(VShardId::new).toList();
    }

    /// All their slots.
    public SlotSet slots() {
        return SlotSet.ofVShards(toList());
    }

    /// The first ranges, such as `v7, v16-v31`.
    @Override
    public String toString() {
        StringJoiner text = new StringJoiner(", ").setEmptyValue("no vShard");
        BitSet set = toBitSet();
        int first = set.nextSetBit(0);
        for (int shown = 0; first >= 0 && shown < RANGES_SHOWN; shown++) {
            int end = set.nextClearBit(first);
            text.add("v" + first + (end == first + 1 ? "" : "-v" + (end - 1)));
            first = set.nextSetBit(end);
        }
        return first < 0 ? text.toString() : text + " and others";
    }
}
