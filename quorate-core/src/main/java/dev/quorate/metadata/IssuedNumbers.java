package dev.quorate.metadata;

import dev.quorate.types.ClusterFeature;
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

    private IssuedNumbers() {}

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
        return index
                + (!ClusterFeature.APPLICATION_BACKUPS.isIn(version) ? 0 : tokenFloor(settings));
    }

    private static long tokenFloor(Map<String, String> settings) {
        return Math.min(floor(settings), Long.MAX_VALUE / 2)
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
            entries.add(new MetadataEntry.SetClusterSetting(TOKEN_FLOOR, Long.toString(token)));
        }
        return entries;
    }

    /// The entries that skip all numbers that lost entries may have issued.
    public static List<MetadataEntry> skipping(MetadataView view) {
        long highest =
                view.registry().values().stream()
                        .filter(value -> value.key().kind().equals(SEQUENCE))
                        .mapToLong(value -> number(value.content().toUtf8()))
                        .reduce(floor(view.settings()), Math::max);
        long surrogates = view.surrogateHighWater();
        return List.of(
                new MetadataEntry.SetClusterSetting(
                        FLOOR, Long.toString(Math.addExact(highest, GAP))),
                new MetadataEntry.SurrogateAlloc(surrogates, Math.addExact(surrogates, GAP)));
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
