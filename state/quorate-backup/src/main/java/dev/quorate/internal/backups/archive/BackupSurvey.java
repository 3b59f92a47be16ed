package dev.quorate.internal.backups.archive;

import dev.quorate.internal.metadata.ArchiveHole;
import dev.quorate.internal.metadata.RestorableRange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Predicate;

/// The result of an [ArchiveCheck]: which moments can be restored. Pure.
///
/// @param backups the intact ones of the archive's histories, the latest last
/// @param isWritten whether another backup is being written, or waits for its segment
/// @param damaged sentences about the backups that cannot be restored
/// @param isLatestDamaged whether the latest backup is among these
/// @param objects how many segments were listed
public record BackupSurvey(
        List<Base> backups,
        boolean isWritten,
        List<String> damaged,
        boolean isLatestDamaged,
        int objects) {
    private static final int HOLES_MAX = 17;

    /// Why no further changes follow.
    public enum End {
        /// The archive ends there, and goes on.
        HEAD,
        GAP,
        DAMAGE
    }

    /// A backup from which moments can be restored.
    ///
    /// @param positionMicros its changes are those after this time
    /// @param stampMicros its own moment
    /// @param untilMicros the end of its changes
    /// @param cause of that end; empty for the head, and if no archive was wanted afterwards
    public record Base(
            long positionMicros, long stampMicros, long untilMicros, End end, String cause) {}

    /// The ranges that could be restored at the time of the check.
    public List<RestorableRange> ranges() {
        return ranges(_ -> false);
    }

    /// The ranges that can be restored as of a later head.
    List<RestorableRange> ranges(ArchiveSegment.Header head) {
        return ranges(base -> reaches(base, head));
    }

    private List<RestorableRange> ranges(Predicate<Base> isOpen) {
        return RestorableRange.union(
                backups.stream()
                        .map(one ->
                                new RestorableRange(
                                        one.stampMicros(),
                                        isOpen.test(one)
                                                ? RestorableRange.OPEN
                                                : one.untilMicros()))
                        .toList());
    }

    private static boolean reaches(Base base, ArchiveSegment.Header head) {
        return base.end() == End.HEAD && base.positionMicros() >= head.sinceMicros();
    }

    /// The position of the latest backup after which no change is missing; empty if there is none.
    OptionalLong latestMicros(ArchiveSegment.Header head) {
        return backups.stream()
                .filter(one -> reaches(one, head))
                .mapToLong(Base::positionMicros)
                .max();
    }

    /// Whether a gap follows a backup, and so lies within the retention.
    boolean retains(ArchiveSegment.Gap gap) {
        return backups.stream().anyMatch(one -> one.positionMicros() <= gap.afterMicros());
    }

    /// The ranges that cannot be restored: from each loss to the next backup.
    List<ArchiveHole> holes() {
        List<ArchiveHole> holes = new ArrayList<>();
        for (Base base :
                backups.stream().sorted(Comparator.comparingLong(Base::untilMicros)).toList()) {
            long endMicros =
                    backups.stream()
                            .filter(one -> one.untilMicros() > base.untilMicros())
                            .mapToLong(Base::stampMicros)
                            .min()
                            .orElse(ArchiveHole.OPEN);
            if (!base.cause().isEmpty()
                    && (holes.isEmpty() || holes.getLast().untilMicros() < endMicros)) {
                holes.add(new ArchiveHole(base.untilMicros(), endMicros, base.cause()));
            }
        }
        while (holes.size() > HOLES_MAX) {
            ArchiveHole oldest = holes.removeFirst();
            holes.set(
                    0,
                    new ArchiveHole(
                            oldest.afterMicros(), holes.getFirst().untilMicros(), oldest.cause()));
        }
        return holes;
    }
}
