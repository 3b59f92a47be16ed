package dev.quorate.admin.backup;

import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The cluster's schedule of backups, as group 0 keeps it.
///
/// @param since when it was set; also its id
/// @param keep how many backups remain; 0 for all
record BackupSchedule(Path directory, Duration interval, Instant since, int keep) {
    private static final Duration RETRY_MAX = Duration.ofMinutes(1);

    /// Reads the value of the setting; null if there is no valid one.
    static @Nullable BackupSchedule of(String setting) {
        List<String> lines = setting.lines().toList();
        try {
            return lines.size() < 4
                    ? null
                    : new BackupSchedule(
                            Path.of(lines.get(0)),
                            Duration.parse(lines.get(1)),
                            Instant.parse(lines.get(2)),
                            Integer.parseInt(lines.get(3)));
        } catch (DateTimeException | IllegalArgumentException _) {
            return null;
        }
    }

    String setting() {
        return String.join(
                "\n", directory.toString(), interval.toString(), id(), Integer.toString(keep));
    }

    String id() {
        return since.toString();
    }

    /// The file of its [DirectoryClaim].
    Path claimFile() {
        return directory.resolve(".schedule");
    }

    /// Whether a backup must begin.
    ///
    /// @param latest the moment of the latest backup in the directory
    /// @param tried when this node has last begun one
    boolean isDue(Instant now, Instant latest, Instant tried) {
        Duration retry = interval.compareTo(RETRY_MAX) < 0 ? interval : RETRY_MAX;
        return !now.isBefore(latest.plus(interval)) && !now.isBefore(tried.plus(retry));
    }
}
