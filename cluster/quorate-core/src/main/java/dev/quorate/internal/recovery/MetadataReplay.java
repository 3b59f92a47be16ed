package dev.quorate.internal.recovery;

import dev.quorate.internal.core.MetadataSnapshot;
import dev.quorate.internal.metadata.CacheApplier;
import dev.quorate.internal.metadata.MetadataCache;
import dev.quorate.internal.raft.Entry;
import dev.quorate.metadata.CommittedEntry;
import dev.quorate.metadata.MetadataState;
import dev.quorate.types.Bytes;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// Group 0's state after the last entry of a surviving log. A recovery commits all these entries.
public final class MetadataReplay {
    private MetadataReplay() {}

    /// Applies the log to the saved state.
    ///
    /// @param saved null for none
    /// @param log returns consecutive entries from an index on; none after the end
    /// @throws dev.quorate.internal.metadata.MetadataApplyStopped if this build cannot read an
    ///   entry
    public static MetadataState of(
            @Nullable MetadataSnapshot saved, LongFunction<List<Entry>> log) {
        MetadataCache cache = new MetadataCache();
        if (saved != null) {
            cache.install(MetadataState.decode(saved.state()));
        }
        CacheApplier applier = new CacheApplier(cache);
        List<Entry> entries = log.apply(cache.appliedIndex() + 1);
        while (!entries.isEmpty()) {
            applier.apply(entries.stream().map(MetadataReplay::committed).toList());
            entries = log.apply(entries.getLast().index() + 1);
        }
        return cache.state();
    }

    private static CommittedEntry committed(Entry entry) {
        Bytes data = entry.kind() == Entry.Kind.COMMAND ? entry.payload() : Bytes.EMPTY;
        return new CommittedEntry(entry.index(), entry.stampMicros(), data);
    }
}
