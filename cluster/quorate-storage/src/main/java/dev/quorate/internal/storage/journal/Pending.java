package dev.quorate.internal.storage.journal;

import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.raft.HardState;
import dev.quorate.internal.storage.JournalRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Record that the next commit of a journal writes.
public sealed interface Pending {
    /// Log of the group that the record belongs to.
    ReplicaLog log();

    /// A hard state, entries, or both.
    record Append(ReplicaLog log, @Nullable HardState hardState, List<Entry> entries)
            implements Pending {}

    /// Any other record.
    record Other(ReplicaLog log, JournalRecord record) implements Pending {}

    /// Size of a batch of these records, none of which is an [Append].
    static int bytesOf(List<Pending> others) {
        int bytes = RecordFormat.BATCH_BYTES;
        for (Pending next : others) {
            bytes += next instanceof Other(var _, var record) ? RecordFormat.bytes(record) : 0;
        }
        return bytes;
    }
}
