package dev.quorate.internal.backups.archive;

import dev.quorate.internal.backups.export.ArchiveClient;
import dev.quorate.internal.backups.objects.TargetAddress;
import dev.quorate.internal.node.BackupCut;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.node.ClusterView;
import dev.quorate.types.NodeId;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/// What the drivers of the archive and of scheduled backups need of their node. Thread-safe.
public interface ArchiveHost {
    ClusterView view();

    default NodeId self() {
        return view().self();
    }

    /// How many nodes with a lower id this one has links to.
    default int rank() {
        ClusterView view = view();
        return (int)
                view.nodes().stream()
                        .filter(one -> one.linkUp() && one.id().value() < view.self().value())
                        .count();
    }

    Scheduler scheduler();

    BackupCut state();

    ArchiveClient groups();

    /// See [dev.quorate.internal.backups.export.ClusterExport#formats].
    List<String> formats();

    /// Changes a setting of the cluster, if group 0 accepts that soon.
    void publish(String setting, String value);

    /// Opens a location, with its present keys.
    BackupCatalog open(TargetAddress target) throws IOException;

    /// How backups are written there.
    BackupDrafts drafts(BackupCatalog catalog);

    /// Whether no backup or restore runs on this node.
    boolean isIdle();

    /// Begins a backup in the background, unless another job runs.
    ///
    /// @param spared see [BackupCompletion#keepLatest]
    void backUp(TargetAddress target, Duration spared);

    /// A sentence about a failure of a target.
    String explain(Exception failure, TargetAddress target);
}
