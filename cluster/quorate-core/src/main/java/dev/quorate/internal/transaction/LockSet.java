package dev.quorate.internal.transaction;

import dev.quorate.internal.types.Hash64;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.KeySlot;
import dev.quorate.types.MalformedBytes;
import dev.quorate.types.SlotSet;
import java.util.Arrays;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// What a request locks: whole slots, or some keys in them (ADR 46). Two sets conflict if they
/// share a key, or if they share a slot and either is whole (rule L1). Immutable.
///
/// A key is named by its slot and a hash, so keys with equal hashes share a lock.
public final class LockSet {
    /// Length of an encoded key.
    public static final int KEY_BYTES = Short.BYTES + Integer.BYTES;

    private static final long[] WHOLE = {};

    /// No lock.
    public static final LockSet NONE = of(SlotSet.NONE);

    private final SlotSet slots;
    // strictly ascending
    private final long[] keys;

    private LockSet(SlotSet slots, long[] keys) {
        this.slots = slots;
        this.keys = keys;
    }

    /// Whole slots.
    public static LockSet of(SlotSet slots) {
        return new LockSet(slots, WHOLE);
    }

    /// These results of [#keyOf], in any order and with repetitions.
    public static LockSet ofKeys(long... keys) {
        long[] sorted = keys.clone();
        Arrays.sort(sorted);
        int count = 0;
        for (long key : sorted) {
            if (count == 0 || sorted[count - 1] != key) {
                sorted[count++] = key;
            }
        }
        return ofAscending(Arrays.copyOf(sorted, count));
    }

    private static LockSet ofAscending(long[] keys) {
        int[] slots = new int[keys.length];
        Arrays.setAll(slots, i -> slotOf(keys[i]));
        return new LockSet(SlotSet.of(slots), keys);
    }

    /// The name of the lock on a stored key. Log entries contain it, so it must not change.
    public static long keyOf(int slot, Bytes key) {
        return beforeKeysOf(slot) | Math.max(1, Hash64.of(key) >>> Integer.SIZE);
    }

    /// A number that names no key, directly below the keys of a slot.
    static long beforeKeysOf(int slot) {
        return (long) slot << Integer.SIZE;
    }

    static int slotOf(long key) {
        return (int) (key >>> Integer.SIZE);
    }

    /// The slots in which something is locked.
    public SlotSet slots() {
        return slots;
    }

    /// Whether its slots are locked whole.
    public boolean isWhole() {
        return keys.length == 0;
    }

    /// The keys, ascending; none if the set is whole.
    public long[] keys() {
        return keys.clone();
    }

    long key(int index) {
        return keys[index];
    }

    int keyCount() {
        return keys.length;
    }

    /// Whether the set locks a key, alone or with its slot.
    public boolean contains(long key) {
        return isWhole() ? slots.contains(slotOf(key)) : Arrays.binarySearch(keys, key) >= 0;
    }

    /// Whether the set locks all that the other one does.
    public boolean covers(LockSet other) {
        return slots.containsAll(other.slots)
                && (isWhole()
                        || other.slots.isEmpty()
                        || (!other.isWhole()
                                && Arrays.stream(other.keys).allMatch(this::contains)));
    }

    /// A set that covers both. It is whole if either has a whole slot.
    LockSet union(LockSet other) {
        if (covers(other)) {
            return this;
        }
        if (slots.isEmpty()) {
            return other;
        }
        return isWhole() || other.isWhole()
                ? of(slots.union(other.slots))
                : ofKeys(
                        LongStream.concat(Arrays.stream(keys), Arrays.stream(other.keys))
                                .toArray());
    }

    /// The locks in some slots.
    LockSet within(SlotSet some) {
        if (isWhole()) {
            return of(slots.intersection(some));
        }
        LongStream.Builder found = LongStream.builder();
        for (int slot : some.toArray()) {
            int at = -Arrays.binarySearch(keys, beforeKeysOf(slot)) - 1;
            while (at < keys.length && slotOf(keys[at]) == slot) {
                found.add(keys[at++]);
            }
        }
        return ofAscending(found.build().toArray());
    }

    /// One of the locks of a set that is not empty.
    LockSet first() {
        return isWhole() ? of(SlotSet.of(slots.first())) : ofKeys(keys[0]);
    }

    /// Appends the slots or the keys. The reader must know which.
    BytesWriter writeTo(BytesWriter out) {
        if (isWhole()) {
            return slots.writeTo(out);
        }
        out.i32(keys.length);
        for (long key : keys) {
            out.u8(slotOf(key) >> Byte.SIZE).u8(slotOf(key)).i32((int) key);
        }
        return out;
    }

    /// Reads what [#writeTo] wrote.
    static LockSet read(BytesReader in, boolean isWhole) {
        if (isWhole) {
            return of(SlotSet.read(in));
        }
        long[] keys = new long[in.count(KEY_BYTES)];
        for (int i = 0; i < keys.length; i++) {
            int slot = in.u8() << Byte.SIZE | in.u8();
            long hash = Integer.toUnsignedLong(in.i32());
            keys[i] = beforeKeysOf(slot) | hash;
            if (slot >= KeySlot.COUNT || hash == 0 || (i > 0 && keys[i] <= keys[i - 1])) {
                throw new MalformedBytes("invalid lock on a key: " + Long.toHexString(keys[i]));
            }
        }
        return ofAscending(keys);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof LockSet that
                && slots.equals(that.slots)
                && Arrays.equals(keys, that.keys);
    }

    @Override
    public int hashCode() {
        return 31 * slots.hashCode() + Arrays.hashCode(keys);
    }

    @Override
    public String toString() {
        return (isWhole() ? "slots " : keys.length + " keys in slots ") + slots;
    }
}
