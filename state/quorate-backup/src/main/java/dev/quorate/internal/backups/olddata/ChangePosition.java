package dev.quorate.internal.backups.olddata;

import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A position in the archived changes beside some backups.
///
/// @param sequence name of the files that follow each other without a gap
/// @param file number of the file in the sequence
/// @param offset in the file, in bytes
public record ChangePosition(String sequence, int file, long offset) {
    private static final Pattern TEXT = Pattern.compile("(.+)-(\\d{5,9}):(\\d{1,18})");
    private static final Pattern NAME = Pattern.compile("(.+)-(\\d{5,9})");

    /// The directory with the changes.
    public static Path directory(Path backups) {
        return backups.resolve("changes");
    }

    /// The beginning of a file; null if it is not one of these.
    static @Nullable ChangePosition ofFile(Path file) {
        Matcher name = NAME.matcher(file.getFileName().toString());
        return name.matches()
                ? new ChangePosition(name.group(1), Integer.parseInt(name.group(2)), 0)
                : null;
    }

    /// Reads what [#toString] wrote; null for another text.
    public static @Nullable ChangePosition of(String text) {
        Matcher parts = TEXT.matcher(text);
        return parts.matches()
                ? new ChangePosition(
                        parts.group(1),
                        Integer.parseInt(parts.group(2)),
                        Long.parseLong(parts.group(3)))
                : null;
    }

    /// Whether a backup from another position on needs the file at this one.
    boolean isNeededFor(ChangePosition from) {
        return sequence.equals(from.sequence) && file >= from.file;
    }

    /// Whether reading the same sequence up to `end` has reached this position.
    public boolean isReachedBy(ChangePosition end) {
        return end.isNeededFor(this) && (file < end.file || offset <= end.offset);
    }

    /// Another offset in the same file.
    ChangePosition at(long other) {
        return new ChangePosition(sequence, file, other);
    }

    /// The beginning of the next file.
    ChangePosition nextFile() {
        return new ChangePosition(sequence, file + 1, 0);
    }

    /// The file.
    Path path(Path backups) {
        return directory(backups).resolve("%s-%05d".formatted(sequence, file));
    }

    @Override
    public String toString() {
        return "%s-%05d:%d".formatted(sequence, file, offset);
    }
}
