package dev.quorate.internal.backups.archive;

import dev.quorate.internal.metadata.ArchiveHole;
import dev.quorate.internal.metadata.ArchiveSettings;
import dev.quorate.internal.metadata.RestorableRange;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides when the archive's writer checks the location, takes a backup and runs the retention,
/// and what it reports. Pure; a part of [ArchiveControl]. It works rarely while nothing changes.
final class ArchiveUpkeep {
    /// Between two checks, and two runs of the retention, in times of [ArchiveTiming#idle].
    private static final int IDLE_SURVEY_FACTOR = 3;

    private static final int IDLE_MAINTENANCE_FACTOR = 12;

    /// A check waits once more for so many segments, because it lists them all.
    private static final int OBJECTS_PER_PAUSE = 5_000;

    private static final int BACKOFF_FACTOR_MAX = 16;

    private final ArchiveTiming timing;
    private @Nullable BackupSurvey survey;

    /// What was true when the last check began; another one is due when it changes.
    private List<Object> surveyed = List.of();

    private long surveyedNanos;
    private boolean isSurveyUrgent;
    private @Nullable Long maintainedNanos;
    private long changedNanos;
    private @Nullable Long backupAtNanos;
    private String backupBefore = "";
    private int backoffFactor = 1;

    ArchiveUpkeep(ArchiveTiming timing, long nowNanos) {
        this.timing = timing;
        changedNanos = nowNanos;
    }

    /// The last result; null if there is none for this writer.
    @Nullable BackupSurvey survey() {
        return survey;
    }

    /// This node begins to write.
    void reset() {
        survey = null;
        surveyed = List.of();
    }

    /// A segment with changes was stored.
    void changed(long nowNanos) {
        changedNanos = nowNanos;
    }

    /// What a check depends on.
    private static List<Object> inputs(ArchiveSegment.Header head, ArchiveControl.Facts facts) {
        return List.of(
                head.sinceMicros(), lastBackup(facts), ArchiveSettings.damaged(facts.settings()));
    }

    private static String lastBackup(ArchiveControl.Facts facts) {
        return facts.settings().getOrDefault(ArchiveSettings.LAST_BACKUP, "");
    }

    /// Adds the effects that are due after a round.
    void advance(
            ArchiveSegment.Header head,
            ArchiveControl.Facts facts,
            List<ArchiveControl.Effect> effects) {
        long pauseNanos = timing.takeover().toNanos();
        if (survey != null && !isSurveyUrgent) {
            pauseNanos =
                    changedNanos - surveyedNanos >= 0
                            ? timing.retry().toNanos()
                            : IDLE_SURVEY_FACTOR * timing.idle().toNanos();
            pauseNanos =
                    Math.max(
                            pauseNanos,
                            timing.retry().toNanos() * (survey.objects() / OBJECTS_PER_PAUSE));
        }
        if (!surveyed.equals(inputs(head, facts)) || facts.nanos() - surveyedNanos >= pauseNanos) {
            surveyed = inputs(head, facts);
            surveyedNanos = facts.nanos();
            isSurveyUrgent = true; // until its result arrives: the driver may be busy
            effects.add(new ArchiveControl.Effect.Survey(head.untilMicros(), surveyed));
        }
    }

    /// Takes the result of a check.
    void surveyed(
            ArchiveControl.Input.Surveyed result,
            ArchiveSegment.Header head,
            ArchiveControl.Facts facts,
            List<ArchiveControl.Effect> effects) {
        if (!result.inputs().equals(inputs(head, facts))) {
            return;
        }
        BackupSurvey found = result.survey();
        String risk =
                Stream.concat(
                                found == null ? Stream.empty() : found.damaged().stream(),
                                Stream.of(result.problem()))
                        .filter(one -> !one.isEmpty())
                        .collect(Collectors.joining("; "));
        int before = effects.size();
        ArchiveControl.publish(
                ArchiveSettings.RISK, ArchiveSettings.sentence(risk), facts, effects);
        if (found == null) {
            return;
        }
        survey = found;
        ArchiveControl.publish(
                ArchiveSettings.HOLES, ArchiveHole.setting(found.holes()), facts, effects);
        ArchiveControl.publish(
                ArchiveSettings.RESTORABLE,
                RestorableRange.setting(found.ranges(head)),
                facts,
                effects);
        OptionalLong latest = found.latestMicros(head);
        boolean needsBackup =
                latest.isEmpty()
                        || found.isLatestDamaged()
                        || head.untilMicros() - latest.getAsLong()
                                > ArchiveTiming.micros(timing.refresh());
        // a report may be lost, so the next check compares it
        isSurveyUrgent = latest.isEmpty() || effects.size() > before;
        if (!needsBackup) {
            backoffFactor = 1;
            backupAtNanos = null;
        } else if (!found.isWritten()) {
            backUp(facts, /* followsHole= */ latest.isEmpty(), effects);
        }
        maintain(facts, effects);
    }

    /// Backups that complete and do not help, because the location damages them, get rarer.
    private void backUp(
            ArchiveControl.Facts facts, boolean followsHole, List<ArchiveControl.Effect> effects) {
        if (backupAtNanos == null || facts.nanos() - backupAtNanos >= 0) {
            if (backupAtNanos != null && !backupBefore.equals(lastBackup(facts))) {
                backoffFactor = Math.min(2 * backoffFactor, BACKOFF_FACTOR_MAX);
            }
            backupBefore = lastBackup(facts);
            backupAtNanos = facts.nanos() + backoffFactor * timing.retry().toNanos();
            effects.add(new ArchiveControl.Effect.BackUp(followsHole));
        }
    }

    private void maintain(ArchiveControl.Facts facts, List<ArchiveControl.Effect> effects) {
        if (maintainedNanos == null
                || facts.nanos() - maintainedNanos
                        >= (changedNanos - maintainedNanos >= 0
                                ? timing.packing().toNanos()
                                : IDLE_MAINTENANCE_FACTOR * timing.idle().toNanos())) {
            maintainedNanos = facts.nanos();
            effects.add(new ArchiveControl.Effect.Maintain());
        }
    }
}
