package dev.quorate.internal.metadata;

import dev.quorate.metadata.CatalogChange;
import dev.quorate.metadata.MetadataOutcome;
import dev.quorate.metadata.MetadataView;

/// Receives the results of [CacheApplier] on the thread that calls it. Every method is optional.
public interface MetadataListener {
    /// A listener that ignores everything.
    MetadataListener NONE = new MetadataListener() {};

    /// An entry changed the metadata; readers use `after` from now on.
    default void changed(MetadataView before, MetadataView after) {}

    /// A change of the embedding application's catalog was applied. Called after [#changed], once
    /// for each change, children of batches in order.
    default void catalogChanged(CatalogChange change) {}

    /// An entry was rejected, or repeats a [dev.quorate.metadata.CatalogEntry.Once]: its content
    /// must not be acted on.
    default void ignored(long index) {}

    /// An entry was applied or rejected: the outcome for its proposer. Called at most once for each
    /// index.
    default void decided(long index, MetadataOutcome outcome) {}
}
