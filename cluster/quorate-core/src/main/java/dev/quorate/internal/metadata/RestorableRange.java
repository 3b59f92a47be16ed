package dev.quorate.internal.metadata;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// A range of log time that can be restored, as [ArchiveSettings#RESTORABLE] lists it.
///
/// @param untilMicros [#OPEN] if it grows with the archive
public record RestorableRange(long fromMicros, long untilMicros) {
    public static final long OPEN = Long.MAX_VALUE;

    private static final int COUNT_MAX = 64;
    private static final Pattern LINE = Pattern.compile("(\\d{1,18}) (\\d{1,18}|open)");

    /// Joins the ranges that overlap, and orders them.
    public static List<RestorableRange> union(List<RestorableRange> ranges) {
        List<RestorableRange> joined = new ArrayList<>();
        for (RestorableRange next :
                ranges.stream()
                        .sorted(Comparator.comparingLong(RestorableRange::fromMicros))
                        .toList()) {
            if (!joined.isEmpty() && next.fromMicros <= joined.getLast().untilMicros) {
                RestorableRange last = joined.removeLast();
                joined.add(
                        new RestorableRange(
                                last.fromMicros, Math.max(last.untilMicros, next.untilMicros)));
            } else if (next.fromMicros <= next.untilMicros) {
                joined.add(next);
            }
        }
        return joined;
    }

    /// The value of the setting, with the latest ranges.
    public static String setting(List<RestorableRange> ranges) {
        return ranges.stream()
                .skip(Math.max(0, ranges.size() - COUNT_MAX))
                .map(one ->
                        one.fromMicros
                                + " "
                                + (one.isOpen() ? "open" : Long.toString(one.untilMicros)))
                .collect(Collectors.joining("\n"));
    }

    /// The ranges of a cluster's archive; none if it has no archive.
    public static List<RestorableRange> in(Map<String, String> settings) {
        String lines =
                settings.getOrDefault(ArchiveSettings.ARCHIVE, "").isEmpty()
                        ? ""
                        : settings.getOrDefault(ArchiveSettings.RESTORABLE, "");
        return lines.lines()
                .map(LINE::matcher)
                .filter(Matcher::matches)
                .map(parts ->
                        new RestorableRange(
                                Long.parseLong(parts.group(1)),
                                parts.group(2).equals("open")
                                        ? OPEN
                                        : Long.parseLong(parts.group(2))))
                .toList();
    }

    /// Whether it grows with the archive.
    public boolean isOpen() {
        return untilMicros == OPEN;
    }
}
