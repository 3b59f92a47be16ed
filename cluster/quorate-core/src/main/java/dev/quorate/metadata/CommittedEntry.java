package dev.quorate.metadata;

import dev.quorate.internal.metadata.MetadataCodec;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.List;

/// A committed entry of group 0's log.
///
/// @param index position in the log, at least 1
/// @param stampMicros log time, in microseconds since the epoch
/// @param data an encoded [MetadataEntry]; empty for Raft's own entries, and in what a node
///   delivers to appliers also for rejected and repeated ones
public record CommittedEntry(long index, long stampMicros, Bytes data) {
    public CommittedEntry {
        if (index < 1) {
            throw new IllegalArgumentException("log indexes start at 1: " + index);
        }
    }

    /// What the entry contains, decoded and in order, with batches and wrappers unpacked; none
    /// without data.
    ///
    /// @throws MetadataFormatException if this build cannot read it
    public List<MetadataEntry> changes() {
        List<MetadataEntry> changes = new ArrayList<>();
        if (!data.isEmpty()) {
            unpack(MetadataCodec.decode(data), changes);
        }
        return changes;
    }

    private static void unpack(MetadataEntry entry, List<MetadataEntry> changes) {
        switch (entry) {
            case MetadataEntry.Batch batch ->
                    batch.entries().forEach(child -> unpack(child, changes));
            case CatalogEntry.Once once -> unpack(once.entry(), changes);
            case MetadataEntry change -> changes.add(change);
        }
    }
}
