package dev.quorate.internal.feed;

import dev.quorate.metadata.CatalogEntry;
import dev.quorate.metadata.CommittedEntry;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataState;
import dev.quorate.metadata.RestoreStep;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The state of group 0 on one node, and the last entries that led to it, without gaps. It is
/// bounded, so a slow applier costs the node nothing. Not thread-safe.
public final class MetadataBacklog {
    /// Twice the entries that a node replays at a start by default.
    private static final int ENTRIES_MAX = 8_192;

    private static final long BYTES_MAX = 16 << 20;
    private static final int DELIVERY_ENTRIES_MAX = 256;

    private final int entriesMax;
    private final TreeMap<Long, CommittedEntry> entries = new TreeMap<>();
    private MetadataState state = MetadataState.EMPTY;
    private long bytes;

    /// The entry with which a restore has last replaced the catalog; 0 for none.
    private long restoredIndex;

    /// Creates the backlog of a node.
    public MetadataBacklog() {
        this(ENTRIES_MAX);
    }

    /// Creates a backlog of another length.
    public MetadataBacklog(int entriesMax) {
        this.entriesMax = entriesMax;
    }

    /// The newest state.
    public MetadataState state() {
        return state;
    }

    /// Adds entries that the node has applied.
    ///
    /// @param applied empty if `next` is from a snapshot
    public void advance(List<CommittedEntry> applied, MetadataState next) {
        if (applied.isEmpty()) {
            entries.clear();
            bytes = 0;
        }
        boolean hasCheckpoint = next.view().catalog().begins() != state.view().catalog().begins();
        for (CommittedEntry entry : applied) {
            if (hasCheckpoint && replacesCatalog(entry)) {
                restoredIndex = entry.index();
            }
            entries.put(entry.index(), entry);
            bytes += entry.data().length();
        }
        while (entries.size() > entriesMax || bytes > BYTES_MAX) {
            bytes -= entries.pollFirstEntry().getValue().data().length();
        }
        state = next;
    }

    /// Whether an entry has a restored checkpoint. An applier may ignore the other ones, which only
    /// repeat earlier changes (rule H4).
    public static boolean replacesCatalog(CommittedEntry entry) {
        List<MetadataEntry> changes = entry.changes();
        return changes.stream().anyMatch(RestoreStep.class::isInstance)
                && changes.stream().anyMatch(CatalogEntry.Checkpoint.class::isInstance);
    }

    /// What an applier at this position needs next; null if there is nothing newer.
    ///
    /// @param position the last index that it has applied; 0 for a new applier
    public @Nullable Delivery after(long position) {
        if (position >= state.index()) {
            return null;
        }
        Delivery kept = position == 0 || position < restoredIndex ? null : entriesAfter(position);
        return kept == null ? new Delivery.State(state) : kept;
    }

    /// The next entries after a position; null if the first one is not kept.
    public @Nullable Delivery entriesAfter(long position) {
        if (!entries.containsKey(position + 1)) {
            return null;
        }
        return new Delivery.Entries(
                List.copyOf(
                        entries.subMap(position + 1, position + 1 + DELIVERY_ENTRIES_MAX)
                                .values()));
    }
}
