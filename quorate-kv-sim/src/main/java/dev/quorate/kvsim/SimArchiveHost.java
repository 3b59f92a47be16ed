package dev.quorate.kvsim;

import dev.quorate.metadata.ArchiveSettings;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.node.ClusterView;
import dev.quorate.node.Scheduler;
import dev.quorate.node.WholeState;
import dev.quorate.node.archive.ArchiveDriver;
import dev.quorate.node.archive.ArchiveHost;
import dev.quorate.node.archive.ArchivePlan;
import dev.quorate.node.archive.BackupCatalog;
import dev.quorate.node.archive.BackupDrafts;
import dev.quorate.node.archive.BackupDriver;
import dev.quorate.node.archive.BackupFiles;
import dev.quorate.node.archive.BackupRetention;
import dev.quorate.node.archive.ObjectDrafts;
import dev.quorate.node.backup.ArchiveClient;
import dev.quorate.node.backup.BackupFailed;
import dev.quorate.node.backup.ClusterExport;
import dev.quorate.node.changes.ArchiveFeed;
import dev.quorate.node.objects.TargetAddress;
import dev.quorate.types.ClusterVersion;
import dev.quorate.types.VShardId;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// One process in [ArchiveScenario]: it runs the production drivers of the archive and of backups,
/// and writes backups with the production files and retention.
final class SimArchiveHost implements ArchiveHost {
    private static final long LOOK_NANOS = 30_000_000;

    private final ArchiveRun run;
    private final StoreProcess process;
    private @Nullable ArchiveDriver archive;
    private String archiveId = "";
    private boolean isIdle = true;

    /// The feed of this node.
    final ArchiveFeed feed;

    SimArchiveHost(ArchiveRun run, StoreProcess process) {
        this.run = run;
        this.process = process;
        feed = new ArchiveFeed(process.node::metadata, this::open, process, ArchiveRun.TIMING);
        process.after(
                LOOK_NANOS,
                () -> {
                    new BackupDriver(this, ArchiveRun.TIMING).start();
                    followSetting();
                });
    }

    private void followSetting() {
        ArchivePlan plan = ArchivePlan.in(process.node.metadata().settings());
        if (plan != null && !plan.id().equals(archiveId)) {
            Optional.ofNullable(archive).ifPresent(ArchiveDriver::close);
            archiveId = plan.id();
            archive =
                    new ArchiveDriver(
                            this, plan, ArchiveRun.TIMING, run.bounds, /* isStarter= */ false);
            archive.start(Duration.ZERO);
        }
        process.after(LOOK_NANOS, this::followSetting);
    }

    @Override
    public ClusterView view() {
        return process.node.view();
    }

    /// Nodes may disagree about it.
    @Override
    public int rank() {
        return run.hasEqualRanks ? 0 : run.bank.nodes().indexOf(process.id);
    }

    @Override
    public Scheduler scheduler() {
        return process;
    }

    @Override
    public WholeState state() {
        return process.node.wholeState();
    }

    @Override
    public ArchiveClient groups() {
        return new ArchiveClient(state(), process.node::group, process);
    }

    @Override
    public void publish(String setting, String value) {
        run.bank.cluster.propose(process.id, new MetadataEntry.SetClusterSetting(setting, value));
    }

    @Override
    public BackupCatalog open(TargetAddress target) {
        return new BackupCatalog(run.bucket.of(process), run.keys);
    }

    @Override
    public BackupDrafts drafts(BackupCatalog catalog) {
        return new ObjectDrafts(catalog, process, ArchiveRun.TIMING);
    }

    @Override
    public boolean isIdle() {
        return isIdle;
    }

    @Override
    public void backUp(TargetAddress target) {
        if (!isIdle || run.isBackupRefused) {
            return;
        }
        isIdle = false;
        process.spawn(() -> {
            try {
                write(target);
            } catch (IOException | BackupFailed | WholeState.Failed failed) {
                run.bank.cluster.event(
                        "a backup on " + process.id + " failed: " + failed.getMessage());
            } finally {
                isIdle = true;
            }
        });
    }

    private void write(TargetAddress target) throws IOException {
        BackupCatalog catalog = open(target);
        BackupDrafts drafts = drafts(catalog);
        drafts.deleteAbandoned();
        try (BackupDrafts.Draft draft = drafts.begin()) {
            BackupFiles files = new BackupFiles(draft, run.keys);
            String position = catalog.segments().position(archiveId);
            try (ClusterExport.Cut cut = SimArchive.export(process).cut()) {
                for (VShardId vshard : CommandMix.VSHARDS) {
                    files.write(vshard, cut.pieces(vshard, 2_000));
                }
                run.published(
                        files.publish(cut, run.bank.cluster.id(), position, ClusterVersion.LATEST),
                        target);
            }
        }
        publish(
                ArchiveSettings.LAST_BACKUP,
                Instant.EPOCH.plus(process.wallMicros(), ChronoUnit.MICROS).toString());
        if (run.keep > 0
                && new BackupRetention(catalog, drafts).keepLatest(run.bank.cluster.id(), run.keep)
                        > 0) {
            run.bank.count("deleted backups");
        }
    }

    @Override
    public String explain(Exception failure, TargetAddress target) {
        if (!(failure instanceof IOException || failure instanceof BackupFailed)) {
            throw run.bank.cluster.unsafe("a driver on " + process.id + " failed", failure);
        }
        return String.valueOf(failure.getMessage());
    }
}
