package dev.quorate.internal.metadata;

import dev.quorate.internal.types.PrintableText;
import java.time.Instant;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// What is known about reading backups back, as [ArchiveSettings#VERIFICATION] holds it. Times are
/// microseconds since the epoch, and 0 for never.
///
/// @param goodMicros when the last backup that was found intact had become complete
/// @param backup the id of the backup of the last attempt
/// @param triedMicros when that attempt began
/// @param problem what it has found, if it has failed
public record BackupVerification(
        long goodMicros, String backup, long triedMicros, State state, String problem) {
    public static final BackupVerification NONE =
            new BackupVerification(0, "", 0, State.INTACT, "");

    private static final Pattern TEXT =
            Pattern.compile(
                    "(\\d{1,18})\n(.*)\n(\\d{1,18})\n(RUNNING|INTACT|UNREADABLE|DAMAGED)\n(.*)");

    /// How the last attempt stands.
    public enum State {
        RUNNING,
        INTACT,
        /// The target did not reply, or the node lacks the key.
        UNREADABLE,
        DAMAGED
    }

    /// The verification in the settings of a cluster.
    public static BackupVerification in(Map<String, String> settings) {
        Matcher parts = TEXT.matcher(settings.getOrDefault(ArchiveSettings.VERIFICATION, ""));
        return parts.matches()
                ? new BackupVerification(
                        Long.parseLong(parts.group(1)),
                        parts.group(2),
                        Long.parseLong(parts.group(3)),
                        State.valueOf(parts.group(4)),
                        parts.group(5))
                : NONE;
    }

    /// When the last verified backup had become complete; null if there is none.
    public @Nullable Instant good() {
        return goodMicros == 0 ? null : Instant.ofEpochSecond(goodMicros / 1_000_000);
    }

    /// The value of the setting.
    public String setting() {

        return String.join(
                "\n",
                Long.toString(goodMicros),
                PrintableText.line(backup),
                Long.toString(triedMicros),
                state.name(),
                ArchiveSettings.sentence(problem));
    }
}
