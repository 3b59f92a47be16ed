package dev.quorate.internal.backups.jobs;

import dev.quorate.internal.backups.archive.ArchiveCheck;
import dev.quorate.internal.backups.archive.BackupCatalog;
import dev.quorate.internal.backups.archive.BackupDescription;
import dev.quorate.internal.backups.archive.BackupSurvey;
import dev.quorate.internal.backups.archive.StoredBackup;
import dev.quorate.internal.backups.export.BackupFailed;
import dev.quorate.internal.backups.objects.TargetAddress;
import dev.quorate.internal.backups.olddata.ChangePosition;
import dev.quorate.internal.metadata.RestorableRange;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The moments that can be restored from a directory with backups and archived changes.
public final class ArchivedMoments {
    private ArchivedMoments() {}

    /// Moments that can all be restored.
    ///
    /// @param from the first one, that of a backup
    /// @param to the last one
    public record Span(Instant from, Instant to) {
        @Override
        public String toString() {
            return from + " to " + to;
        }
    }

    /// All moments that can be restored, in order.
    ///
    /// @param directory with backups, or a backup
    /// @throws BackupFailed if it contains none
    public static List<Span> in(BackupCatalog directory) throws IOException {
        return in(directory, List.of(), _ -> {});
    }

    /// The moments that can be restored, for a directory without encryption.
    public static List<Span> in(Path directory) throws IOException {
        return in(BackupCatalog.at(TargetAddress.of(directory)));
    }

    /// The ranges of time that can be restored from a catalog.
    ///
    /// @param damage receives a sentence for each place at which the archive is damaged
    /// @param damagedIds backups whose content is damaged
    static List<Span> in(BackupCatalog directory, List<String> damagedIds, Consumer<String> damage)
            throws IOException {
        List<RestorableRange> ranges = inFiles(directory, damage);
        BackupSurvey survey =
                new ArchiveCheck().run(directory, /* isWritten= */ false, damagedIds, 0);
        ranges.addAll(survey.ranges());
        survey.backups().stream()
                .filter(one -> one.end() == BackupSurvey.End.DAMAGE)
                .collect(
                        Collectors.toMap(
                                BackupSurvey.Base::cause,
                                one -> Math.max(one.stampMicros(), one.untilMicros()),
                                Math::min,
                                LinkedHashMap::new))
                .forEach((cause, micros) -> damage.accept(lossAfter(micros, cause)));
        return RestorableRange.union(ranges).stream()
                .map(one -> new Span(instant(one.fromMicros()), instant(one.untilMicros())))
                .toList();
    }

    /// The ranges after the backups that were taken before cluster version 5.
    private static List<RestorableRange> inFiles(BackupCatalog directory, Consumer<String> damage)
            throws IOException {
        List<RestorableRange> ranges = new ArrayList<>();
        LaterChanges read = null;
        for (BackupCatalog.Entry backup : directory.required()) {
            BackupDescription description = backup.description();
            if (description == null
                    || description.position().isPresent()
                    || (read != null && read.hasReached(description))) {
                continue;
            }
            try (LaterChanges in = LaterChanges.after(backup.backup(), description)) {
                if (in != null) {
                    ranges.add(
                            new RestorableRange(
                                    description.stampMicros(), in.skipTo(Long.MAX_VALUE)));
                    read = in;
                    Optional.ofNullable(in.damage())
                            .ifPresent(cause ->
                                    damage.accept(
                                            lossAfter(
                                                    Math.max(
                                                            description.stampMicros(),
                                                            ranges.getLast().untilMicros()),
                                                    cause)));
                }
            }
        }
        return ranges;
    }

    private static String lossAfter(long micros, String cause) {
        return "%s: moments from %s to the next backup cannot be restored"
                .formatted(cause, instant(micros));
    }

    private static Instant max(Instant one, Instant other) {
        return one.isAfter(other) ? one : other;
    }

    private static Instant instant(long micros) {
        return Instant.EPOCH.plus(micros, ChronoUnit.MICROS);
    }

