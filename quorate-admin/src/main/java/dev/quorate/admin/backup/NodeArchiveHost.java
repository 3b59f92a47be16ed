package dev.quorate.admin.backup;

import dev.quorate.node.ClusterView;
import dev.quorate.node.Quorate;
import dev.quorate.node.RejectedException;
import dev.quorate.node.Scheduler;
import dev.quorate.node.UnknownException;
import dev.quorate.node.WholeState;
import dev.quorate.node.archive.ArchiveHost;
import dev.quorate.node.archive.BackupCatalog;
import dev.quorate.node.archive.BackupDrafts;
import dev.quorate.node.backup.ArchiveClient;
import dev.quorate.node.objects.TargetAddress;
import java.io.IOException;
import java.time.Duration;

/// A running node, for the drivers of the archive and of scheduled backups.
final class NodeArchiveHost implements ArchiveHost {
    private static final Duration PUBLISH_MAX = Duration.ofSeconds(2);

    private final Quorate node;
    private final BackupJobs jobs;
    private final WholeState state;

    NodeArchiveHost(Quorate node, BackupJobs jobs) {
        this.node = node;
        this.jobs = jobs;
        state = WholeState.of(node);
    }

    @Override
    public ClusterView view() {
        return node.view();
    }

    @Override
    public Scheduler scheduler() {
        return node.scheduler();
    }

    @Override
    public WholeState state() {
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
}
