package dev.quorate.node.health;

import dev.quorate.metadata.ArchiveHole;
import dev.quorate.metadata.ArchiveSettings;
import dev.quorate.metadata.BackupVerification;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RestoreState;
import dev.quorate.node.health.Problem.Kind;
import dev.quorate.types.VShardSet;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The problems of backups, restores and the archive. Pure.
public final class BackupProblems {
    private static final long LAG_SECONDS_MAX = 300;
    private static final Duration GRACE_MIN = Duration.ofMinutes(1);

    private BackupProblems() {}

    /// The time of the last good backup according to the cluster's settings; null if there is none.
    public static @Nullable Instant lastBackup(Map<String, String> settings) {
        try {
            return Instant.parse(settings.getOrDefault(ArchiveSettings.LAST_BACKUP, ""));
        } catch (DateTimeException _) {
            return null;
        }
    }

    static List<Problem> of(Evidence evidence) {
        List<Problem> all = new ArrayList<>();
        Map<String, String> settings = evidence.metadata().settings();
        RestoreState restore = RestoreState.in(settings);
        if (restore != null) {
            boolean runs =
                    evidence.reports().stream().anyMatch(report -> report.host().jobs().restores());
            all.add(
                    Kind.RESTORE_INCOMPLETE
                            .warning(
                                    "cluster",
                                    "Clients cannot use all keys, because the restore of backup %s is incomplete."
                                            .formatted(restore.name()),
                                    runs
                                            ? "Wait for its end."
                                            : "No node reports that it runs it: repeat it, or end"
                                                    + " it with `quorate restore --cancel`.")
                            .criticalIf(!runs)
                            .begunAt(evidence.since(Symptoms.Kind.RESTORE, 0))
                            .closing(VShardSet.ALL));
        }
        addArchive(evidence, all);
        addHoles(evidence.metadata(), all);
        addVerification(settings, all);
        addRisks(evidence, all);
        Instant last = lastBackup(settings);
        for (HealthReport report : evidence.reports()) {
            Instant failed = evidence.ago(report.millisOf(Symptoms.Kind.BACKUP_FAILED, 0));
            if (failed != null && (last == null || last.isBefore(failed))) {
                all.add(
                        Kind.BACKUP_FAILED
                                .warning(
                                        report.id(),
                                        "The last backup, on %s, has failed: %s"
                                                .formatted(
                                                        report.id(),
                                                        ended(
                                                                report.host()
                                                                        .jobs()
                                                                        .backupFailure())),
                                        "Remove the cause, and run `quorate backup` again.")
                                .begunAt(failed));
            }
        }
        addSchedule(
                settings.getOrDefault(ArchiveSettings.SCHEDULE, "").lines().toList(),
                last,
                evidence.now(),
                all);
        return all;
    }

    private static void addArchive(Evidence evidence, List<Problem> all) {
        for (HealthReport report : evidence.reports()) {
            HostFacts.Jobs jobs = report.host().jobs();
            boolean lags = jobs.archiveLagSeconds() > LAG_SECONDS_MAX;
            if (jobs.archives() && (lags || !jobs.archiveProblem().isEmpty())) {
                all.add(
                        Kind.ARCHIVE_LAGS
                                .warning(
                                        report.id(),
                                        "The archive on %s lacks the last %d s%s"
                                                .formatted(
                                                        report.id(),
                                                        jobs.archiveLagSeconds(),
                                                        jobs.archiveProblem().isEmpty()
                                                                ? "."
                                                                : ": "
                                                                        + ended(
                                                                                jobs
                                                                                        .archiveProblem())),
                                        "Check the archive's directory or bucket, its key file, and"
                                                + " that node's log.")
                                .criticalIf(lags)
                                .begunAt(evidence.now().minusSeconds(jobs.archiveLagSeconds())));
            }
        }
        String directory =
                evidence.metadata()
                        .settings()
                        .getOrDefault(ArchiveSettings.ARCHIVE, "")
                        .lines()
                        .findFirst()
                        .orElse("");
        boolean mayBeWritten =
                evidence.reports().stream().anyMatch(report -> report.host().jobs().archives())
                        || evidence.metadata().topology().nodes().stream()
                                .anyMatch(node ->
                                        !evidence.hasAnswered(node.id())
                                                && !evidence.isDown(node.id()));
        if (!directory.isEmpty() && !mayBeWritten) {
            all.add(
                    Kind.ARCHIVE_STOPPED.critical(
                            "cluster",
                            "No node writes the archive in " + directory + ".",
                            "Give a running node access to the location and its key file, or end"
                                    + " the archive with `quorate backup --stop`."));
        }
    }

