package dev.quorate.internal.backups.archive;

import dev.quorate.internal.backups.export.BackupFailed;
import dev.quorate.internal.backups.objects.ObjectStore;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import java.io.IOException;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Gives a location to one cluster at a time, also if two begin to write there at once (rule B5).
/// Claims are numbered objects, and the last one counts. Methods block.
public record LocationClaim(BackupCatalog catalog, ClusterId cluster) {
    private static final String PREFIX = ".owner-";
    private static final Pattern NAME = Pattern.compile("\\.owner-\\d{6}");

    /// Claims the location, unless this cluster has it.
    ///
    /// @throws BackupFailed if another cluster has backups there, or is writing one
    public void take(BackupDrafts drafts, Scheduler scheduler, ArchiveTiming timing)
            throws IOException {
        long beganNanos = scheduler.nanos();

        for (ObjectStore.Listed last = last(); last == null || !isOwn(last); last = last()) {
            // the clock of the store may differ
            boolean isRecent =
                    last != null
                            && scheduler.wallMicros() - last.modifiedMicros()
                                    < timing.abandonedMicros();
            if (last != null && (isRecent ? drafts.mayComplete() : drafts.isWritten())) {
                throw new BackupFailed(
                        "another cluster is writing a backup to %s: name a location of its own for each cluster"
                                .formatted(catalog));
            }
            catalog.requireTarget(cluster);
            // the other cluster may be about to begin its first backup
            if (isRecent && scheduler.nanos() - beganNanos < timing.retry().toNanos() / 2) {
                scheduler.sleep(timing.round().toNanos());
                continue;
            }
            int number =
                    last == null ? 0 : Integer.parseInt(last.name().substring(PREFIX.length())) + 1;
            var _ =
                    catalog.root()
                            .create(
                                    String.format(Locale.ROOT, "%s%06d", PREFIX, number),
                                    content());
        }
    }

    /// Whether no other cluster has claimed the location since this one has. A claim may have
    /// expired, so the latest backup counts as one, too (rule B6).
    boolean isHeld() throws IOException {
        ObjectStore.Listed last = last();
        if (last != null && !isOwn(last)) {
            return false;
        }
        BackupCatalog.Entry latest = catalog.latest();
        BackupDescription backup = latest == null ? null : latest.description();
        return backup == null || backup.cluster().equals(cluster.toString());
    }

    private ObjectStore.@Nullable Listed last() throws IOException {
        return catalog.root().list(PREFIX, 1_000).reversed().stream()
                .filter(one -> NAME.matcher(one.name()).matches())
                .findFirst()
                .orElse(null);
    }

    private boolean isOwn(ObjectStore.Listed claim) throws IOException {
        return catalog.root().has(claim.name(), content());
    }

    private Bytes content() {
        return Bytes.utf8(cluster + "\n");
    }
}
