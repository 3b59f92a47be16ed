package dev.quorate.node.archive;

import dev.quorate.metadata.ArchiveSettings;
import dev.quorate.node.backup.BackupFailed;
import dev.quorate.node.objects.ObjectStore;
import dev.quorate.node.objects.TargetAddress;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The cluster's schedule of backups, as group 0 keeps it.
///
/// @param since when it was set; also its id
/// @param keep how many backups remain; 0 for all
public record BackupSchedule(TargetAddress target, Duration interval, Instant since, int keep) {
    /// Has the id of the schedule. A directory with the same path but without it is not the
    /// schedule's.
    private static final String MARK = ".schedule";

    /// The schedule in the settings of a cluster; null if there is no valid one.
    public static @Nullable BackupSchedule in(Map<String, String> settings) {
        List<String> lines = settings.getOrDefault(ArchiveSettings.SCHEDULE, "").lines().toList();
        try {
            return lines.size() < 4
                    ? null
                    : new BackupSchedule(
                            new TargetAddress(lines.get(0), lines.size() > 4 ? lines.get(4) : ""),
                            Duration.parse(lines.get(1)),
                            Instant.parse(lines.get(2)),
                            Integer.parseInt(lines.get(3)));
        } catch (DateTimeException | IllegalArgumentException _) {
            return null;
        }
    }

    /// The value of the setting.
    public String setting() {
        return String.join(
                        "\n",
                        target.location(),
                        interval.toString(),
                        since.toString(),
                        Integer.toString(keep))
                + (target.keyFile().isEmpty() ? "" : "\n" + target.keyFile());
    }

    /// The command that sets this schedule.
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

    /// Marks a location as this schedule's.
    public void offer(ObjectStore root) throws IOException {
        String name = MARK;
        try {
            root.delete(MARK);
        } catch (ObjectStore.Refused _) {
            name = ownMark();
        }
        if (!root.create(name, Bytes.utf8(since + "\n"))) {
            throw new BackupFailed(
                    "another schedule for " + root + " is being set: repeat the command");
        }
    }

    /// Whether a location has the mark of [#offer].
    public boolean isOffered(ObjectStore root) throws IOException {
        Bytes mark = root.read(MARK);
        return (mark != null && mark.toUtf8().startsWith(since + "\n"))
                || root.read(ownMark()) != null;
    }

    /// For credentials that cannot delete the mark of an earlier schedule.
    private String ownMark() {
        return MARK + "-" + since.toEpochMilli();
    }
}
