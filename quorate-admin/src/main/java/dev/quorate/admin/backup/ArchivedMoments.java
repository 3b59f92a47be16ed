package dev.quorate.admin.backup;

import dev.quorate.node.backup.BackupFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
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
    public static List<Span> in(Path directory) throws IOException {
        return in(directory, _ -> {});
    }

    /// The same.
    ///
    /// @param damage receives a sentence for each place at which the archive is damaged
    static List<Span> in(Path directory, Consumer<String> damage) throws IOException {
        List<Span> spans = new ArrayList<>();
        ChangePosition read = null;
        for (BackupDirectory backup : BackupDirectory.required(directory)) {
            BackupDirectory.Content content = backup.describedIfIntact();
            ChangePosition start = content == null ? null : ChangePosition.of(content.changes());
            // a backup is complete without the archive, and may have been copied alone
            if (content == null
                    || start == null
                    || !Files.exists(ChangePosition.directory(backup.parent()))) {
                continue;
            }
            if (read != null && start.isReachedBy(read)) {
                continue; // the same changes
            }
            Instant from = instant(content.stampMicros());
            Instant to;
            try (ChangeReader in = new ChangeReader(backup.parent(), start)) {
                to = instant(in.skipTo(Long.MAX_VALUE));
                read = in.position();
                if (in.damage() != null) {
                    damage.accept(
                            "%s: moments from %s to the next backup cannot be restored"
                                    .formatted(in.damage(), max(from, to)));
                }
            }
            Span last = spans.isEmpty() ? null : spans.getLast();
            boolean isWithin = last != null && !from.isAfter(last.to());
            if (last != null && isWithin) {
                spans.set(spans.size() - 1, new Span(last.from(), max(last.to(), to)));
            } else if (!to.isBefore(from)) {
                spans.add(new Span(from, to));
            }
        }
        return spans;
    }

    private static Instant max(Instant one, Instant other) {
        return one.isAfter(other) ? one : other;
    }

    private static Instant instant(long micros) {
        return Instant.EPOCH.plus(micros, ChronoUnit.MICROS);
    }

    /// The moment that a user means. Names and printed times of backups have whole seconds: such a
    /// time just before a span means its start.
    static Instant meantBy(Path directory, Instant typed) throws IOException {
        boolean isOfBackup = false;
        for (BackupDirectory backup : BackupDirectory.required(directory)) {
            BackupDirectory.Content content = backup.describedIfIntact();
            isOfBackup |= content != null && content.time().equals(typed);
        }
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
    static BackupDirectory backupFor(Path directory, Instant moment) throws IOException {
        long micros = ChronoUnit.MICROS.between(Instant.EPOCH, moment);
        BackupDirectory.requireOneCluster(directory);
        Set<String> tooShort = new HashSet<>();
        for (BackupDirectory backup : BackupDirectory.required(directory).reversed()) {
            BackupDirectory.Content content = backup.describedIfIntact();
            ChangePosition start = content == null ? null : ChangePosition.of(content.changes());
            if (content != null
                    && start != null
                    && content.stampMicros() <= micros
                    && !tooShort.contains(start.sequence())) {
                if (ChangeReader.until(backup.parent(), start, micros) >= micros) {
                    return backup;
                }
                tooShort.add(start.sequence());
            }
        }
        List<Span> spans = in(directory);
        throw new BackupFailed(
                spans.isEmpty()
                        ? directory
                                + " has no archived changes that can be read: restore the latest"
                                + " backup, without --at"
                        : "%s cannot be restored: choose a moment from %s"
                                .formatted(
                                        moment,
                                        String.join(
                                                ", or ",
                                                spans.stream().map(Span::toString).toList())));
    }

    /// The last moment that was archived after a backup; null if there is none.
    ///
    /// @throws BackupFailed if damage hides it
    static @Nullable Instant latestAfter(BackupDirectory backup) throws IOException {
        List<String> damage = new ArrayList<>();
        List<Span> spans = in(backup.path(), damage::add);
        if (!damage.isEmpty()) {
            throw new BackupFailed(damage.getFirst() + "; name an earlier one with --at");
        }
        return spans.isEmpty() ? null : spans.getLast().to();
    }

    /// The users at a moment after a verified backup; null if they were not saved.
    static @Nullable SavedUsers usersAt(
            BackupDirectory backup, BackupDirectory.Content content, long micros)
            throws IOException {
        SavedUsers users = backup.users(content);
        try (ChangeReader in = changesAfter(backup)) {
            for (var frame = in.next();
                    frame != null && frame.untilMicros() < micros;
                    frame = in.next()) {
                ChangeReader.UsersChange change = frame.users();
                if (change != null && change.micros() <= micros) {
                    users = change.users();
                }
            }
        }
        return users;
    }

    /// Opens the changes after a backup.
    ///
    /// @throws BackupFailed if there are none
    static ChangeReader changesAfter(BackupDirectory backup) throws IOException {
        ChangePosition from = ChangePosition.of(backup.described().changes());
        if (from == null) {
            throw new BackupFailed("the changes after " + backup.path() + " are not archived");
        }
        return new ChangeReader(backup.parent(), from);
    }
}
