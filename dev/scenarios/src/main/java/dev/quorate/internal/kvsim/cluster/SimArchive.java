package dev.quorate.internal.kvsim.cluster;

import dev.quorate.internal.backup.BackupManifest;
import dev.quorate.internal.backups.export.ArchiveClient;
import dev.quorate.internal.backups.export.ChangeSource;
import dev.quorate.internal.backups.export.ChangesMissed;
import dev.quorate.internal.backups.export.ClusterExport;
import dev.quorate.internal.backups.export.ClusterImport;
import dev.quorate.internal.backups.export.ReplicaFollower;
import dev.quorate.internal.metadata.ArchiveSettings;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RestoreState;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Archives the changes of a program, and takes and restores backups, with the production steps.
public abstract class SimArchive {

    private static final long ENOUGH_BYTES = 1 << 20;
    private static final long CLOCKS_MICROS = 500_000;

    public record Backup(List<List<Bytes>> pieces, long stampMicros, BackupManifest manifest) {}

    private final SimProgram program;
    private @Nullable Backup backup;

    private @Nullable Backup base;
    private long untilMicros;
    private final ReplicaFollower.Bounds bounds;
    private final boolean isCalm;
    private boolean isStopped;

    public SimArchive(SimProgram program, boolean isCalm) {
        this.program = program;
        this.isCalm = isCalm;
        bounds =
                new ReplicaFollower.Bounds(
                        program.random.pick(List.of(2_000L, ENOUGH_BYTES, ENOUGH_BYTES)),
                        Duration.ofSeconds(1));
    }

    public static ClusterExport export(StoreProcess process) {
        return new ClusterExport(process.node.backupCut(), process.node::group, process);
    }

    /// Ends the archive, and returns a complete backup.
    public @Nullable Backup stop() {
        isStopped = true;
        return backup;
    }

    /// Writes the archive on one node for a while, from where the last one has stopped. The fields
    /// of this class are the files.
    public void follow(StoreProcess process) {
        ClusterExport export = export(process);
        MetadataView view = process.node.backupCut().confirmed();
        if (!ArchiveSettings.isOn(view)) {
            set(process, ArchiveSettings.ARCHIVE, "simulated");
            return;
        }
        ReplicaFollower follower =
                new ReplicaFollower(
                        new ArchiveClient(process.node.backupCut(), process.node::group, process),
                        process.id,
                        bounds,
                        ArchiveSettings.lineage(view),
                        untilMicros);
        program.count(base == null ? "begun archives" : "continued archives");
        try {
            while (!isStopped && !program.random.chance(0.1)) {
                ChangeSource.Round round = follower.round();
                if (base != null) {
                    replay(base, round);
                }
                untilMicros = round.untilMicros();
                if (!round.drained().isEmpty()) {
                    set(process, ArchiveSettings.READ, ArchiveSettings.read(round.drained()));
                    program.count("drained groups");
                }
                if (round.mayPrecedeBackup() && (base == null || program.random.chance(0.1))) {
                    base = backUp(export);
                }
                process.sleep(
                        program.random.nextLong(
                                program.random.pick(List.of(60_000_000L, 400_000_000L))));
            }
        } catch (ChangesMissed missed) {
            if (base != null && isCalm && bounds.bytesMax() == ENOUGH_BYTES) {
                throw program.cluster.unsafe(
                        "without any fault the archive has a hole: " + missed.getMessage());
            }
            program.count("holes");
            base = null;
            untilMicros = 0;
        }
    }

    private void set(StoreProcess process, String name, String value) {
        program.cluster.propose(process.id, new MetadataEntry.SetClusterSetting(name, value));
    }

    /// Lets the archive go on, after the load has ended.
    public void resume() {
        isStopped = false;
        program.repeat(Duration.ofMillis(50), () -> program.operate(this::follow));
    }

    /// Ends the archive once it has reached the present.
    public void finish() {
        long endMicros = program.cluster.simulation().trueTimeMicros() + CLOCKS_MICROS;
        program.cluster.await(
                "the archive",
                Duration.ofSeconds(60),
                () ->
                        base != null && untilMicros > Math.max(endMicros, base.stampMicros())
                                ? ""
                                : "it has reached " + untilMicros);
        isStopped = true;
        program.cluster.propose(
                program.nodes().getFirst(),
                new MetadataEntry.SetClusterSetting(ArchiveSettings.ARCHIVE, ""));
    }

    private Backup backUp(ClusterExport export) {
        if (program.cluster.isHarsh() && !isCalm && program.random.chance(0.1)) {
            // a caller that has crashed never closes its views
            var _ = export.cut();
        }
        try (ClusterExport.Cut cut = export.cut()) {
            List<List<Bytes>> pieces = new ArrayList<>();

            for (VShardId vshard : StoreDraws.VSHARDS) {
                pieces.add(new ArrayList<>());
                cut.pieces(vshard, 2_000).forEachRemaining(pieces.getLast()::add);
            }
            program.count("backups");

            backup = new Backup(pieces, cut.stampMicros(), cut.manifest());
            backedUp(backup);
            return backup;
        }
    }

    /// A backup is complete.
    public abstract void backedUp(Backup taken);

    /// Changes after a backup were archived.
    public abstract void replay(Backup from, ChangeSource.Round round);

    /// Restores a backup into the empty cluster, under faults.
    public static void restore(SimProgram program, Backup backup) {
        AtomicBoolean isLoaded = new AtomicBoolean();
        program.repeat(
                Duration.ofMillis(200),
                () -> program.operate(process -> load(process, backup, isLoaded)));
        program.cluster.storm(0.2);
        program.cluster.simulation().heal();
        program.cluster.await(
                "the restore",
                Duration.ofSeconds(30),
                () ->
                        isLoaded.get() && showsNoRestore(new ClusterRest(program).view())
                                ? ""
                                : "it has not ended");
    }

    /// The view is empty while all nodes are starting.
    private static boolean showsNoRestore(MetadataView view) {
        return view.founded() && RestoreState.in(view.settings()) == null;
    }

    private static void load(StoreProcess process, Backup backup, AtomicBoolean isLoaded) {
        if (isLoaded.get()) {
            process.node.restore().end();
            return;
        }
        ClusterImport restore =
                ClusterImport.begin(
                        process.node.restore(), export(process), "bank", backup.manifest());
        for (VShardId vshard : StoreDraws.VSHARDS) {
            restore.load(vshard, backup.pieces().get(vshard.value()), backup.stampMicros());
        }
        isLoaded.set(true);
        restore.end();
    }
}
