package dev.quorate.internal.storage.snapshot;

import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Name of a file with the saved state of a group.
///
/// @param at the last entry whose effects the state contains
/// @param stampMicros that entry's log time
/// @param sizeBytes length of the content
record StateName(GroupId group, LogPosition at, long stampMicros, long sizeBytes) {
    /// Suffix of unfinished files.
    static final String WRITING = ".unsaved";

    private static final HexFormat HEX = HexFormat.of();
    private static final String NUMBER = "([0-7][0-9a-f]{15})";
    private static final Pattern PATTERN =
            Pattern.compile("g%1$s-%1$s-%1$s-%1$s-%1$s\\.state".formatted(NUMBER));

    /// Name of an unfinished file.
    static String writing(GroupId group, long save) {
        return "g" + HEX.toHexDigits(group.value()) + "-" + HEX.toHexDigits(save) + WRITING;
    }

    /// Parses a file name; null if it is not that of a saved state.
    static @Nullable StateName parse(String file) {
        Matcher matcher = PATTERN.matcher(file);
        return matcher.matches()
                ? new StateName(
                        new GroupId(number(matcher, 1)),
                        new LogPosition(number(matcher, 2), number(matcher, 3)),
                        number(matcher, 4),
                        number(matcher, 5))
                : null;
    }

    private static long number(Matcher matcher, int group) {
        return Long.parseLong(matcher.group(group), 16);
    }

    String file() {
        return "g%s-%s-%s-%s-%s.state"
                .formatted(
                        HEX.toHexDigits(group.value()),
                        HEX.toHexDigits(at.term()),
                        HEX.toHexDigits(at.index()),
                        HEX.toHexDigits(stampMicros),
                        HEX.toHexDigits(sizeBytes));
    }
}
