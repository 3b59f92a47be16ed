package dev.quorate.internal.backups.archive;

import dev.quorate.internal.backups.objects.TargetAddress;
import dev.quorate.internal.metadata.ArchiveSettings;
import dev.quorate.internal.metadata.BackupVerification;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides when one node takes a scheduled backup, and when it verifies the newest one. Pure:
/// `step(input)` gives effects, the last of which yields the next input. [BackupDriver] runs them.
///
/// There is no election. A node that finds work due waits for a time that grows with its rank,
/// looks again, and does the work if no other node has begun it. If two do, nothing is damaged. The
/// rules:
///
/// - **B1** A backup is due one interval after the last one became complete, whichever node wrote
///   it.
/// - **B2** A backup counts as verified only after all its files were read back.
final class BackupControl {
    /// What the node knows when an input arrives.
    ///
    /// @param micros log time
    /// @param rank how many running nodes have a lower id
    /// @param isIdle whether no backup or restore runs on it
    record Facts(long nanos, long micros, int rank, boolean isIdle, Map<String, String> settings) {}

    /// The newest backup.
    ///
    /// @param completeMicros when it became complete
    record Newest(StoredBackup backup, String id, long completeMicros) {}

    /// The result of an effect.
    sealed interface Input {
        record Woken() implements Input {}

        /// This node does not have the directory, or cannot read it.
        record Elsewhere() implements Input {}

        record Surveyed(@Nullable Newest newest, boolean isWritten) implements Input {}

        record Verified(Newest newest, BackupVerification.State state, String problem)
                implements Input {}
    }

    /// What the node must do.
    sealed interface Effect {
        record Sleep(long nanos) implements Effect {}

        record Survey() implements Effect {}

        record BackUp(TargetAddress target) implements Effect {}

        record Verify(Newest newest) implements Effect {}

        record Publish(BackupVerification verification) implements Effect {}
    }

    private final ArchiveTiming timing;
    private long surveyAtNanos;
    private long backupAtNanos;

    /// The settings at the last survey that cause another one when they change.
    private List<String> surveyed = List.of();

    /// Whether work was due at the last survey, and this node has waited for its turn since.
    private boolean hasWaited;

    BackupControl(ArchiveTiming timing, long nowNanos) {
        this.timing = timing;
        surveyAtNanos = nowNanos;
        backupAtNanos = nowNanos;
    }

    List<Effect> step(Input input, Facts facts) {
        return switch (input) {
            case Input.Woken _ -> woken(facts);
            case Input.Elsewhere _ -> surveyAfter(timing.retry().toNanos(), facts);
            case Input.Surveyed found -> surveyed(found, facts);
            case Input.Verified result -> verified(result, facts);
        };
    }

    private List<Effect> woken(Facts facts) {
        List<String> settings =
                Stream.of(
                                ArchiveSettings.SCHEDULE,
                                ArchiveSettings.ARCHIVE,
                                ArchiveSettings.LAST_BACKUP)
                        .map(name -> facts.settings().getOrDefault(name, ""))
                        .toList();
        boolean hasTarget = !settings.get(0).isEmpty() || !settings.get(1).isEmpty();
        if (!hasTarget
                || !facts.isIdle()
                || (facts.nanos() - surveyAtNanos < 0 && settings.equals(surveyed))) {
            return List.of(new Effect.Sleep(timing.round().toNanos()));
        }
        hasWaited &= settings.equals(surveyed);
        surveyed = settings;
        return List.of(new Effect.Survey());
    }

    private List<Effect> surveyAfter(long nanos, Facts facts) {
        surveyAtNanos = facts.nanos() + nanos;
        return List.of(new Effect.Sleep(timing.round().toNanos()));
    }

