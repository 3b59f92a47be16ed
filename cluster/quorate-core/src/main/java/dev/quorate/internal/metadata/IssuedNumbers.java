package dev.quorate.internal.metadata;

import dev.quorate.internal.olddata.PastFeature;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RegistryValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Keeps sequence numbers and fencing tokens from being issued twice after a recovery has lost
/// entries of group 0.
///
/// The lost entries may have begun sequences that no survivor has, so a floor applies to all of
/// them.
public final class IssuedNumbers {
    /// Kind of the registry's values that hold the last number of a sequence.
    public static final String SEQUENCE = "sequence";

    /// More than the lost entries can have issued, unless an application takes ranges of this size.
    public static final long GAP = 1L << 40;

    /// Written by a recovery: sequences continue above it, and fencing tokens add it.
    private static final String FLOOR = "cluster.number-floor";

    /// Like [#FLOOR], only for fencing tokens: restored data may contain those of another cluster.
    private static final String TOKEN_FLOOR = "cluster.token-floor";

    /// The most that fencing tokens add of [#FLOOR].
    private static final long FLOOR_MAX = Long.MAX_VALUE / 2;

    /// The start of 2026, in microseconds since the epoch.
    private static final long ORIGIN_MICROS = 1_767_225_600_000_000L;

    private IssuedNumbers() {}

    /// How many numbers a copy of a cluster skips when it opens at a time. One backup may be
    /// restored repeatedly, so the gap grows by one each microsecond: a later copy begins above an
    /// earlier one that has issued less than a million numbers a second.
    public static long gapAt(long nowMicros) {
        return GAP + Math.max(0, nowMicros - ORIGIN_MICROS);
    }

    /// The last number of a sequence that may have been issued.
    public static long last(MetadataView view, String sequence) {
        RegistryValue value = SequenceEntries.lastValue(view, sequence);
        return Math.max(
                floor(view.settings()), value == null ? 0 : number(value.content().toUtf8()));
    }

    /// The fencing token of a value that the entry at an index creates.
    ///
    /// @param version the cluster version
    public static long token(long index, int version, Map<String, String> settings) {
        return index + (!PastFeature.TOKEN_FLOORS.isIn(version) ? 0 : tokenFloor(settings));
    }

    /// The tokens up to this one were granted before numbers were last skipped. Their holders must
    /// give up, because a resource may have seen higher ones (rule C16).
    public static long lastOutdatedToken(MetadataView view) {
        return token(0, view.version(), view.settings());
    }

    private static long tokenFloor(Map<String, String> settings) {
        return Math.min(floor(settings), FLOOR_MAX)
                + Math.min(number(settings.getOrDefault(TOKEN_FLOOR, "0")), Long.MAX_VALUE / 4);
    }

    /// No fencing token so far is higher.
    public static long lastToken(MetadataView view) {
        return view.index() + tokenFloor(view.settings());
    }

    /// The entries after which all sequences and fencing tokens continue above these numbers.
    public static List<MetadataEntry> raising(MetadataView view, long sequences, long token) {
        List<MetadataEntry> entries = new ArrayList<>();
        if (sequences > floor(view.settings())) {
            entries.add(new MetadataEntry.SetClusterSetting(FLOOR, Long.toString(sequences)));
        }
        if (token > lastToken(view)) {
            // tokens add both floors, which would otherwise double them with each restore
            long rest = token - Math.min(Math.max(sequences, floor(view.settings())), FLOOR_MAX);
            long present = number(view.settings().getOrDefault(TOKEN_FLOOR, "0"));
            entries.add(
                    new MetadataEntry.SetClusterSetting(
                            TOKEN_FLOOR, Long.toString(Math.max(rest, present))));
        }
        return entries;
    }

    /// The entries that skip all numbers that lost entries may have issued. A restore may be among
    /// those, so the gap is that of a restore.
    public static List<MetadataEntry> skipping(MetadataView view, long nowMicros) {
        long gap = gapAt(nowMicros);
        long highest =
                view.registry().values().stream()
                        .filter(value -> value.key().kind().equals(SEQUENCE))
                        .mapToLong(value -> number(value.content().toUtf8()))
                        .reduce(floor(view.settings()), Math::max);
        long surrogates = view.surrogateHighWater();
        return List.of(
                new MetadataEntry.SetClusterSetting(
                        FLOOR, Long.toString(Math.addExact(highest, gap))),
                new MetadataEntry.SurrogateAlloc(surrogates, Math.addExact(surrogates, gap)));
    }

    /// The number after which every sequence continues, also a new one.
    public static long floor(Map<String, String> settings) {
        return number(settings.getOrDefault(FLOOR, "0"));
    }

    /// Settings are free text, which must not stop group 0.
    private static long number(String text) {
        try {
            return Math.max(0, Long.parseLong(text));
        } catch (NumberFormatException _) {
            return 0;
        }
    }
}
