package dev.quorate.node.archive;

import dev.quorate.metadata.ArchiveHole;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/// What the writer of the archive knows of the backups beside it. Pure.
///
/// @param backups those with a position in the archive
/// @param firstMicros the start of the oldest segment
/// @param isWritten whether a node is writing another backup
record BackupSurvey(List<Base> backups, long firstMicros, boolean isWritten) {
    /// A backup from which moments can be restored.
    ///
    /// @param positionMicros its changes are those after this time
    /// @param stampMicros its own moment
    record Base(long positionMicros, long stampMicros) {}

    static BackupSurvey of(BackupCatalog catalog, BackupDrafts drafts) throws IOException {
        // in this order, so that neither a completed backup nor a trimmed segment is missed
        boolean isWritten = drafts.isWritten();
        long firstMicros = catalog.segments().firstMicros().orElse(0);
        List<Base> backups = new ArrayList<>();
        for (BackupCatalog.Entry one : catalog.all()) {
            one.position()
                    .ifPresent(position -> backups.add(new Base(position, one.stampMicros())));
        }
        return new BackupSurvey(backups, firstMicros, isWritten);
    }

    /// The position of the latest backup after which no change is missing; empty if there is none.
    OptionalLong latestMicros(ArchiveSegment.Header head) {
        return backups.stream()
                .mapToLong(Base::positionMicros)
                .filter(position -> position >= Math.max(head.sinceMicros(), firstMicros))
                .max();
    }

    /// Whether a gap follows a backup, and so lies within the retention.
    boolean retains(ArchiveSegment.Gap gap) {
        return backups.stream().anyMatch(one -> one.positionMicros() <= gap.afterMicros());
    }

    /// The ranges that cannot be restored: from each gap to the next backup.
    List<ArchiveHole> holes(List<ArchiveSegment.Gap> gaps) {
        List<ArchiveSegment.Gap> all = new ArrayList<>(gaps);
        backups.stream()
                .mapToLong(Base::positionMicros)
                .filter(position -> position < firstMicros)
                .min()
                .ifPresent(position ->
                        all.addFirst(
                                new ArchiveSegment.Gap(
                                        position, firstMicros, "its files were deleted")));
        List<ArchiveHole> holes = new ArrayList<>();
        for (ArchiveSegment.Gap gap : all) {
            if (retains(gap) && !gap.cause().isEmpty()) {
                long endMicros =
                        backups.stream()
                                .filter(one -> one.positionMicros() >= gap.untilMicros())
                                .mapToLong(Base::stampMicros)
                                .min()
                                .orElse(ArchiveHole.OPEN);
                if (holes.isEmpty() || holes.getLast().untilMicros() < endMicros) {
                    holes.add(new ArchiveHole(gap.afterMicros(), endMicros, gap.cause()));
                }
            }
        }
        return holes;
    }
}
