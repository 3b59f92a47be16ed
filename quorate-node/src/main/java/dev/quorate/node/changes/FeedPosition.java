package dev.quorate.node.changes;

import dev.quorate.types.VShardId;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Where a reader of the feed stands.
///
/// @param micros it has all changes up to this log time, or gets them with the backup
/// @param backup the id of the backup whose keys it reads; empty once it has them all
/// @param count how many changes of that vShard it has, wanted or not
record FeedPosition(long micros, String backup, int vshard, long count) {
    private static final Pattern TEXT =
            Pattern.compile("(\\d{1,18})(?:-(\\p{XDigit}{1,16})-(\\d{1,4})-(\\d{1,18}))?");

    static FeedPosition after(long micros) {
        return new FeedPosition(micros, "", 0, 0);
    }

    /// Reads what [#toString] wrote.
    ///
    /// @throws IllegalArgumentException for another text
    static FeedPosition parse(String text) {
        Matcher parts = TEXT.matcher(text);
        if (!parts.matches()
                || (parts.group(3) != null && Integer.parseInt(parts.group(3)) >= VShardId.COUNT)) {
            throw new IllegalArgumentException(
                    "a position is `now`, `all`, or one that the feed has returned");
        }
        long micros = Long.parseLong(parts.group(1));
        return parts.group(2) == null
                ? after(micros)
                : new FeedPosition(
                        micros,
                        parts.group(2),
                        Integer.parseInt(parts.group(3)),
                        Long.parseLong(parts.group(4)));
    }

    @Override
    public String toString() {
        return backup.isEmpty()
                ? Long.toString(micros)
                : micros + "-" + backup + "-" + vshard + "-" + count;
    }
}