    /// The moment that a user means. Names and printed times of backups have whole seconds: such a
    /// time just before a span means its start.
    static Instant meantBy(BackupCatalog directory, Instant typed) throws IOException {
        boolean isOfBackup =
                directory.required().stream()
                        .map(BackupCatalog.Entry::description)
                        .anyMatch(one -> one != null && one.time().equals(typed));
        if (isOfBackup) {
            for (Span span : in(directory)) {
                if (!span.to().isBefore(typed)) {
                    return span.from().isBefore(typed.plusSeconds(1))
                            ? max(span.from(), typed)
                            : typed;
                }
            }
        }
        return typed;
    }

    /// The latest backup from which the state of a moment can be restored.
    ///
    /// @throws BackupFailed if there is none; names the moments that can be chosen
    /// @param damagedIds backups that are left out
    static StoredBackup backupFor(BackupCatalog directory, Instant moment, List<String> damagedIds)
            throws IOException {
        long micros = ChronoUnit.MICROS.between(Instant.EPOCH, moment);
        directory.requireOneCluster();
        Set<String> tooShort = new HashSet<>();
        for (BackupCatalog.Entry backup : directory.required().reversed()) {
            BackupDescription description = backup.description();
            if (description == null
                    || description.stampMicros() > micros
                    || damagedIds.contains(description.id())
                    || tooShort.contains(sequenceOf(description))) {
                continue;
            }
            try (LaterChanges in = LaterChanges.after(backup.backup(), description)) {
                if (in == null) {
                    continue;
                }
                directory.keys().require(description.keyId(), backup.backup().toString());
                long untilMicros = in.skipTo(micros);
                if (untilMicros >= micros) {
                    return backup.backup();
                }
                if (in.damage() != null && description.position().isPresent() && untilMicros > 0) {
                    throw new BackupFailed(
                            in.damage() + ": choose a moment up to " + instant(untilMicros));
                }
                // an earlier backup has the same changes, unless this one is not theirs or not
                // confirmed yet
                if (untilMicros > 0 || description.markMicros() == 0) {
                    tooShort.add(sequenceOf(description));
                }
            }
        }
        List<Span> spans = in(directory, damagedIds, _ -> {});
        throw new BackupFailed(
                spans.isEmpty()
                        ? directory
                                + " has no archived changes that can be read: restore the latest"
                                + " backup, with `--at backup`"
                        : "%s cannot be restored: choose a moment from %s"
                                .formatted(
                                        moment,
                                        String.join(
                                                ", or ",
                                                spans.stream().map(Span::toString).toList())));
    }

    /// The name of a backup's files of changes; empty for segments.
    private static String sequenceOf(BackupDescription backup) {
        ChangePosition start = ChangePosition.of(backup.changes());
        return start == null ? "" : start.sequence();
    }

    /// Where the changes after a backup end.
    ///
    /// @param moment the last one that can be restored; null if none follows the backup
    /// @param gap why the rest of the archive does not continue them; empty if there is no rest
    record End(@Nullable Instant moment, String gap) {}

    /// Reads the changes after a backup to their end.
    ///
    /// @throws BackupFailed if damage hides it
    static End endAfter(StoredBackup backup) throws IOException {
        BackupDescription description = backup.described();
        try (LaterChanges in = LaterChanges.after(backup, description)) {
            if (in == null) {
                return new End(null, "");
            }
            long untilMicros = in.skipTo(Long.MAX_VALUE);
            Instant moment =
                    untilMicros < description.stampMicros() || untilMicros == 0
                            ? null
                            : instant(untilMicros);
            String damage = in.damage();
            if (damage != null) {
                throw new BackupFailed(
                        lossAfter(Math.max(description.stampMicros(), untilMicros), damage)
                                + "; repair the archive, or restore what precedes the damage with"
                                + " `--at "
                                + (moment == null ? RestorePoint.BACKUP : moment)
                                + "`");
            }
            return new End(moment, in.gap());
        }
    }

    /// The latest backup that belongs to the same history as the archived changes.
    static StoredBackup latestRelated(BackupCatalog directory) throws IOException {
        List<BackupCatalog.Entry> all = directory.required();
        for (BackupCatalog.Entry one : all.reversed()) {
            try (LaterChanges in = LaterChanges.after(one.backup(), one.description())) {
                if (in == null || in.skipTo(0) > 0 || !in.isUnrelated()) {
                    return one.backup();
                }
            }
        }
        return all.getLast().backup();
    }
}
