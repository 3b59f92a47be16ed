package dev.quorate.internal.views;

import dev.quorate.types.VShardSet;
import org.jspecify.annotations.Nullable;

/// A query of this node that waits for one group. The group's lane calls one of the two methods
/// when the read is confirmed, and may do so again: the last call counts.
public interface ViewBorrower {
    /// Finds the borrowers of a node. Thread-safe.
    interface Directory {
        /// For a node without queries.
        Directory NONE = _ -> null;

        /// The borrower with this ticket; null if it has ended or is on another node.
        @Nullable ViewBorrower find(long ticket);
    }

    /// The requested vShards.
    VShardSet vshards();

    /// The snapshot whose view it needs; 0 for a new view.
    long snapshot();

    /// Whether it reads the machine itself even if that has views.
    boolean needsMachine();

    /// Passes a view, which the borrower may hold.
    void lend(SharedView view, VShardSet mask);

    /// Lets the borrower read the machine, until this call returns.
    void read(GroupState state, VShardSet mask);
}
