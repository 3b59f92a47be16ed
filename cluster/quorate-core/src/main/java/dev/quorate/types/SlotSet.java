package dev.quorate.types;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// An immutable set of [slots][KeySlot]. It is stored as ranges, so whole vShards cost as little as
/// single slots.
public final class SlotSet {
    /// No slot.
    public static final SlotSet NONE = new SlotSet(new int[0]);

    /// Every slot.
    public static final SlotSet ALL = new SlotSet(new int[] {0, KeySlot.COUNT});

    // strictly ascending: the first slot of each range, and the one after its last
    private final int[] bounds;

    private SlotSet(int[] bounds) {
        this.bounds = bounds;
    }

    /// One slot.
    public static SlotSet of(int slot) {
        return new SlotSet(new int[] {Objects.checkIndex(slot, KeySlot.COUNT), slot + 1});
    }

    /// These slots, in any order and with repetitions.
    public static SlotSet of(int... slots) {
        int[] sorted = slots.clone();
        Arrays.sort(sorted);
        Ranges ranges = new Ranges();
        for (int slot : sorted) {
            ranges.add(Objects.checkIndex(slot, KeySlot.COUNT), slot + 1);
        }
        return ranges.finish();
    }

    /// The slot of a key.
    public static SlotSet ofKey(byte[] key) {
        return of(KeySlot.of(key));
    }

    /// All slots of these vShards.
    public static SlotSet ofVShards(Collection<VShardId> vshards) {
        Ranges ranges = new Ranges();
        for (VShardId vshard : new TreeSet<>(vshards)) {
            ranges.add(
                    vshard.value() * KeySlot.PER_VSHARD, (vshard.value() + 1) * KeySlot.PER_VSHARD);
        }
        return ranges.finish();
    }

    /// Whether there is no slot.
    public boolean isEmpty() {
        return bounds.length == 0;
    }

    /// The number of slots.
    public int size() {
        int size = 0;
        for (int i = 0; i < bounds.length; i += 2) {
            size += bounds[i + 1] - bounds[i];
        }
        return size;
    }

    /// The lowest slot of a set that is not empty.
    public int first() {
        return bounds[0];
    }

    /// Whether the slot is one of these.
    public boolean contains(int slot) {
        return boundsUpTo(slot) % 2 == 1;
    }

    /// Whether all slots of the other set are in this one.
    public boolean containsAll(SlotSet other) {
        for (int i = 0; i < other.bounds.length; i += 2) {
            int at = boundsUpTo(other.bounds[i]);
            if (at % 2 == 0 || bounds[at] < other.bounds[i + 1]) {
                return false;
            }
        }
        return true;
    }

    /// Whether the sets share a slot.
    public boolean intersects(SlotSet other) {
        if (other.bounds.length > bounds.length) {
            return other.intersects(this);
        }
        for (int i = 0; i < other.bounds.length; i += 2) {
            int at = boundsUpTo(other.bounds[i]);
            if (at % 2 == 1 || (at < bounds.length && bounds[at] < other.bounds[i + 1])) {
                return true;
            }
        }
        return false;
    }

    private int boundsUpTo(int slot) {
        int at = Arrays.binarySearch(bounds, slot);
        return at >= 0 ? at + 1 : -at - 1;
    }

    /// The slots of either set.
    public SlotSet union(SlotSet other) {
        if (isEmpty()) {
            return other;
        }
        return containsAll(other) ? this : combine(other, (here, there) -> here || there);
    }

    /// The slots of both sets.
    public SlotSet intersection(SlotSet other) {
        return intersects(other) ? combine(other, (here, there) -> here && there) : NONE;
    }

    /// The slots that are not in the other set.
    public SlotSet minus(SlotSet other) {
        return intersects(other) ? combine(other, (here, there) -> here && !there) : this;
    }

    private SlotSet combine(SlotSet other, BiPredicate<Boolean, Boolean> keeps) {
        Ranges ranges = new Ranges();
        int here = 0;
        int there = 0;
        int from = 0;
        while (here < bounds.length || there < other.bounds.length) {
            int to = Math.min(bound(here), other.bound(there));
            if (keeps.test(here % 2 == 1, there % 2 == 1)) {
                ranges.add(from, to);
            }
            here += bound(here) == to ? 1 : 0;
            there += other.bound(there) == to ? 1 : 0;
            from = to;
        }
        return ranges.finish();
    }