    private static void addHoles(MetadataView view, List<Problem> all) {
        for (ArchiveHole hole :
                ArchiveSettings.isOn(view)
                        ? ArchiveHole.in(view.settings())
                        : List.<ArchiveHole>of()) {
            boolean isOpen = hole.untilMicros() == ArchiveHole.OPEN;
            Instant from = Instant.EPOCH.plus(hole.afterMicros(), ChronoUnit.MICROS);
            all.add(
                    Kind.ARCHIVE_HOLE
                            .warning(
                                    "cluster",
                                    "The moments from %s to %s cannot be restored: %s"
                                            .formatted(
                                                    from,
                                                    isOpen
                                                            ? "the next backup"
                                                            : Instant.EPOCH.plus(
                                                                    hole.untilMicros(),
                                                                    ChronoUnit.MICROS),
                                                    ended(hole.cause())),
                                    isOpen
                                            ? "The cluster takes that backup; if it fails, run"
                                                    + " `quorate backup`."
                                            : "This ends when the backups before that range are"
                                                    + " deleted, by --keep or by hand.")
                            .criticalIf(isOpen)
                            .begunAt(from));
        }
    }

    private static void addRisks(Evidence evidence, List<Problem> all) {
        Map<String, String> settings = evidence.metadata().settings();
        String risk = settings.getOrDefault(ArchiveSettings.RISK, "");
        if (ArchiveSettings.isOn(evidence.metadata()) && !risk.isEmpty()) {
            all.add(
                    Kind.BACKUPS_AT_RISK.warning(
                            "archive",
                            "In the archive's location, " + ended(risk),
                            "Check the disk or the bucket, and delete damaged backups. This ends"
                                    + " with the next check."));
        }
        String retention = settings.getOrDefault(ArchiveSettings.RETENTION, "");
        if (!retention.isEmpty()) {
            all.add(
                    Kind.BACKUPS_AT_RISK.warning(
                            "retention",
                            "Old backups were not deleted: " + ended(retention),
                            "Allow the nodes to delete, or leave out --keep. This ends with the"
                                    + " next backup."));
        }
        for (HealthReport report : evidence.reports()) {
            HostFacts.Jobs jobs = report.host().jobs();
            if (!jobs.archives() && !jobs.archiveProblem().isEmpty()) {
                all.add(
                        Kind.BACKUPS_AT_RISK.warning(
                                report.id(),
                                "%s could not take over the archive or the backups: %s"
                                        .formatted(report.id(), ended(jobs.archiveProblem())),
                                "Give that node the credentials and the key file, as the others"
                                        + " have them."));
            }
        }
    }

    private static void addVerification(Map<String, String> settings, List<Problem> all) {
        BackupVerification last = BackupVerification.in(settings);
        boolean isVerified =
                Stream.of(ArchiveSettings.SCHEDULE, ArchiveSettings.ARCHIVE)
                        .anyMatch(name -> !settings.getOrDefault(name, "").isEmpty());
        if (isVerified && !last.problem().isEmpty()) {
            boolean isDamaged = last.state() == BackupVerification.State.DAMAGED;
            all.add(
                    Kind.BACKUP_UNVERIFIED
                            .warning(
                                    "cluster",
                                    "The newest backup could not be read back: "
                                            + ended(last.problem()),
                                    isDamaged
                                            ? "Check the disk or the bucket, and run `quorate"
                                                    + " backup` again."
                                            : "Remove the cause; the cluster tries again within"
                                                    + " five minutes.")
                            .criticalIf(isDamaged)
                            .begunAt(Instant.EPOCH.plus(last.triedMicros(), ChronoUnit.MICROS)));
        }
    }

    /// @param schedule directory, interval, and the time at which it was set
    private static void addSchedule(
            List<String> schedule, @Nullable Instant last, Instant now, List<Problem> all) {
        if (schedule.size() < 3) {
            return;
        }
        try {
            Duration interval = Duration.parse(schedule.get(1));
            Instant set = Instant.parse(schedule.get(2));
            Instant due = (last == null || last.isBefore(set) ? set : last).plus(interval);
            // the backup itself takes time
            if (now.isAfter(due.plus(interval.dividedBy(2))) && now.isAfter(due.plus(GRACE_MIN))) {
                all.add(
                        Kind.BACKUP_OVERDUE
                                .critical(
                                        "cluster",
                                        "The scheduled backup to %s is overdue; %s."
                                                .formatted(
                                                        schedule.getFirst(),
                                                        last == null
                                                                ? "there is no good one yet"
                                                                : "the last good one is from "
                                                                        + last),
                                        "Run `quorate backup "
                                                + schedule.getFirst()
                                                + "`, which shows the cause.")
                                .begunAt(due));
            }
        } catch (DateTimeException | ArithmeticException _) {
            all.add(
                    Kind.BACKUP_OVERDUE.critical(
                            "cluster",
                            "The setting " + ArchiveSettings.SCHEDULE + " is invalid.",
                            "Set the schedule again with `quorate backup`."));
        }
    }

    private static String ended(String sentence) {
        return sentence.endsWith(".") ? sentence : sentence + ".";
    }
}
