package dev.quorate.internal.backups.feed;

import dev.quorate.changes.FeedChange;
import dev.quorate.internal.backup.RowChange;
import dev.quorate.types.Bytes;
import java.util.Iterator;
import java.util.List;

/// Turns archived rows into changes of keys. The module with the rows provides it as a service.
/// Thread-safe.
public interface ChangeDecoder {
    /// The changes of one transaction.
    List<FeedChange> changes(List<RowChange> rows);

    /// The changes of a transaction that does not fit into memory, always in the same order. A
    /// large collection is divided into several changes.
    ///
    /// @param parts can be read several times
    Iterator<FeedChange> divided(Iterable<List<RowChange>> parts);

    /// The keys of one vShard of a backup, always in the same order. A large collection is divided
    /// into several changes.
    ///
    /// @param pieces can be read several times
    Iterator<FeedChange> keys(Iterable<Bytes> pieces);
}
