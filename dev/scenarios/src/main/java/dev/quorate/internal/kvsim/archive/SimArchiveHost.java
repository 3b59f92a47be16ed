package dev.quorate.internal.kvsim.archive;

import dev.quorate.internal.backups.archive.ArchiveDrain;
import dev.quorate.internal.backups.archive.ArchiveDriver;
import dev.quorate.internal.backups.archive.ArchivePlan;
import dev.quorate.internal.backups.archive.BackupCatalog;
import dev.quorate.internal.backups.archive.BackupCompletion;
import dev.quorate.internal.backups.archive.BackupDrafts;
import dev.quorate.internal.backups.archive.BackupDriver;
import dev.quorate.internal.backups.archive.BackupFiles;
import dev.quorate.internal.backups.archive.LocationClaim;
import dev.quorate.internal.backups.archive.ObjectDrafts;
import dev.quorate.internal.backups.archive.SavedUsers;
import dev.quorate.internal.backups.archive.StoredBackup;
import dev.quorate.internal.backups.export.ArchiveClient;
import dev.quorate.internal.backups.export.BackupFailed;
import dev.quorate.internal.backups.export.ClusterExport;
import dev.quorate.internal.backups.export.ReplicaQueries;
import dev.quorate.internal.backups.feed.ArchiveFeed;
import dev.quorate.internal.backups.objects.RequestRetries;
import dev.quorate.internal.backups.objects.TargetAddress;
import dev.quorate.internal.backups.standby.StandbyHost;
import dev.quorate.internal.kvsim.cluster.SimArchive;
import dev.quorate.internal.kvsim.cluster.StoreDraws;
import dev.quorate.internal.kvsim.cluster.StoreProcess;
import dev.quorate.internal.metadata.ArchiveSettings;
import dev.quorate.internal.node.BackupCut;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.internal.node.StateRestore;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.node.ClusterView;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One process in `ArchiveScenario`: it runs the production drivers of the archive and of backups,
/// and writes backups with the production files and retention.
final class SimArchiveHost implements StandbyHost {
    private static final long LOOK_NANOS = 30_000_000;
    private static final int PIECE_BYTES = 1_000;

    private final ArchiveRun run;
    private final SimBank bank;
    private final SimBucket bucket;
    private final Supplier<List<String>> formats;
    private final StoreProcess process;
    private @Nullable ArchiveDriver archive;
    private String archiveId = "";
    private boolean isIdle = true;

    /// Before the archive's driver begins.
    Supplier<Duration> archiveDelay = () -> Duration.ZERO;

    /// The feed of this node.
    final ArchiveFeed feed;

    /// @param bank the program of the process's cluster
    SimArchiveHost(
            ArchiveRun run,
            SimBank bank,
            SimBucket bucket,
            StoreProcess process,
            Supplier<List<String>> formats) {
        this.run = run;
        this.bank = bank;
        this.bucket = bucket;
        this.formats = formats;
        this.process = process;
        feed = feedOf(bucket);
        process.after(
                LOOK_NANOS,
                () -> {
                    new BackupDriver(this, run.timing).start();
                    followSetting();
                });
    }

    /// A feed of this node without cached cursors.
    ArchiveFeed feedOf(SimBucket location) {
        return new ArchiveFeed(
                process.node::metadata,
                _ -> new BackupCatalog(location.of(process), run.keys),
                new ReplicaQueries(process.node::group, process, process.id),
                run.timing,
                PIECE_BYTES);
    }

