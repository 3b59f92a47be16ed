package dev.quorate.internal.backups.export;

import dev.quorate.internal.backup.BackupManifest;
import dev.quorate.internal.backup.MetadataRestore;
import dev.quorate.internal.backup.PieceRows;
import dev.quorate.internal.backup.SavedMetadata;
import dev.quorate.internal.metadata.StandbyState;
import dev.quorate.internal.node.BackupCut;
import dev.quorate.internal.node.StateRestore;
import dev.quorate.internal.read.ExportRequest;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.util.List;

/// One restore of a backup, of the store or of an application: [#begin], then [#load] for the
/// vShards of each of the manifest's [rounds][BackupManifest#rounds], then [#end]. Repeating all of
/// it continues an interrupted restore.
///
/// Methods block, and throw [BackupCut.Failed] if the cluster refuses or does not reply.
/// Thread-safe.
public final class ClusterImport {
    private final StateRestore restore;
    private final String name;
    private final BackupManifest manifest;
    private final long number;
    private final String remarks;

    private ClusterImport(
            StateRestore restore,
            String name,
            BackupManifest manifest,
            long number,
            String remarks) {
        this.restore = restore;
        this.name = name;
        this.manifest = manifest;
        this.number = number;
        this.remarks = remarks;
    }

    /// Checks that the backup fits the cluster, closes all vShards, and loads catalog, settings and
    /// sequences. Sequences, surrogate keys and fencing tokens skip the numbers that may have been
    /// issued since the backup.
    ///
    /// @param target the same cluster
    public static ClusterImport begin(
            StateRestore restore, ClusterExport target, String name, BackupManifest manifest) {
        return begin(restore, target, name, manifest, manifest.metadata());
    }

    /// Begins a restore with other metadata than that of the manifest.
    public static ClusterImport begin(
            StateRestore restore,
            ClusterExport target,
            String name,
            BackupManifest manifest,
            SavedMetadata saved) {
        MetadataRestore metadata =
                new MetadataRestore(saved.skippingNumbers(target.state().nowMicros()));

        restore.requireReadable(manifest.shapes());
        long number =
                restore.begin(
                        name,
                        owners ->
                                check(
                                        target,
                                        owners,
                                        manifest.withoutEntities(restore.retiredEntities()),
                                        metadata));
        restore.adopt(manifest.shapes());
        restore.loadMetadata(name, number, metadata);
        String remarks =
                " Restored settings: %d; sequences: %d. "
                                .formatted(saved.settings().size(), saved.sequences().size())
                        + (SavedMetadata.of(target.state().view()).catalog().equals(saved.catalog())
                                ? "The catalog is restored."
                                : "Warning: the catalog has changes of this cluster, which are"
                                        + " kept.");
        if (!manifest.undivided().isEmpty()) {
            // later, this would remove keys of a service that has become movable since the backup
            restore.emptyAll(number);
        }
        return new ClusterImport(restore, name, manifest, number, saved.isUsed() ? remarks : "");
    }

    /// Checks that the backup fits the cluster, and closes all vShards for a standby.
    ///
    /// @return the number of its restore
    public static long beginStandby(
            StateRestore restore, ClusterExport target, BackupManifest manifest) {
        restore.requireReadable(manifest.shapes());
        return restore.begin(
                StandbyState.RESTORE,
                owners ->
                        check(
                                target,
                                owners,
                                manifest.withoutEntities(restore.retiredEntities()),
                                new MetadataRestore(manifest.metadata())));
    }

    private static void check(
            ClusterExport target,
            List<GroupId> owners,
            BackupManifest manifest,
            MetadataRestore metadata) {
        String refusal = manifest.refusal(BackupManifest.formatsOf(target.formats()), owners);
        if (refusal != null) {
            throw new BackupCut.Failed(refusal);
        }
        if (manifest.formats().contains(ExportRequest.ENTITIES)
                || (!manifest.isOfStore() && target.isStore())) {
            requireEntities(manifest);
        }
        target.requireEmpty(owners);
        // the keys of the store do not depend on a catalog
        if (manifest.isOfApplication() && !metadata.fits(target.state().confirmed())) {
            throw new BackupCut.Failed(
                    "this cluster has another catalog than the backup: found a new cluster, and"
                            + " restore it before the application changes its catalog");
        }
    }

    private static void requireEntities(BackupManifest manifest) {
        if (!manifest.undivided().isEmpty()) {
            throw new BackupCut.Failed(
                    "the backup has a service's state as a whole, which cannot become entities:"
                            + " make it a TransactionalState, and take a new backup");
        }
    }

    /// See [StateRestore#begin].
    public long number() {
        return number;
    }

    /// Sentences about the metadata for the operator, each after a space.
    public String remarks() {
        return remarks;
    }

    /// Loads a vShard and opens it to clients.
    ///
    /// @param pages from [ClusterExport.Cut#pieces]
    /// @param stampMicros log time of the backup
    public void load(VShardId vshard, Iterable<Bytes> pages, long stampMicros) {
        restore.load(
                number,
                vshard,
                manifest.isOfStore()
                        ? pages
                        : () -> restore.converted(PieceRows.pieces(pages.iterator())),
                stampMicros);
    }

    /// Ends the restore after all vShards were loaded.
    public void end() {
        restore.end(name, number);
    }
}
