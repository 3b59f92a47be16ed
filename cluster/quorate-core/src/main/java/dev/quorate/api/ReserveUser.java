package dev.quorate.api;

import dev.quorate.types.Bytes;

/// What a node needs from state machines to keep a reserve of disk space for deleting their data.
/// While the reserve is in use, commands that may add data are rejected with
/// [Outcome.Code#OVERLOADED] before they reach the log. Transactions are not examined.
public interface ReserveUser {
    /// Whether a command may add data. Deletions must not count, however much they write.
    ///
    /// Called on the node's reactor thread, only while disks are full. Must not block.
    boolean mayGrow(Bytes command);

    /// Starts or continues to return the space of deleted data to the file system.
    ///
    /// Called several times a second while the disk is full, on a thread of its own. Must not
    /// block.
    ///
    /// @param freeBytes the space that is left for this work
    default void reclaimSpace(long freeBytes) {}
}
