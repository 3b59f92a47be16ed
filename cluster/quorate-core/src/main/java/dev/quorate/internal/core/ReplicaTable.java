package dev.quorate.internal.core;

import dev.quorate.internal.types.GroupTable;
import dev.quorate.types.GroupId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The replicas on a node by group and by deadline. A removed replica leaves nothing behind: its
/// slot is reused.
final class ReplicaTable {
    private final GroupTable<GroupReplica> byId = new GroupTable<>();
    private final List<GroupReplica> all = new ArrayList<>();
    private final List<@Nullable GroupReplica> bySlot = new ArrayList<>();
    private final ArrayDeque<Integer> freeSlots = new ArrayDeque<>();
    private final DeadlineHeap deadlines = new DeadlineHeap();
    private final BitSet asleep = new BitSet();
    private long sleepChanges;

    /// The slot for the next replica.
    int nextSlot() {
        return freeSlots.isEmpty() ? bySlot.size() : freeSlots.getFirst();
    }

    void add(GroupReplica group) {
        if (group.slot() == bySlot.size()) {
            bySlot.add(group);
        } else {
            freeSlots.removeFirst();
            bySlot.set(group.slot(), group);
        }
        all.add(group);
        byId.set(group.id(), group);
    }

    void remove(GroupReplica group) {
        byId.set(group.id(), null);
        all.remove(group);
        deadlines.remove(group.slot());
        recordSleep(group.slot(), /* sleeps= */ false);
        bySlot.set(group.slot(), null);
        freeSlots.add(group.slot());
    }

    @Nullable GroupReplica find(GroupId group) {
        return byId.get(group);
    }

    /// All replicas, in the order of creation.
    List<GroupReplica> all() {
        return all;
    }

    /// Updates the deadline of a replica, and whether it sleeps; ignored for a removed one.
    @SuppressWarnings("ReferenceEquality") // another replica may have its slot
    void plan(GroupReplica group) {
        if (bySlot.get(group.slot()) == group) {
            deadlines.set(group.slot(), group.nextDeadlineNanos());
            recordSleep(group.slot(), SleepDigests.isAsleep(group));
        }
    }

    private void recordSleep(int slot, boolean sleeps) {
        if (asleep.get(slot) != sleeps) {
            asleep.set(slot, sleeps);
            sleepChanges++;
        }
    }

    /// How often replicas fell asleep or woke up.
    long sleepChanges() {
        return sleepChanges;
    }

    /// The earlier of the first deadline and `otherNanos`.
    long earlierNanos(long otherNanos) {
        return !deadlines.isEmpty() && deadlines.firstNanos() - otherNanos < 0
                ? deadlines.firstNanos()
                : otherNanos;
    }

    /// The replica with the earliest deadline, if that has passed.
    @Nullable GroupReplica due(long nowNanos) {
        return !deadlines.isEmpty() && nowNanos - deadlines.firstNanos() >= 0
                ? bySlot.get(deadlines.firstSlot())
                : null;
    }
}
