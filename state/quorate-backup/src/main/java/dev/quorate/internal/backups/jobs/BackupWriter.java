package dev.quorate.internal.backups.jobs;

import dev.quorate.internal.backups.archive.BackupCatalog;
import dev.quorate.internal.backups.archive.BackupDrafts;
import dev.quorate.internal.backups.archive.BackupFiles;
import dev.quorate.internal.backups.archive.SavedUsers;
import dev.quorate.internal.backups.archive.StoredBackup;
import dev.quorate.internal.backups.export.ArchiveClient;
import dev.quorate.internal.backups.export.ClusterExport;
import dev.quorate.internal.node.BackupCut;
import dev.quorate.internal.node.StateRestore;
import dev.quorate.node.Quorate;
import dev.quorate.types.VShardId;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes a backup of all groups as they are at one moment. Blocks.
final class BackupWriter {
    private static final Logger LOG = LoggerFactory.getLogger(BackupWriter.class);

    private static final int ATTEMPTS = 5;

    private static final long PAUSE_NANOS = 1_000_000_000;
    private static final int PIECE_BYTES = 256 << 10;

    private final Quorate node;
    private final ClusterExport groups;
    private final JobCounters counters;
    private final @Nullable SegmentArchive archive;

    /// A complete backup.
    ///
    /// @param sentence the result
    record Written(StoredBackup backup, String sentence) {}

    /// @param archive of the changes in the same directory; null for none
    BackupWriter(Quorate node, JobCounters counters, @Nullable SegmentArchive archive) {
        this.node = node;
        this.counters = counters;
        this.archive = archive;
        groups = new ClusterExport(node);
    }

    /// Writes to a new directory in `parent`. What the latest backup there has, too, is not stored
    /// again.
    Written write(BackupCatalog parent, BackupDrafts drafts) throws IOException {
        drafts.deleteAbandoned();
        for (int attempt = 1; ; attempt++) {
            try (BackupDrafts.Draft draft = drafts.begin()) {
                BackupFiles files = new BackupFiles(draft, parent.keys());
                List<BackupCatalog.Entry> others = drafts.links() ? parent.all() : List.of();
                return write(files, !others.isEmpty() && files.reuse(others.getLast().backup()));
            } catch (BackupCut.Failed failed) {
                if (attempt == ATTEMPTS || StateRestore.of(node).incomplete() != null) {
                    throw failed;
                }
                pause(attempt, failed);
            }
        }
    }

    private Written write(BackupFiles files, boolean reuses) throws IOException {
        counters.reset();
        // before the cut: changes may be stored in the backup, too, but none may be missing
        String changes = archive == null ? "" : archive.start();
        counters.requireWanted();
        try (ClusterExport.Cut cut = groups.cut()) {
            if (!changes.isEmpty()) {
                files.mark(cut, new ArchiveClient(node));
            }
            counters.keys(cut.keysStored());
            files.write(SavedUsers.confirmed(node.settings()));
            VShardWorkers.forAll(
                    VShardId.all(),
                    vshard -> {
                        files.write(vshard, counters.counting(cut.pieces(vshard, PIECE_BYTES)));
                        counters.addVShards(1);
                        return "";
                    });
            counters.keys(cut.keysRead());
            StoredBackup published = files.publish(cut, node.view().cluster(), changes);
            if (archive != null) {
                archive.backedUp();
            }
            String sentence =
                    "Backup %s has %s, %s: %s."
                            .formatted(
                                    HexFormat.of().toHexDigits(cut.number()),
                                    StoredBackup.summary(cut.manifest(), cut.keysRead()),
                                    (reuses
                                                    ? "and %,d bytes that the one before did not"
                                                            + " have"
                                                    : "in %,d bytes")
                                            .formatted(files.newBytes()),
                                    published);
            return new Written(published, sentence);
        }
    }

    /// Waits longer each time: a group may elect a leader.
    private static void pause(int attempt, RuntimeException failed) {
        LOG.info("The backup begins again: {}", failed.getMessage());
        LockSupport.parkNanos(attempt * PAUSE_NANOS);
    }
}
