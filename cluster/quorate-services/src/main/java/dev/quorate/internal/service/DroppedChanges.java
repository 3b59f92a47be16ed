package dev.quorate.internal.service;

import dev.quorate.internal.types.Hash64;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardId;
import java.util.Arrays;
import java.util.stream.IntStream;

/// Which keys had the changes that a group does not keep any more. A watch of any other key has
/// missed nothing.
///
/// The latest ones are known by a fingerprint of their key, older ones only by their vShard.
final class DroppedChanges {
    private static final int FIRST_CAPACITY = 16;

    private int countMax;

    // a ring, oldest first; its capacity doubles up to `countMax`
    private long[] fingerprints = new long[0];
    private long[] indexes = new long[0];
    private int head;
    private int count;

    // by vShard, the last index about which nothing is known; empty while that is `begins` for all
    private long[] floors = new long[0];
    private final long begins;

    /// @param begins nothing is known about the changes up to this index
    DroppedChanges(long begins, int countMax) {
        this.begins = begins;
        this.countMax = countMax;
    }

    /// A hash of a key whose lowest bits are its vShard.
    static long fingerprint(Bytes key) {
        return Hash64.of(key) * VShardId.COUNT + KeySlot.vshardOf(key.toByteArray()).value();
    }

    static int vshardOf(long fingerprint) {
        return Math.floorMod(fingerprint, VShardId.COUNT);
    }

    /// Adds a change; its index is not lower than that of the last one.
    void add(long fingerprint, long index) {
        if (count == countMax) {
            forgetFirst();
        } else if (count == indexes.length) {
            int capacity = Math.min(countMax, Math.max(FIRST_CAPACITY, 2 * count));
            fingerprints = Arrays.copyOf(fingerprints, capacity);
            indexes = Arrays.copyOf(indexes, capacity);
        }
        int last = slot(count++);
        fingerprints[last] = fingerprint;
        indexes[last] = index;
    }

    private void forgetFirst() {
        raiseFloor(vshardOf(fingerprints[head]), indexes[head]);
        head = slot(1);
        count--;
    }

    /// Sets the number of fingerprints.
    void limit(int nextCountMax) {
        countMax = nextCountMax;
        while (count > countMax) {
            forgetFirst();
        }
        long[] keptFingerprints =
                IntStream.range(0, count).mapToLong(i -> fingerprints[slot(i)]).toArray();
        indexes = IntStream.range(0, count).mapToLong(i -> indexes[slot(i)]).toArray();
        fingerprints = keptFingerprints;
        head = 0;
    }

    /// An index after which at most so many changes of a vShard were dropped, and all are known.
    long floor(int vshard, int changesMax) {
        int left = changesMax;
        for (int i = count - 1; i >= 0; i--) {
            if (vshardOf(fingerprints[slot(i)]) == vshard && left-- == 0) {
                return Math.max(floor(vshard), indexes[slot(i)]);
            }
        }
        return floor(vshard);
    }

    private int slot(int number) {
        return (head + number) % indexes.length;
    }

    /// Any key of the vShard may have had changes up to this index.
    void raiseFloor(int vshard, long index) {
        if (floors.length == 0) {
            floors = new long[VShardId.COUNT];
            Arrays.fill(floors, begins);
        }
        floors[vshard] = Math.max(floors[vshard], index);
    }

    /// The last index at which an unknown key of the vShard may have changed.
    long floor(int vshard) {
        return floors.length == 0 ? begins : floors[vshard];
    }

    /// An index after which no change of the key was dropped.
    long lastOf(long fingerprint) {
        long floor = floor(vshardOf(fingerprint));
        for (int i = count - 1; i >= 0; i--) {
            if (fingerprints[slot(i)] == fingerprint) {
                return Math.max(floor, indexes[slot(i)]);
            }
        }
        return floor;
    }

    /// Adds those of a vShard after an index to an epoch's changes.
    void copyTo(EpochChanges target, VShardId vshard, long after) {
        for (int i = 0; i < count; i++) {
            int slot = slot(i);
            if (indexes[slot] > after && vshardOf(fingerprints[slot]) == vshard.value()) {
                target.addDropped(fingerprints[slot], indexes[slot]);
            }
        }
    }

    void write(BytesWriter out) {
        int[] raised = IntStream.range(0, floors.length).filter(v -> floors[v] > begins).toArray();
        out.i64(begins).i32(raised.length);
        for (int vshard : raised) {
            out.i32(vshard).i64(floors[vshard]);
        }
        out.i32(count);
        for (int i = 0; i < count; i++) {
            out.i64(fingerprints[slot(i)]).i64(indexes[slot(i)]);
        }
    }

    static DroppedChanges read(BytesReader in, int countMax) {
        DroppedChanges dropped = new DroppedChanges(in.i64(), countMax);
        for (int left = in.count(4 + 8); left > 0; left--) {
            dropped.raiseFloor(new VShardId(in.i32()).value(), in.i64());
        }
        for (int left = in.count(8 + 8); left > 0; left--) {
            dropped.add(in.i64(), in.i64());
        }
        return dropped;
    }
}
