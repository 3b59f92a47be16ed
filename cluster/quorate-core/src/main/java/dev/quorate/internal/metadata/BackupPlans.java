package dev.quorate.internal.metadata;

import dev.quorate.internal.types.PrintableText;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reads the [ArchiveSettings] that say where backups and the archive are written, and gives the
/// commands that set them. Pure.
public final class BackupPlans {
    private BackupPlans() {}

    /// A directory or bucket.
    ///
    /// @param keyFile empty for none
    public record Target(String location, String keyFile) {
        /// The words that name it in a command.
        public String arguments() {
            return PrintableText.shellWord(location)
                    + (keyFile.isEmpty() ? "" : " --key-file " + PrintableText.shellWord(keyFile));
        }
    }

    /// The archive of changes.
    public record Archive(Target target, String id) {}

    /// The schedule of backups.
    ///
    /// @param keep 0 for all
    public record Schedule(Target target, Duration interval, Instant since, int keep) {
        /// The command that sets it again.
        public String command() {
            long seconds = interval.toSeconds();
            String every =
                    seconds % 3_600 == 0
                            ? seconds / 3_600 + "h"
                            : seconds % 60 == 0 ? seconds / 60 + "m" : seconds + "s";
            return "quorate backup "
                    + target.arguments()
                    + " --every "
                    + every
                    + (keep == 0 ? "" : " --keep " + keep);
        }
    }

    /// Null if there is none, or its setting is invalid.
    public static @Nullable Archive archiveIn(Map<String, String> settings) {
        List<String> lines = settings.getOrDefault(ArchiveSettings.ARCHIVE, "").lines().toList();
        return lines.size() < 2
                ? null
                : new Archive(
                        new Target(lines.getFirst(), lines.size() > 2 ? lines.get(1) : ""),
                        lines.getLast());
    }

    /// Null if there is none, or its setting is invalid.
    public static @Nullable Schedule scheduleIn(Map<String, String> settings) {
        List<String> lines = settings.getOrDefault(ArchiveSettings.SCHEDULE, "").lines().toList();
        try {
            return lines.size() < 4
                    ? null
                    : new Schedule(
                            new Target(lines.get(0), lines.size() > 4 ? lines.get(4) : ""),
                            Duration.parse(lines.get(1)),
                            Instant.parse(lines.get(2)),
                            Integer.parseInt(lines.get(3)));
        } catch (DateTimeException | IllegalArgumentException _) {
            return null;
        }
    }

    /// The target of the schedule, or else that of the archive; null for none.
    public static @Nullable Target targetIn(Map<String, String> settings) {
        Schedule schedule = scheduleIn(settings);
        Archive archive = archiveIn(settings);
        return schedule != null ? schedule.target() : archive == null ? null : archive.target();
    }
}
