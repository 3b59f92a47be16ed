package dev.quorate.internal.backups.archive;

import dev.quorate.internal.backups.export.BackupFailed;
import dev.quorate.internal.backups.objects.ObjectStore;
import dev.quorate.internal.backups.objects.TargetAddress;
import dev.quorate.internal.metadata.BackupPlans;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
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
        BackupPlans.Schedule plan = BackupPlans.scheduleIn(settings);
        return plan == null
                ? null
                : new BackupSchedule(
                        TargetAddress.of(plan.target()),
                        plan.interval(),
                        plan.since(),
                        plan.keep());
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
        return new BackupPlans.Schedule(
                        new BackupPlans.Target(target.location(), target.keyFile()),
                        interval,
                        since,
                        keep)
                .command();
    }

    /// Marks a location as this schedule's. In a bucket, only nodes of cluster version 7 or less
    /// read the mark.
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

    /// Whether a location is a bucket, or has the mark of [#offer].
    public boolean isOffered(ObjectStore root) throws IOException {
        if (root.isBucket()) { // B6
            return true;
        }
        Bytes mark = root.read(MARK);
        return (mark != null && mark.toUtf8().startsWith(since + "\n"))
                || root.read(ownMark()) != null;
    }

    /// For credentials that cannot delete the mark of an earlier schedule.
    private String ownMark() {
        return MARK + "-" + since.toEpochMilli();
    }
}
