package dev.quorate.internal.transaction;

import dev.quorate.internal.transaction.TransactionEntry.Commit;
import dev.quorate.internal.transaction.TransactionEntry.Stage;

/// A change of a [LockTable]. The lane reports each to the core, which keeps a copy of the table.
public sealed interface LockEvent {
    /// A grant was created.
    record Granted(Grant grant) implements LockEvent {}

    /// Something was stored under a grant.
    record Staged(Stage stage) implements LockEvent {}

    /// A grant has ended.
    record Ended(Grant grant) implements LockEvent {}

    /// An attempt has committed, and these parts are to be finished.
    record Opened(Commit commit) implements LockEvent {}

    /// All its parts are finished.
    record Closed(long attempt) implements LockEvent {}
}
