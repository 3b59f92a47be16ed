package dev.quorate.internal.node.health;

import dev.quorate.internal.metadata.ArchiveHole;
import dev.quorate.internal.metadata.ArchiveSettings;
import dev.quorate.internal.metadata.BackupPlans;
import dev.quorate.internal.metadata.BackupVerification;
import dev.quorate.internal.metadata.ClosedState;
import dev.quorate.internal.node.health.Problem.Kind;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RestoreState;
import dev.quorate.types.VShardSet;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
        ClosedState closed = ClosedState.in(evidence.metadata());
        if (closed != null) {
            return StandbyProblems.of(closed, evidence); // it takes no backups
        }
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
        addHoles(evidence, all);
        addVerification(settings, all);
        addRisks(evidence, all);
        Instant last = lastBackup(settings);
        for (HealthReport report : evidence.reports()) {
            Instant failed = evidence.ago(report.millisOf(Symptoms.Kind.BACKUP_FAILED, 0));
            // the backup has met a restore, which has its own problem for as long as it lasts
            boolean isOfRestore = RestoreState.isRefusal(report.host().jobs().backupFailure());
            if (failed != null && !isOfRestore && (last == null || last.isBefore(failed))) {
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
                                        "Remove the cause, and take the backup again.")
                                .begunAt(failed));
            }
        }
        addSchedule(evidence, last, all);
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
        BackupPlans.Archive plan = BackupPlans.archiveIn(evidence.metadata().settings());
        boolean mayBeWritten =
                evidence.reports().stream().anyMatch(report -> report.host().jobs().archives())
                        || hasSilentNodes(evidence);
        if (plan == null
                && !evidence.metadata()
                        .settings()
                        .getOrDefault(ArchiveSettings.ARCHIVE, "")
                        .isEmpty()) {
            all.add(
                    Kind.ARCHIVE_STOPPED.critical(
                            "cluster",
                            "No node writes the archive, because the setting "
                                    + ArchiveSettings.ARCHIVE
                                    + " is invalid.",
                            "Begin it again with `quorate backup DIRECTORY --continuous`."));
        } else if (plan != null && !mayBeWritten) {
            all.add(
                    Kind.ARCHIVE_STOPPED.critical(
                            "cluster",
                            "No node writes the archive in " + plan.target().location() + ".",
                            "Give a running node access to the location and its key file. If the location is lost, begin again with `quorate backup %s --continuous`, or end the archive with `quorate backup %1$s --stop --force`."
                                    .formatted(plan.target().arguments())));
        }
    }

    private static boolean hasSilentNodes(Evidence evidence) {
        return evidence.metadata().topology().nodes().stream()
                .anyMatch(node -> !evidence.hasAnswered(node.id()) && !evidence.isDown(node.id()));
    }

    private static void addHoles(Evidence evidence, List<Problem> all) {
        MetadataView view = evidence.metadata();
        BackupPlans.Archive plan = BackupPlans.archiveIn(view.settings());
        if (plan == null) {
            return;
        }
        boolean failsToBackUp =
                evidence.reports().stream()
                        .map(report -> report.host().jobs().backupFailure())
                        .anyMatch(
                                failure -> !failure.isEmpty() && !RestoreState.isRefusal(failure));
        for (ArchiveHole hole : ArchiveHole.in(view.settings())) {
            boolean isOpen = hole.untilMicros() == ArchiveHole.OPEN;
            boolean isIntended = hole.cause().equals(ArchiveHole.REPLACED);
            if (isIntended && !isOpen) {
                continue;
            }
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
                                            ? "The cluster takes that backup; if it fails, run `quorate backup %s`."
                                                    .formatted(plan.target().arguments())
                                            : "This ends when the backups before that range are"
                                                    + " deleted, by --keep or by hand.")
                            .criticalIf(isOpen && (!isIntended || failsToBackUp))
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
                                "Check that this node reaches the other nodes and the location,"
                                        + " with any credentials and key file that they have."));
            }
        }
    }

    private static void addVerification(Map<String, String> settings, List<Problem> all) {
        BackupVerification last = BackupVerification.in(settings);
        BackupPlans.Target target = BackupPlans.targetIn(settings);
        if (target != null && !last.problem().isEmpty()) {
            boolean isDamaged = last.state() == BackupVerification.State.DAMAGED;
            all.add(
                    Kind.BACKUP_UNVERIFIED
                            .warning(
                                    "cluster",
                                    "The newest backup could not be read back: "
                                            + ended(last.problem()),
                                    isDamaged
                                            ? "Check the disk or the bucket, and run `quorate backup %s`."
                                                    .formatted(target.arguments())
                                            : "Remove the cause; the cluster tries again within"
                                                    + " five minutes.")
                            .criticalIf(isDamaged)
                            .begunAt(Instant.EPOCH.plus(last.triedMicros(), ChronoUnit.MICROS)));
        }
    }

    private static void addSchedule(Evidence evidence, @Nullable Instant last, List<Problem> all) {
        Map<String, String> settings = evidence.metadata().settings();
        BackupPlans.Schedule schedule = BackupPlans.scheduleIn(settings);
        if (schedule == null) {
            if (!settings.getOrDefault(ArchiveSettings.SCHEDULE, "").isEmpty()) {
                all.add(invalidSchedule());
            }
        } else if (isMissing(schedule, evidence)) {
            all.add(
                    Kind.BACKUP_OVERDUE.critical(
                            "cluster",
                            "No backups are taken, because no running node has the directory %s for which the schedule was set."
                                    .formatted(schedule.target().location()),
                            "Start the node that has it, or mount its disk. If it is lost, set the schedule again with `%s`."
                                    .formatted(schedule.command())));
        } else {
            try {
                addOverdue(schedule, last, evidence.now(), all);
            } catch (DateTimeException | ArithmeticException _) {
                all.add(invalidSchedule());
            }
        }
    }

    /// Nodes without an admin interface, which report no build, take no backups.
    private static boolean isMissing(BackupPlans.Schedule schedule, Evidence evidence) {
        List<String> missing =
                evidence.reports().stream()
                        .filter(report -> !report.host().build().isEmpty())
                        .map(report -> report.host().jobs().missingSchedule())
                        .toList();
        return !missing.isEmpty()
                && missing.stream().allMatch(schedule.since().toString()::equals)
                && !hasSilentNodes(evidence);
    }

    private static void addOverdue(
            BackupPlans.Schedule schedule, @Nullable Instant last, Instant now, List<Problem> all) {
        Instant set = schedule.since();
        Instant due = (last == null || last.isBefore(set) ? set : last).plus(schedule.interval());
        // the backup itself takes time
        if (now.isAfter(due.plus(schedule.interval().dividedBy(2)))
                && now.isAfter(due.plus(GRACE_MIN))) {
            all.add(
                    Kind.BACKUP_OVERDUE
                            .critical(
                                    "cluster",
                                    "The scheduled backup to %s is overdue; %s."
                                            .formatted(
                                                    schedule.target().location(),
                                                    last == null
                                                            ? "there is no good one yet"
                                                            : "the last good one is from " + last),
                                    "Run `%s`, which takes one or shows the cause."
                                            .formatted(schedule.command()))
                            .begunAt(due));
        }
    }

    private static Problem invalidSchedule() {
        return Kind.BACKUP_OVERDUE.critical(
                "cluster",
                "The setting " + ArchiveSettings.SCHEDULE + " is invalid.",
                "Set the schedule again with `quorate backup DIRECTORY --every DURATION`.");
    }

    static String ended(String sentence) {
        return sentence.endsWith(".") ? sentence : sentence + ".";
    }
}