    private List<Effect> surveyed(Input.Surveyed found, Facts facts) {
        BackupSchedule schedule = BackupSchedule.in(facts.settings());
        BackupVerification last = BackupVerification.in(facts.settings());
        Newest newest = found.newest();
        long untilBackupNanos = untilBackupNanos(schedule, found, facts);
        boolean verifies = newest != null && isVerificationDue(last, newest, facts);
        if (!verifies && untilBackupNanos > 0) {
            hasWaited = false;
            // unless a node is at work there, a setting shows when something happens
            boolean isQuiet =
                    !found.isWritten()
                            // the disk of a directory may be replaced, and looking there is free
                            && (schedule == null || schedule.target().isBucket())
                            && last.state() != BackupVerification.State.RUNNING
                            && last.state() != BackupVerification.State.UNREADABLE;
            return surveyAfter(
                    Math.min(
                            untilBackupNanos,
                            isQuiet ? timing.restNanos(facts.rank()) : timing.retry().toNanos()),
                    facts);
        }
        if (!hasWaited && facts.rank() > 0) {
            hasWaited = true;
            return surveyAfter(facts.rank() * timing.takeover().toNanos(), facts);
        }
        hasWaited = false;
        surveyAtNanos = facts.nanos();
        if (newest != null && verifies) {
            return List.of(
                    new Effect.Publish(
                            new BackupVerification(
                                    last.goodMicros(),
                                    newest.id(),
                                    facts.micros(),
                                    BackupVerification.State.RUNNING,
                                    last.problem())),
                    new Effect.Verify(newest));
        }
        Objects.requireNonNull(schedule);
        backupAtNanos = facts.nanos() + retryNanos(schedule);
        return List.of(
                new Effect.BackUp(schedule.target()), new Effect.Sleep(timing.round().toNanos()));
    }

    /// How long no backup is due.
    private long untilBackupNanos(
            @Nullable BackupSchedule schedule, Input.Surveyed found, Facts facts) {
        if (schedule == null) {
            return Long.MAX_VALUE;
        }
        if (found.isWritten()) {
            return retryNanos(schedule);
        }
        long lastMicros =
                Math.max(
                        ChronoUnit.MICROS.between(Instant.EPOCH, schedule.since()),
                        found.newest() == null ? 0 : found.newest().completeMicros()); // B1
        boolean isDamaged =
                found.newest() != null
                        && ArchiveSettings.damaged(facts.settings()).contains(found.newest().id());
        long intervalMicros =
                Math.min(
                        ArchiveTiming.micros(schedule.interval()),
                        isDamaged ? timing.abandonedMicros() : Long.MAX_VALUE);
        long leftMicros = intervalMicros - (facts.micros() - lastMicros);
        return Math.max(TimeUnit.MICROSECONDS.toNanos(leftMicros), backupAtNanos - facts.nanos());
    }

    private long retryNanos(BackupSchedule schedule) {
        return 1_000 * Math.min(ArchiveTiming.micros(schedule.interval()), timing.retryMicros());
    }

    private boolean isVerificationDue(BackupVerification last, Newest newest, Facts facts) {
        Duration pause =
                switch (last.state()) {
                    case RUNNING -> timing.abandoned();
                    case UNREADABLE -> timing.packing();
                    case INTACT, DAMAGED -> timing.refresh();
                };
        return !last.backup().equals(newest.id())
                || facts.micros() - last.triedMicros() >= ArchiveTiming.micros(pause);
    }

    private List<Effect> verified(Input.Verified result, Facts facts) {
        BackupVerification last = BackupVerification.in(facts.settings());
        long completeMicros = result.newest().completeMicros();
        long goodMicros =
                switch (result.state()) {
                    case INTACT -> Math.max(last.goodMicros(), completeMicros); // B2
                    case DAMAGED -> last.goodMicros() == completeMicros ? 0 : last.goodMicros();
                    case RUNNING, UNREADABLE -> last.goodMicros();
                };
        return List.of(
                new Effect.Publish(
                        new BackupVerification(
                                goodMicros,
                                result.newest().id(),
                                facts.micros(),
                                result.state(),
                                result.problem())),
                new Effect.Sleep(timing.round().toNanos()));
    }
}
