package dev.quorate.admin.backup;

import dev.quorate.node.Quorate;
import dev.quorate.node.StateRestore;
import dev.quorate.node.WholeState;
import dev.quorate.node.backup.ClusterExport;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes a backup of all groups as they are at one moment. Blocks.
final class BackupWriter {
    private static final Logger LOG = LoggerFactory.getLogger(BackupWriter.class);

    private static final int ATTEMPTS = 5;

    /// Names sort by time.
    static final DateTimeFormatter NAME =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss").withZone(ZoneOffset.UTC);

    private static final long PAUSE_NANOS = 1_000_000_000;
    private static final int PIECE_BYTES = 256 << 10;

    private final Quorate node;
    private final ClusterExport groups;
    private final JobCounters counters;
    private final @Nullable ChangeArchive archive;

    /// @param archive of the changes in the same directory; null for none
    BackupWriter(Quorate node, JobCounters counters, @Nullable ChangeArchive archive) {
        this.node = node;
        this.counters = counters;
        this.archive = archive;
        groups = new ClusterExport(node);
    }

    /// Writes to a new directory in `parent`. What the latest backup there has, too, is not stored
    /// again.
    ///
    /// @return a sentence with the result
    String write(Path parent) throws IOException {

        UnfinishedBackup.deleteAbandoned(parent);
        List<BackupDirectory> others = BackupDirectory.in(parent);
        Map<String, Path> earlier = others.isEmpty() ? Map.of() : others.getLast().filesBySum();
        try (UnfinishedBackup target = UnfinishedBackup.begin(parent)) {
            return write(target, earlier);
        }
    }

    private String write(UnfinishedBackup target, Map<String, Path> earlier) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return writeOnce(target, earlier);
            } catch (WholeState.Failed failed) {
                if (attempt == ATTEMPTS || StateRestore.of(node).incomplete() != null) {
                    throw failed;
                }
                pause(attempt, failed);
            }
        }
    }

    private String writeOnce(UnfinishedBackup unfinished, Map<String, Path> earlier)
            throws IOException {
        counters.reset();
        BackupDirectory target = unfinished.emptied();
        // before the cut: changes may be stored in the backup, too, but none may be missing
        ChangePosition changes = archive == null ? null : archive.position();
        counters.requireWanted();
        try (ClusterExport.Cut cut = groups.cut()) {
            counters.keys(cut.keysStored());
            Map<String, String> files = new ConcurrentSkipListMap<>();

            target.writeUsers(SavedUsers.confirmed(node.settings()), files);
            AtomicLong newBytes = new AtomicLong();
            VShardWorkers.forAll(
                    VShardId.all(),
                    vshard -> {
                        newBytes.addAndGet(target.write(vshard, rows(cut, vshard), earlier, files));
                        counters.addVShards(1);
                        return "";
                    });
            counters.keys(cut.keysRead());
            target.writeManifest(cut.manifest(), files);
            String id = HexFormat.of().toHexDigits(cut.number());
            String cluster = node.view().cluster().toString();
            BackupDirectory.Content content =
                    new BackupDirectory.Content(
                            id,
                            cluster,
                            cut.keysRead(),
                            cut.stampMicros(),
                            changes == null ? "" : changes.toString(),
                            files);
            target.complete(content, node.version());
            String summary = target.summary(content);
            Path published = unfinished.publish();
            if (archive != null && changes != null) {
                archive.backedUp(published, changes);
            }
            return "Backup %s has %s, %s: %s."
                    .formatted(
                            id,
                            summary,
                            earlier.isEmpty()
                                    ? "in %,d bytes".formatted(newBytes.get())
                                    : "and %,d bytes that the one before did not have"
                                            .formatted(newBytes.get()),
                            published);
        }
    }

    /// Waits longer each time: a group may elect a leader.
    private static void pause(int attempt, RuntimeException failed) {
        LOG.info("The backup begins again: {}", failed.getMessage());
        LockSupport.parkNanos(attempt * PAUSE_NANOS);
    }

    private BackupDirectory.Rows rows(ClusterExport.Cut cut, VShardId vshard) {
        Iterator<Bytes> pieces = cut.pieces(vshard, PIECE_BYTES);
        return () -> {
            Bytes piece = pieces.hasNext() ? pieces.next() : null;
            counters.addBytes(piece == null ? 0 : piece.length());
            return piece;
        };
    }
}
