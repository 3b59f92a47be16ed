package dev.quorate.internal.raft;

/// Tracks which part of the log would survive a crash (rule R1).
///
/// A completed write makes only those of its entries durable that were not replaced since. If a
/// suffix was replaced while older writes of it were in progress, their completion does not make
/// the new entries durable.
final class Durability {
    private long durableIndex;
    private long[] tickets = new long[8];
    private long[] lastIndexes = new long[8];
    private int head;
    private int count;

    Durability(long durableIndex) {
        this.durableIndex = durableIndex;
    }

    /// The greatest index up to which all entries are durable.
    long durableIndex() {
        return durableIndex;
    }

    /// Number of writes in progress.
    int inFlight() {
        return count;
    }

    /// Registers a write that ends at `lastIndex`; called in ticket order.
    void writing(long ticket, long lastIndex) {
        if (count == tickets.length) {
            grow();
        }
        int slot = (head + count) & (tickets.length - 1);
        tickets[slot] = ticket;
        lastIndexes[slot] = lastIndex;
        count++;
    }

    /// Entries from `index` on are being replaced, so they are no longer durable.
    void truncated(long index) {
        durableIndex = Math.min(durableIndex, index - 1);
        for (int i = 0; i < count; i++) {
            int slot = (head + i) & (tickets.length - 1);
            lastIndexes[slot] = Math.min(lastIndexes[slot], index - 1);
        }
    }

    /// Completes all writes up to `ticket`.
    void persisted(long ticket) {
        while (count > 0 && tickets[head] <= ticket) {
            durableIndex = Math.max(durableIndex, lastIndexes[head]);
            head = (head + 1) & (tickets.length - 1);
            count--;
        }
    }

    /// Adjusts to a log that now begins after a snapshot; the snapshot's position is durable, and
    /// so is every earlier write.
    ///
    /// @param index the greatest index up to which everything is durable
    void reset(long index) {
        durableIndex = index;
        for (int i = 0; i < count; i++) {
            int slot = (head + i) & (tickets.length - 1);
            lastIndexes[slot] = Math.min(lastIndexes[slot], index);
        }
    }

    private void grow() {
        long[] moreTickets = new long[tickets.length * 2];
        long[] moreIndexes = new long[tickets.length * 2];
        for (int i = 0; i < count; i++) {
            int slot = (head + i) & (tickets.length - 1);
            moreTickets[i] = tickets[slot];
            moreIndexes[i] = lastIndexes[slot];
        }
        tickets = moreTickets;
        lastIndexes = moreIndexes;
        head = 0;
    }
}
