package dev.quorate.internal.metadata;

import dev.quorate.internal.types.PrintableText;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// A range of log time that cannot be restored, as [ArchiveSettings#HOLES] lists it.
///
/// @param untilMicros the moment of the next backup; [#OPEN] while there is none
public record ArchiveHole(long afterMicros, long untilMicros, String cause) {
    public static final long OPEN = Long.MAX_VALUE;

    /// The cause of the hole that an operator makes on purpose.
    public static final String REPLACED = "a backup was restored, or the cluster was recovered";

    private static final int CAUSE_LENGTH_MAX = 180;
    private static final Pattern LINE = Pattern.compile("(\\d{1,18}) (\\d{1,18}|open) (.*)");

    /// The value of the setting; it has room for 17 holes.
    public static String setting(List<ArchiveHole> holes) {
        return holes.stream().map(ArchiveHole::line).collect(Collectors.joining("\n"));
    }

    private String line() {
        String text = PrintableText.line(cause);
        return afterMicros
                + " "
                + (untilMicros == OPEN ? "open" : Long.toString(untilMicros))
                + " "
                + text.substring(0, Math.min(text.length(), CAUSE_LENGTH_MAX));
    }

    /// The holes in the settings of a cluster.
    public static List<ArchiveHole> in(Map<String, String> settings) {
        return settings.getOrDefault(ArchiveSettings.HOLES, "")
                .lines()
                .map(LINE::matcher)
                .filter(Matcher::matches)
                .map(parts ->
                        new ArchiveHole(
                                Long.parseLong(parts.group(1)),
                                parts.group(2).equals("open")
                                        ? OPEN
                                        : Long.parseLong(parts.group(2)),
                                parts.group(3)))
                .toList();
    }
}
