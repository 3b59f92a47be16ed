package dev.quorate.internal.backups.jobs;

import dev.quorate.internal.backups.archive.BackupCatalog;
import dev.quorate.internal.backups.archive.BackupDrafts;
import dev.quorate.internal.backups.export.ArchiveClient;
import dev.quorate.internal.backups.export.ClusterExport;
import dev.quorate.internal.backups.objects.TargetAddress;
import dev.quorate.internal.backups.standby.StandbyHost;
import dev.quorate.internal.metadata.ObserverRights;
import dev.quorate.internal.node.BackupCut;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.internal.node.StateRestore;
import dev.quorate.node.ClusterView;
import dev.quorate.node.Quorate;
import dev.quorate.node.RejectedException;
import dev.quorate.node.UnknownException;
import dev.quorate.types.NodeId;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/// A running node, for the drivers of the archive, of scheduled backups and of a standby.
final class NodeArchiveHost implements StandbyHost {
    private static final Duration PUBLISH_MAX = Duration.ofSeconds(2);

    private final Quorate node;
    private final BackupJobs jobs;
    private final BackupCut state;
    private final ClusterExport export;

    NodeArchiveHost(Quorate node, BackupJobs jobs) {
        this.node = node;
        this.jobs = jobs;
        state = BackupCut.of(node);
        export = new ClusterExport(node);
    }

    @Override
    public ClusterView view() {
        return node.view();
    }

    @Override
    public Scheduler scheduler() {
        return node.internal().scheduler();
    }

    @Override
    public BackupCut state() {
        return state;
    }

    @Override
    public ArchiveClient groups() {
        return new ArchiveClient(node);
    }

    @Override
    public void publish(String setting, String value) {
        try {
            node.settings().within(PUBLISH_MAX).set(setting, value);
        } catch (RejectedException | UnknownException callFailure) {
            // the control sees the old value, and repeats its step
        }
    }

    @Override
    public BackupCatalog open(TargetAddress target) throws IOException {
        return BackupCatalog.at(target);
    }

    @Override
    public BackupDrafts drafts(BackupCatalog catalog) {
        return DirectoryDrafts.of(catalog);
    }

    @Override
    public boolean isIdle() {
        return node.awaitReady(Duration.ZERO) && jobs.isIdle();
    }

    @Override
    public void backUp(TargetAddress target, Duration spared) {
        jobs.backupIfIdle(target, spared);
    }

    @Override
    public String explain(Exception failure, TargetAddress target) {
        return jobs.sentence(failure, target.location());
    }

    @Override
    public List<String> formats() {
        return export.formats();
    }

    @Override
    public StateRestore restore() {
        return StateRestore.of(node);
    }

    @Override
    public ClusterExport export() {
        return export;
    }

    @Override
    public boolean isLinked(NodeId other) {
        ClusterView.Node seen = node.view().node(other);
        return seen != null && seen.linkUp();
    }

    @Override
    public boolean mayLoad() {
        return node.awaitReady(Duration.ZERO) && !ObserverRights.isObserver(state.view(), self());
    }

    @Override
    public void endCompactness() {
        node.vshards().endCompactness("it becomes the standby of a cluster that has spread");
    }
}