    private int bound(int at) {
        return at < bounds.length ? bounds[at] : Integer.MAX_VALUE;
    }

    /// The slots, ascending.
    public int[] toArray() {
        int[] slots = new int[size()];
        int count = 0;
        for (int i = 0; i < bounds.length; i += 2) {
            for (int slot = bounds[i]; slot < bounds[i + 1]; slot++) {
                slots[count++] = slot;
            }
        }
        return slots;
    }

    /// The first slot of each range, and the one after its last, ascending.
    public int[] bounds() {
        return bounds.clone();
    }

    /// The set with such [#bounds]; ranges may touch.
    public static SlotSet ofBounds(int[] bounds) {
        Ranges ranges = new Ranges();
        for (int i = 0; i < bounds.length; i += 2) {
            ranges.add(bounds[i], bounds[i + 1]);
        }
        return ranges.finish();
    }

    /// The vShards that have any of the slots, ascending.
    public List<VShardId> vshards() {
        List<VShardId> vshards = new ArrayList<>();
        int next = 0;
        for (int i = 0; i < bounds.length; i += 2) {
            next = Math.max(next, bounds[i] / KeySlot.PER_VSHARD);
            while (next * KeySlot.PER_VSHARD < bounds[i + 1]) {
                vshards.add(new VShardId(next++));
            }
        }
        return vshards;
    }

    /// Whether the set has all slots of each of its vShards.
    public boolean isWholeVShards() {
        for (int bound : bounds) {
            if (bound % KeySlot.PER_VSHARD != 0) {
                return false;
            }
        }
        return true;
    }

    /// Divides the slots by the groups that own them.
    public SortedMap<GroupId, SlotSet> byGroup(Function<VShardId, GroupId> owner) {
        Map<GroupId, Ranges> parts = new TreeMap<>();
        for (int i = 0; i < bounds.length; i += 2) {
            int from = bounds[i];
            while (from < bounds[i + 1]) {
                VShardId vshard = KeySlot.vshardOfSlot(from);
                int to = Math.min(bounds[i + 1], (vshard.value() + 1) * KeySlot.PER_VSHARD);
                parts.computeIfAbsent(owner.apply(vshard), _ -> new Ranges()).add(from, to);
                from = to;
            }
        }
        SortedMap<GroupId, SlotSet> sets = new TreeMap<>();
        parts.forEach((group, ranges) -> sets.put(group, ranges.finish()));
        return sets;
    }

    /// Appends the number of ranges, and the bounds of each in 16 bits.
    public BytesWriter writeTo(BytesWriter out) {
        out.i32(bounds.length / 2);
        for (int bound : bounds) {
            out.u8(bound >> 8).u8(bound);
        }
        return out;
    }

    /// Reads what [#writeTo] wrote.
    ///
    /// @throws MalformedBytes if it is something else
    public static SlotSet read(BytesReader in) {
        int[] bounds = new int[2 * in.count(4)];
        for (int i = 0; i < bounds.length; i++) {
            bounds[i] = in.u8() << 8 | in.u8();
            if (bounds[i] > KeySlot.COUNT || (i > 0 && bounds[i] <= bounds[i - 1])) {
                throw new MalformedBytes("invalid bound of a range of slots: " + bounds[i]);
            }
        }
        return new SlotSet(bounds);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof SlotSet that && Arrays.equals(bounds, that.bounds);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bounds);
    }

    /// The first ranges, such as `7, 16-31`.
    @Override
    public String toString() {
        StringJoiner text = new StringJoiner(", ");
        int shown = Math.min(bounds.length, 16);
        for (int i = 0; i < shown; i += 2) {
            text.add(bounds[i] + (bounds[i + 1] == bounds[i] + 1 ? "" : "-" + (bounds[i + 1] - 1)));
        }
        return shown < bounds.length
                ? text + " and others, " + size() + " in all"
                : text.toString();
    }

    /// Collects ascending ranges, and joins those that touch.
    private static final class Ranges {
        private int[] bounds = new int[4];
        private int count;

        void add(int from, int to) {
            if (count > 0 && from <= bounds[count - 1]) {
                bounds[count - 1] = to;
                return;
            }
            if (count == bounds.length) {
                bounds = Arrays.copyOf(bounds, 2 * count);
            }
            bounds[count++] = from;
            bounds[count++] = to;
        }

        SlotSet finish() {
            return new SlotSet(Arrays.copyOf(bounds, count));
        }
    }
}
