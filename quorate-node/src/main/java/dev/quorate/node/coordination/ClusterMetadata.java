package dev.quorate.node.coordination;

import dev.quorate.metadata.MetadataApplier;
import dev.quorate.metadata.MetadataView;

/// All of group 0 as this node has applied it: nodes, routing, moves, join tokens, leases, settings
/// and the catalog. Thread-safe.
public final class ClusterMetadata {
    private final Appliers appliers;

    /// Used by [dev.quorate.node.Quorate].
    ///
    /// @hidden
    public ClusterMetadata(Appliers appliers) {
        this.appliers = appliers;
    }

    /// The current view. It includes every change that was made through this node; other nodes may
    /// be ahead.
    public MetadataView view() {
        return appliers.view();
    }

    /// Registers an applier that begins with the current state: `register(applier, 0)`.
    public Subscription register(MetadataApplier applier) {
        return register(applier, 0);
    }

    /// Passes every committed entry of group 0 to an applier, in order, on a thread of its own.
    ///
    /// - Delivery continues after the index that [MetadataApplier#apply] has returned.
    /// - A new applier gets the current state first, through [MetadataApplier#install]. So does one
    ///   whose next entry this node no longer keeps: it keeps the last 8,192, up to 16 MiB.
    /// - Entries that were rejected or are Raft's own arrive without data. The data of the others
    ///   is read with [CommittedEntry#changes].
    /// - An exception ends the subscription, is logged, and degrades the node's health until the
    ///   subscription is closed. So does, while it lasts, a stall of 10 seconds.
    ///
    /// @param after index of the last entry that the applier has applied in this cluster; 0 for
    ///   none
    public Subscription register(MetadataApplier applier, long after) {
        return appliers.start("metadata", applier, after, appliers::allAfter);
    }
}
