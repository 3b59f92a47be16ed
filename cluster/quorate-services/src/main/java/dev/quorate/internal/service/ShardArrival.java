package dev.quorate.internal.service;

import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.GroupId;
import java.util.ArrayList;
import java.util.List;

/// What a vShard has brought to its present group: the changes of its earlier epochs.
///
/// @param epoch under which `group` owns it
/// @param firstIndex the entry of that group's log with the first piece
/// @param earlier oldest first, without a gap
record ShardArrival(long epoch, GroupId group, long firstIndex, List<EpochChanges> earlier) {
    /// Number of moves that a watch may be behind.
    static final int EPOCHS_MAX = 16;

    /// The number in [#earlier] of the epoch that a position belongs to; its size for the present
    /// epoch, and -1 for an unknown one.
    ///
    /// A node with outdated routing reads under an old epoch if the vShard has left a group and
    /// returned. The index then shows the true epoch.
    int locate(long ofEpoch, long index) {
        if (ofEpoch == epoch) {
            return earlier.size();
        }
        int found = -1;
        GroupId owner = null;
        for (int i = 0; i < earlier.size(); i++) {
            EpochChanges one = earlier.get(i);
            if (one.epoch() == ofEpoch
                    || (one.group().equals(owner) && one.firstIndex() <= index)) {
                found = i;
                owner = one.group();
            }
        }
        return group.equals(owner) && firstIndex <= index ? earlier.size() : found;
    }

    long bytes() {
        return earlier.stream().mapToLong(EpochChanges::bytes).sum();
    }

    void write(BytesWriter out) {
        out.i64(epoch).i64(group.value()).i32(earlier.size());
        earlier.forEach(one -> one.write(out));
    }

    static ShardArrival read(long firstIndex, BytesReader in) {
        long epoch = in.i64();
        GroupId group = new GroupId(in.i64());
        List<EpochChanges> earlier = new ArrayList<>();
        for (int left = in.count(4 * 8); left > 0; left--) {
            earlier.add(EpochChanges.read(in));
        }
        return new ShardArrival(epoch, group, firstIndex, earlier);
    }
}
