package dev.quorate.internal.rows.keyspace;

import dev.quorate.types.KeySlot;

/// Stamps of new collections: the log time of the entry that creates one, and a number, because a
/// transaction may create several. Unique in a vShard, also after a move to another group. One lane
/// owns it.
public final class CollectionStamps {
    /// The number of stamps that one entry has.
    public static final int PER_ENTRY = 1_024;

    /// The number of stamps that each slot has for one microsecond.
    public static final int PER_SLOT = 64;

    // log time of the latest entry that has created a collection, and the number of its stamps
    private long createdMicros;
    private int created;

    CollectionStamps() {}

    /// One of the stamps of the entry with this log time. Those of a `Lock` belong to its grant.
    public static long of(long entryMicros, int number) {
        return entryMicros * PER_ENTRY + number;
    }

    /// One of the [#PER_SLOT] stamps that a slot has at a log time, for a transaction or an effect
    /// that has this time to itself. The highest bit separates them from those of log entries.
    public static long ofSlot(int slot, long micros, int number) {
        return Long.MIN_VALUE
                + (micros * KeySlot.PER_VSHARD + slot % KeySlot.PER_VSHARD) * PER_SLOT
                + number;
    }

    /// The first of some consecutive stamps.
    ///
    /// @throws LimitExceeded if there are too many
    long next(long micros, int count, Semantics semantics) {
        int first = micros == createdMicros ? created : 0;
        if (first + count > PER_ENTRY) {
            throw semantics.createsAnyCollections()
                    ? LimitExceeded.ofWideRequest()
                    : new LimitExceeded(
                            "ERR a transaction or script may create at most "
                                    + PER_ENTRY
                                    + " collections; sorted sets count twice");
        }
        createdMicros = micros;
        created = first + count;
        return of(micros, first);
    }

    /// The same entry is applied again, and must create the same stamps.
    void undo() {
        createdMicros = 0;
    }
}
