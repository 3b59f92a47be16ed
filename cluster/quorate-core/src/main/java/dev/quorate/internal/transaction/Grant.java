package dev.quorate.internal.transaction;

import dev.quorate.types.GroupId;
import dev.quorate.types.SlotSet;

/// The lock of an attempt on some slots or keys of one group.
///
/// @param index of the entry that created it
/// @param stampMicros log time of that entry
/// @param number of the request within the attempt
public record Grant(long index, long stampMicros, Attempt attempt, int number, LockSet locks) {
    /// The slots in which it holds something.
    public SlotSet slots() {
        return locks.slots();
    }

    /// Its name in the whole cluster.
    public GrantId id(GroupId group) {
        return new GrantId(group, index, attempt.id(), number);
    }
}
