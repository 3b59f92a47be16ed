package dev.quorate.internal.node.transaction;

import dev.quorate.internal.transaction.SlotBytes;
import java.util.List;

/// The private copy on which the bodies of one run work, one after the other.
public interface Workspace {
    /// The next body begins.
    void savepoint();

    /// Undoes what was changed since the savepoint, because the body has thrown.
    void rollBack();

    /// The commands that store all changes, of any size. Each reaches the machine of its slot in
    /// `TransactionStep.writes`, in this order, and must pass `StateMachineFactory.versionOf`. All
    /// their slots are locked.
    List<SlotBytes> writes();
}
