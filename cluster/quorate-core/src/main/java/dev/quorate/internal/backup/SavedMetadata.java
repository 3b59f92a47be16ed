package dev.quorate.internal.backup;

import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.internal.metadata.IssuedNumbers;
import dev.quorate.internal.metadata.MetadataCodec;
import dev.quorate.internal.metadata.RevivedUsers;
import dev.quorate.internal.metadata.TaskPause;
import dev.quorate.metadata.CatalogEntry;
import dev.quorate.metadata.CatalogHistory;
import dev.quorate.metadata.CommittedEntry;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RegistryValue;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// What an application has in group 0, as a backup keeps it.
///
/// @param catalog its checkpoint, if there is one, and the changes after it: encoded entries
///   without indexes and conditions
/// @param settings without users; of those of the cluster, only the paused classes of tasks, and
///   the [RevivedUsers]
/// @param sequences the last number of each
public record SavedMetadata(
        List<Bytes> catalog,
        SortedMap<String, String> settings,
        SortedMap<String, Long> sequences,
        Floors floors) {
    /// What backups of earlier releases have.
    public static final SavedMetadata NONE =
            new SavedMetadata(
                    List.of(),
                    Collections.emptySortedMap(),
                    Collections.emptySortedMap(),
                    new Floors(0, 0, 0));

    private static final List<String> LEFT_OUT =
            List.of("cluster.", ClusterSettings.ADMIN_USER, ClusterSettings.REDIS_USER);

    /// Numbers after which a restored cluster continues.
    public record Floors(long allSequences, long surrogates, long fencingTokens) {
        /// The entries after which a cluster continues above them.
        public List<MetadataEntry> entries(MetadataView view) {
            List<MetadataEntry> entries =
                    new ArrayList<>(IssuedNumbers.raising(view, allSequences, fencingTokens));
            if (surrogates > view.surrogateHighWater()) {
                entries.add(
                        new MetadataEntry.SurrogateAlloc(view.surrogateHighWater(), surrogates));
            }
            return entries;
        }
    }

    /// The application's part of a view.
    public static SavedMetadata of(MetadataView view) {
        SortedMap<String, String> settings = new TreeMap<>(view.settings());
        settings.entrySet().removeIf(one -> one.getValue().isEmpty() || !isSaved(one.getKey()));
        SortedMap<String, Long> sequences = new TreeMap<>();
        for (RegistryValue value : view.registry().values()) {
            if (value.key().kind().equals(IssuedNumbers.SEQUENCE)) {
                sequences.put(value.key().name(), IssuedNumbers.last(view, value.key().name()));
            }
        }
        return new SavedMetadata(
                catalogOf(view),
                settings,
                sequences,
                new Floors(
                        IssuedNumbers.floor(view.settings()),
                        view.surrogateHighWater(),
                        IssuedNumbers.lastToken(view)));
    }

    private static boolean isSaved(String setting) {
        boolean isSafeguard = TaskPause.isOfClass(setting) || setting.equals(RevivedUsers.SETTING);
        return isSafeguard || LEFT_OUT.stream().noneMatch(setting::startsWith);
    }

    static List<Bytes> catalogOf(MetadataView view) {
        CatalogHistory history = view.catalog();
        List<MetadataEntry> entries = new ArrayList<>();
        if (!history.checkpoint().isEmpty()) {
            entries.add(new CatalogEntry.Checkpoint(0, history.checkpoint()));
        }
        for (CommittedEntry entry : history.entriesAfter(history.begins())) {
            List<MetadataEntry> changes = changesIn(MetadataCodec.decode(entry.data())).toList();
            entries.add(
                    changes.size() == 1 ? changes.getFirst() : new MetadataEntry.Batch(changes));
        }
        return entries.stream().map(MetadataCodec::encode).toList();
    }

    private static Stream<MetadataEntry> changesIn(MetadataEntry entry) {
        return switch (entry) {
            case MetadataEntry.Batch batch ->
                    batch.entries().stream().flatMap(SavedMetadata::changesIn);
            case CatalogEntry.Once once -> changesIn(once.entry());
            case MetadataEntry.CatalogDdl _, MetadataEntry.CatalogDdlAudited _ -> Stream.of(entry);
            default -> Stream.empty();
        };
    }

    /// This metadata, and the classes of tasks that are paused in another one.
    public SavedMetadata withPausesOf(SavedMetadata other) {
        SortedMap<String, String> all = new TreeMap<>(other.settings);
        all.keySet().removeIf(name -> !TaskPause.isOfClass(name));
        all.putAll(settings);
        return new SavedMetadata(catalog, all, sequences, floors);
    }

    /// This metadata with another catalog.
    public SavedMetadata withCatalog(List<Bytes> other) {
        return new SavedMetadata(other, settings, sequences, floors);
    }

    /// This metadata without the numbers that its cluster, or an earlier copy of that, may have
    /// issued since: see [IssuedNumbers#gapAt].
    public SavedMetadata skippingNumbers(long nowMicros) {
        long gap = IssuedNumbers.gapAt(nowMicros);
        long highest = sequences.values().stream().reduce(floors.allSequences(), Math::max);
        return new SavedMetadata(
                catalog,
                settings,
                sequences,
                new Floors(
                        Math.addExact(highest, gap),
                        Math.addExact(floors.surrogates(), gap),
                        Math.addExact(floors.fencingTokens(), gap)));
    }

    /// Whether there is a catalog, a setting or a sequence.
    public boolean isUsed() {
        return !catalog.isEmpty() || !settings.isEmpty() || !sequences.isEmpty();
    }

    void write(BytesWriter out) {
        out.list(catalog).i32(settings.size());
        settings.forEach((name, value) -> out.text(name).text(value));
        out.i32(sequences.size());
        sequences.forEach((name, last) -> out.text(name).i64(last));
        out.i64(floors.allSequences()).i64(floors.surrogates()).i64(floors.fencingTokens());
    }

    static SavedMetadata read(BytesReader in) {
        List<Bytes> catalog = in.list();
        SortedMap<String, String> settings = new TreeMap<>();
        for (int left = in.count(8); left > 0; left--) {
            settings.put(in.text(), in.text());
        }
        SortedMap<String, Long> sequences = new TreeMap<>();
        for (int left = in.count(12); left > 0; left--) {
            sequences.put(in.text(), in.i64());
        }
        return new SavedMetadata(
                catalog, settings, sequences, new Floors(in.i64(), in.i64(), in.i64()));
    }
}
