package dev.quorate.internal.backups.archive;

import java.util.Locale;
import java.util.NavigableSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The name of a [ArchiveSegment]'s object. A writer names a segment only after its start, so that
/// only one of several writers can continue the archive. A *pack* replaces several segments, and
/// also has its end in its name.
///
/// @param untilMicros 0 unless it is a pack
record SegmentName(long afterMicros, long untilMicros) implements Comparable<SegmentName> {
    private static final Pattern NAME = Pattern.compile("(\\d{18})(?:_(\\d{18}))?");

    static SegmentName after(long micros) {
        return new SegmentName(micros, 0);
    }

    /// Reads a name; null for that of another object.
    static @Nullable SegmentName of(String name) {
        Matcher parts = NAME.matcher(name);
        return parts.matches()
                ? new SegmentName(
                        Long.parseLong(parts.group(1)),
                        parts.group(2) == null ? 0 : Long.parseLong(parts.group(2)))
                : null;
    }

    /// Removes the names that begin at or before a time, except those that may have its next
    /// changes: the packs that cover it, and the last segment.
    static void dropBefore(NavigableSet<SegmentName> names, long micros) {
        NavigableSet<SegmentName> begun = names.headSet(after(micros + 1), false);
        SegmentName last =
                begun.descendingSet().stream()
                        .filter(name -> !name.isPack())
                        .findFirst()
                        .orElse(null);
        begun.removeIf(name -> !name.covers(micros) && !name.equals(last));
    }

    boolean isPack() {
        return untilMicros > 0;
    }

    /// Whether this is a pack that has the changes just after a time.
    boolean covers(long micros) {
        return afterMicros <= micros && micros < untilMicros;
    }

    @Override
    public int compareTo(SegmentName other) {
        int order = Long.compare(afterMicros, other.afterMicros);
        return order != 0 ? order : Long.compare(untilMicros, other.untilMicros);
    }

    @Override
    public String toString() {
        return isPack() ? digits(afterMicros) + "_" + digits(untilMicros) : digits(afterMicros);
    }

    private static String digits(long micros) {
        return String.format(Locale.ROOT, "%018d", micros);
    }
}
