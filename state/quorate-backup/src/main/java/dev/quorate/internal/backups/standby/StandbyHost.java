package dev.quorate.internal.backups.standby;

import dev.quorate.internal.backups.archive.ArchiveHost;
import dev.quorate.internal.backups.export.ClusterExport;
import dev.quorate.internal.node.StateRestore;
import dev.quorate.types.NodeId;

/// What a standby and a hand-over need of their node. Thread-safe.
public interface StandbyHost extends ArchiveHost {
    /// The steps of a restore.
    StateRestore restore();

    /// The data of this cluster.
    ClusterExport export();

    /// Whether this node has a link to another one.
    boolean isLinked(NodeId node);

    /// Whether this node may load: it has started, and may change users.
    boolean mayLoad();

    /// Lets this cluster spread its vShards now, because it cannot while it is a standby.
    void endCompactness();
}
