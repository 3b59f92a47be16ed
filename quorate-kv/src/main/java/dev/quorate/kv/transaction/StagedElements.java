package dev.quorate.kv.transaction;

import dev.quorate.kv.keyspace.Cell;
import dev.quorate.kv.keyspace.HeldKeys;
import dev.quorate.kv.keyspace.LimitExceeded;
import dev.quorate.kv.transfer.RowWrites;
import dev.quorate.node.transaction.SlotAccess;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/// Writes large collections ahead of the commit, as rows that no key refers to. The commit links
/// them; without one they are left to the sweep.
///
/// They have the stamps of the entry that locked their slot, which stay unique without a commit.
final class StagedElements {
    private static final int STAMPS_OF_ENTRY = 1_024;

    private final SlotAccess access;
    private final AtomicInteger usedStamps;

    /// @param usedStamps counts over all runs of the job, which may have the same locks
    StagedElements(SlotAccess access, AtomicInteger usedStamps) {
        this.access = access;
        this.usedStamps = usedStamps;
    }

    /// Begins a collection.
    HeldKeys.Stage begin(int slot) {
        int number = usedStamps.getAndAdd(2);
        if (number >= STAMPS_OF_ENTRY) {
            throw new LimitExceeded(
                    "ERR a transaction or script may copy at most "
                            + STAMPS_OF_ENTRY / 2
                            + " large collections");
        }
        long first = access.stampOf(slot) * STAMPS_OF_ENTRY + number;
        Bytes cleanUp = removal(slot, List.of(first, first + 1, Cell.indexStamp(first)));
        return new OneCollection(
                slot / KeySlot.PER_VSHARD,
                first,
                new RowWrites(slot, command -> access.writeAhead(slot, command, cleanUp)));
    }

    private static Bytes removal(int slot, List<Long> stamps) {
        List<Bytes> command = new ArrayList<>(1);
        RowWrites marks = new RowWrites(slot, command::add);
        stamps.forEach(stamp ->
                marks.row(
                        FetchedRows.ROWS.remains(slot / KeySlot.PER_VSHARD, stamp, Bytes.EMPTY),
                        Bytes.EMPTY));
        marks.flush();
        return command.getFirst();
    }

    private record OneCollection(int vshard, long stamp, RowWrites writes)
            implements HeldKeys.Stage {
        @Override
        public void add(long ofStamp, Bytes name, Bytes value) {
            writes.row(FetchedRows.ROWS.field(vshard, ofStamp, name), value);
        }

        @Override
        public void finish() {
            writes.flush();
        }
    }
}
