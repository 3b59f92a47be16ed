package dev.quorate.internal.backup;

import dev.quorate.internal.metadata.IssuedNumbers;
import dev.quorate.internal.metadata.MetadataCodec;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RegistryChange;
import dev.quorate.metadata.RegistryKey;
import dev.quorate.metadata.RegistryValue;
import dev.quorate.metadata.RestoreState;
import dev.quorate.metadata.RestoreStep;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Chooses the entries that load [SavedMetadata] into group 0.
///
/// Each entry counts itself in the registry with a compare-and-set, and is rejected unless its
/// restore is loading. So each takes effect once, although any node may continue the restore, and
/// none after a cancellation.
public final class MetadataRestore {

    private static final int BATCH_ENTRIES = 32;

    private final SavedMetadata saved;
    private final List<Function<MetadataView, List<MetadataEntry>>> steps = new ArrayList<>();

    /// Plans the steps; equal metadata gives equal steps.
    public MetadataRestore(SavedMetadata saved) {
        this.saved = saved;
        saved.catalog().forEach(change -> steps.add(_ -> List.of(MetadataCodec.decode(change))));
        addBatches(
                saved.settings(),
                (_, one) -> new MetadataEntry.SetClusterSetting(one.getKey(), one.getValue()));
        addBatches(
                saved.sequences(),
                (view, one) ->
                        put(
                                view,
                                new RegistryKey(IssuedNumbers.SEQUENCE, one.getKey(), ""),
                                Long.toString(
                                        Math.max(
                                                one.getValue(),
                                                IssuedNumbers.last(view, one.getKey())))));
        steps.add(saved.floors()::entries);
    }

    private <V> void addBatches(
            SortedMap<String, V> all,
            BiFunction<MetadataView, Map.Entry<String, V>, MetadataEntry> entry) {
        List<Map.Entry<String, V>> rows = List.copyOf(all.entrySet());
        for (int from = 0; from < rows.size(); from += BATCH_ENTRIES) {
            List<Map.Entry<String, V>> batch =
                    rows.subList(from, Math.min(rows.size(), from + BATCH_ENTRIES));
            steps.add(view -> batch.stream().map(one -> entry.apply(view, one)).toList());
        }
    }

    /// Whether the cluster's catalog is a beginning of the saved one, which is then completed, or
    /// continues it, and is then kept.
    public boolean fits(MetadataView view) {
        List<Bytes> present = SavedMetadata.catalogOf(view);
        int common = Math.min(present.size(), saved.catalog().size());
        return present.subList(0, common).equals(saved.catalog().subList(0, common));
    }

    /// The next entry; null if all is loaded. A catalog that does not [fit][#fits] is kept.
    public @Nullable MetadataEntry next(MetadataView view, RestoreState restore) {
        int done = done(view, restore);
        if (done >= steps.size()) {
            return null;
        }
        List<MetadataEntry> batch = new ArrayList<>();
        batch.add(new RestoreStep(restore));
        batch.add(put(view, RestoreState.PROGRESS, restore.number() + " " + (done + 1)));
        batch.addAll(steps.get(done).apply(view));
        return new MetadataEntry.Batch(batch);
    }

    private int done(MetadataView view, RestoreState restore) {
        RegistryValue value = view.registry().value(RestoreState.PROGRESS);
        String progress = value == null ? "" : value.content().toUtf8();
        String prefix = restore.number() + " ";
        if (progress.startsWith(prefix)) {
            return Integer.parseInt(progress.substring(prefix.length()));
        }
        int all = saved.catalog().size();
        return fits(view) ? Math.min(all, SavedMetadata.catalogOf(view).size()) : all;
    }

    private static MetadataEntry put(MetadataView view, RegistryKey key, String content) {
        RegistryValue seen = view.registry().value(key);
        long expected = seen == null ? RegistryChange.ABSENT : seen.changedIndex();
        return new RegistryChange.Put(key, Bytes.utf8(content), /* owner= */ null, expected);
    }
}
