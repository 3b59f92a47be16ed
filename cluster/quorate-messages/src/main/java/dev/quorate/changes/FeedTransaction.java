package dev.quorate.changes;

import java.time.Instant;
import java.util.List;

/// The changes that have one log time: those of a write, a script or a transaction, in all groups.
///
/// @param position just after it
/// @param isSnapshot whether it has some of the present keys instead, as they were at `time`
/// @param changes one for each key
public record FeedTransaction(
        String position, Instant time, boolean isSnapshot, List<FeedChange> changes) {
    /// Copies the list.
    public FeedTransaction {
        changes = List.copyOf(changes);
    }

    /// Whether more changes of this transaction follow, with the same time. The feed divides a
    /// transaction of many mebibytes, such as the renaming of a large collection.
    public boolean isPartial() {
        return position.contains("+");
    }
}
