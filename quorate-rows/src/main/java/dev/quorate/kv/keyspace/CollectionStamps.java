package dev.quorate.kv.keyspace;

/// Stamps of new collections: the log time of the entry that creates one, and a number, because a
/// transaction may create several. Unique in a vShard, also after a move to another group. One lane
/// owns it.
final class CollectionStamps {
    /// Room for the numbers of the collections that one entry creates.
    private static final int SHIFT = 10;

    // log time of the latest entry that has created a collection, and the number of its stamps
    private long createdMicros;
    private int created;

    /// The first of some consecutive stamps.
    ///
    /// @throws LimitExceeded if there are too many
    long next(long micros, int count, Semantics semantics) {
        int first = micros == createdMicros ? created : 0;
        if (first + count > 1 << SHIFT) {
            throw semantics.createsAnyCollections()
                    ? LimitExceeded.ofWideRequest()
                    : new LimitExceeded(
                            "ERR a transaction or script may create at most "
                                    + (1 << SHIFT)
                                    + " collections; sorted sets count twice");
        }
        createdMicros = micros;
        created = first + count;
        return (micros << SHIFT) + first;
    }

    /// The same entry is applied again, and must create the same stamps.
    void undo() {
        createdMicros = 0;
    }
}
