package dev.quorate.internal.backups.feed;

import dev.quorate.types.VShardId;
import java.util.HexFormat;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Where a reader of the feed stands.
///
/// @param micros it has all changes up to this log time, or gets them with the backup
/// @param backup the id of the backup whose keys it reads, or whose changes it skips; then empty
/// @param vshard [VShardId#COUNT] once it has all keys of that backup
/// @param count how many changes of that vShard it has, wanted or not
/// @param taken the same for the next transaction, if that is divided
/// @param history see `ArchiveSegment.Header.history`; 0 before cluster version 6
/// @param lastChange log time of the last change that it has read from a segment; 0 for none. Only
///   this shows that cluster and archive have returned to a snapshot together
record FeedPosition(
        long micros,
        String backup,
        int vshard,
        long count,
        long taken,
        long history,
        long lastChange) {
    private static final Pattern TEXT =
            Pattern.compile(
                    "(\\d{1,18})(?:-(\\p{XDigit}{1,16})-(\\d{1,4})-(\\d{1,18}))?(?:\\+(\\d{1,18}))?(?:\\.(\\p{XDigit}{16})(?:\\.(\\d{1,18}))?)?");

    /// A reader that has read nothing yet.
    static FeedPosition first(long micros, String backup, long history) {
        return new FeedPosition(micros, backup, 0, 0, 0, history, 0);
    }

    /// Reads what [#toString] wrote.
    ///
    /// @throws IllegalArgumentException for another text
    static FeedPosition parse(String text) {
        Matcher parts = TEXT.matcher(text);
        if (!parts.matches() || number(parts.group(3)) > VShardId.COUNT) {
            throw new IllegalArgumentException(
                    "a position is `now`, `all`, or one that the feed has returned");
        }
        return new FeedPosition(
                number(parts.group(1)),
                Objects.toString(parts.group(2), ""),
                (int) number(parts.group(3)),
                number(parts.group(4)),
                number(parts.group(5)),
                parts.group(6) == null ? 0 : HexFormat.fromHexDigitsToLong(parts.group(6)),
                number(parts.group(7)));
    }

    private static long number(@Nullable String digits) {
        return digits == null ? 0 : Long.parseLong(digits);
    }

    /// Whether keys of the backup follow.
    boolean isInSnapshot() {
        return !backup.isEmpty() && vshard < VShardId.COUNT;
    }

    FeedPosition inSnapshot(int nextVShard, long nextCount) {
        return new FeedPosition(micros, backup, nextVShard, nextCount, 0, history, lastChange);
    }

    FeedPosition at(long nextMicros, long nextTaken) {
        return new FeedPosition(nextMicros, backup, vshard, count, nextTaken, history, lastChange);
    }

    FeedPosition withoutBackup() {
        return new FeedPosition(micros, "", 0, 0, taken, history, lastChange);
    }

    FeedPosition in(long nextHistory) {
        return new FeedPosition(micros, backup, vshard, count, taken, nextHistory, lastChange);
    }

    FeedPosition afterChange(long changeMicros) {
        return new FeedPosition(micros, backup, vshard, count, taken, history, changeMicros);
    }

    @Override
    public String toString() {
        return micros
                + (backup.isEmpty() ? "" : "-" + backup + "-" + vshard + "-" + count)
                + (taken == 0 ? "" : "+" + taken)
                + (history == 0 ? "" : "." + HexFormat.of().toHexDigits(history))
                + (history == 0 || lastChange == 0 ? "" : "." + lastChange);
    }
}
