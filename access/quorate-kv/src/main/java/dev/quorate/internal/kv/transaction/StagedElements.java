package dev.quorate.internal.kv.transaction;

import dev.quorate.internal.node.transaction.SlotAccess;
import dev.quorate.internal.rows.fetch.FetchedRows;
import dev.quorate.internal.rows.keyspace.Cell;
import dev.quorate.internal.rows.keyspace.CollectionStamps;
import dev.quorate.internal.rows.keyspace.HeldKeys;
import dev.quorate.internal.rows.keyspace.LimitExceeded;
import dev.quorate.internal.rows.keyspace.Rows;
import dev.quorate.internal.rows.transfer.RowWrites;
import dev.quorate.internal.types.Limits;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;

/// Writes large collections ahead of the commit, as rows that no key refers to. The commit links
/// them; without one they are left to the sweep.
///
/// They have the stamps of the entry that locked their slot, which stay unique without a commit.
final class StagedElements {
    private final SlotAccess access;
    private final AtomicInteger usedStamps;
    private final BiConsumer<Bytes, Bytes> atCommit;

    /// @param usedStamps counts over all runs of the job, which may have the same locks
    /// @param atCommit takes the suffix and value of each row that is too large for one entry
    StagedElements(SlotAccess access, AtomicInteger usedStamps, BiConsumer<Bytes, Bytes> atCommit) {
        this.atCommit = atCommit;
        this.access = access;
        this.usedStamps = usedStamps;
    }

    /// Begins a collection.
    HeldKeys.Stage begin(int slot) {
        int number = usedStamps.getAndAdd(2);
        if (number >= CollectionStamps.PER_ENTRY) {
            throw new LimitExceeded(
                    "ERR a transaction or script may copy at most "
                            + CollectionStamps.PER_ENTRY / 2
                            + " large collections");
        }
        long first = CollectionStamps.of(access.stampOf(slot), number);
        Bytes cleanUp = removal(slot, List.of(first, first + 1, Cell.indexStamp(first)));
        return new OneCollection(
                slot / KeySlot.PER_VSHARD,
                first,
                new RowWrites(slot, command -> access.writeAhead(slot, command, cleanUp)),
                atCommit);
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

    private record OneCollection(
            int vshard, long stamp, RowWrites writes, BiConsumer<Bytes, Bytes> atCommit)
            implements HeldKeys.Stage {
        @Override
        public void add(long ofStamp, Bytes name, Bytes value) {
            Bytes row = FetchedRows.ROWS.field(vshard, ofStamp, name);
            if (value.length() > Limits.SMALL_VALUE_BYTES_MAX) {
                atCommit.accept(Rows.suffix(row), value);
            } else {
                writes.row(row, value);
            }
        }

        @Override
        public void finish() {
            writes.flush();
        }
    }
}