    private void followSetting() {
        ArchivePlan plan = ArchivePlan.in(process.node.metadata().settings());
        if (plan != null && !plan.id().equals(archiveId)) {
            Optional.ofNullable(archive).ifPresent(ArchiveDriver::close);
            archiveId = plan.id();
            archive = new ArchiveDriver(this, plan, run.timing, run.bounds, /* isStarter= */ false);
            archive.start(archiveDelay.get());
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
        return run.hasEqualRanks ? 0 : bank.nodes().indexOf(process.id);
    }

    @Override
    public Scheduler scheduler() {
        return process;
    }

    @Override
    public BackupCut state() {
        return process.node.backupCut();
    }

    @Override
    public ArchiveClient groups() {
        return new ArchiveClient(state(), process.node::group, process);
    }

    @Override
    public void publish(String setting, String value) {
        bank.cluster.propose(process.id, new MetadataEntry.SetClusterSetting(setting, value));
    }

    @Override
    public BackupCatalog open(TargetAddress target) {
        return new BackupCatalog(bucket.of(process), run.keys);
    }

    @Override
    public BackupDrafts drafts(BackupCatalog catalog) {
        return new ObjectDrafts(catalog, process, run.timing);
    }

    @Override
    public boolean isIdle() {
        return isIdle;
    }

    @Override
    public void backUp(TargetAddress target, Duration spared) {
        start(target, spared, /* isOfClone= */ false);
    }

    /// Writes what a copy of the cluster without keys would: a backup whose mark no segment gets.
    void backUpClone() {
        start(ArchiveRun.TARGET, Duration.ZERO, /* isOfClone= */ true);
    }

    /// Drains the archive in the background.
    void drain(Consumer<ArchiveDrain.Result> then) {
        ArchivePlan plan = new ArchivePlan(ArchiveRun.TARGET, archiveId);
        process.spawn(() -> {
            ArchiveDrain.Result result =
                    new ArchiveDrain(this, plan, run.timing).await(ArchiveRun.BOUND);
            bank.cluster.after(0, () -> then.accept(result));
        });
    }

    private void start(TargetAddress target, Duration spared, boolean isOfClone) {
        if (!isIdle || run.isBackupRefused || process.node.closed() != null) {
            return;
        }
        isIdle = false;
        process.spawn(() -> {
            try {
                write(target, spared, isOfClone);
            } catch (IOException | BackupFailed | BackupCut.Failed failed) {
                bank.cluster.event("a backup on " + process.id + " failed: " + failed.getMessage());
            } finally {
                isIdle = true;
            }
        });
    }

    private void write(TargetAddress target, Duration spared, boolean isOfClone)
            throws IOException {
        BackupCatalog catalog =
                open(target).through(new RequestRetries(process, run.timing.retryLimit())::around);
        BackupDrafts drafts = drafts(catalog);
        new LocationClaim(catalog, bank.cluster.id()).take(drafts, process, run.timing);
        drafts.deleteAbandoned();
        StoredBackup backup;
        try (BackupDrafts.Draft draft = drafts.begin()) {
            BackupFiles files = new BackupFiles(draft, run.keys);
            String position = catalog.segments().position(archiveId, this, run.timing);
            try (ClusterExport.Cut cut = SimArchive.export(process).cut()) {
                if (isOfClone) {
                    markOtherCut(files);
                } else if (!position.isEmpty()) {
                    files.mark(cut, groups());
                }
                for (VShardId vshard : isOfClone ? List.<VShardId>of() : StoreDraws.VSHARDS) {
                    files.write(vshard, cut.pieces(vshard, 2_000));
                }
                if (bank.cluster.hasEdition(4)) {
                    files.write(SavedUsers.of(state().confirmed().settings()));
                }
                backup = files.publish(cut, bank.cluster.id(), position);
            }
        }
        if (isOfClone) {
            bank.count("foreign backups");
        } else {
            run.published(backup, target);
            BackupCompletion completion = new BackupCompletion(this, catalog, run.timing);
            if (completion
                    .keepLatest(backup, run.keep, spared, completion.awaitArchive(backup), _ -> {})
                    .contains("deleted: ")) {
                bank.count("deleted backups");
            }
        }
        publish(
                ArchiveSettings.LAST_BACKUP,
                Instant.EPOCH.plus(process.wallMicros(), ChronoUnit.MICROS).toString());
    }

    private void markOtherCut(BackupFiles files) {
        try (ClusterExport.Cut other = SimArchive.export(process).cut()) {
            files.mark(other, groups());
        }
    }

    @Override
    public String explain(Exception failure, TargetAddress target) {
        if (!(failure instanceof IOException || failure instanceof BackupFailed)) {
            throw bank.cluster.unsafe("a driver on " + process.id + " failed", failure);
        }
        return String.valueOf(failure.getMessage());
    }

    @Override
    public List<String> formats() {
        return formats.get();
    }

    @Override
    public StateRestore restore() {
        return process.node.restore();
    }

    @Override
    public ClusterExport export() {
        return SimArchive.export(process);
    }

    @Override
    public boolean isLinked(NodeId node) {
        return bank.nodes().contains(node) && bank.cluster.hasLink(process.id, node);
    }

    @Override
    public boolean mayLoad() {
        return true;
    }

    @Override
    public void endCompactness() {}
}
