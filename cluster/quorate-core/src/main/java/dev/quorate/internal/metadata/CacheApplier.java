package dev.quorate.internal.metadata;

import dev.quorate.metadata.CatalogChange;
import dev.quorate.metadata.CatalogEntry;
import dev.quorate.metadata.CommittedEntry;
import dev.quorate.metadata.MetadataApplier;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataOutcome;
import dev.quorate.metadata.MetadataState;
import dev.quorate.metadata.MetadataView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Applies group 0's committed entries to a [MetadataCache] and notifies a listener.
///
/// Not thread-safe: the cache's owner calls it.
public final class CacheApplier implements MetadataApplier {
    private final MetadataCache cache;
    private final MetadataListener listener;
    private @Nullable MetadataApplyStopped stopped;

    /// Creates an applier without a listener.
    public CacheApplier(MetadataCache cache) {
        this(cache, MetadataListener.NONE);
    }

    /// Creates an applier that notifies the listener: first of changes, then of the entry's
    /// outcome.
    public CacheApplier(MetadataCache cache, MetadataListener listener) {
        this.cache = cache;
        this.listener = listener;
    }

    @Override
    public long apply(List<CommittedEntry> entries) {
        for (CommittedEntry entry : entries) {
            // the only check of the applied index, before any effect
            if (entry.index() > cache.appliedIndex()) {
                applyNew(entry);
            }
        }
        return cache.appliedIndex();
    }

    @Override
    public void install(MetadataState state) {
        if (state.index() > cache.appliedIndex()) {
            MetadataView before = cache.view();
            cache.install(state);
            if (!before.sameFacts(cache.view())) {
                listener.changed(before, cache.view());
            }
        }
    }

    private void applyNew(CommittedEntry entry) {
        MetadataApplyStopped cause = stopped;
        // a snapshot may have advanced the state beyond the entry
        if (cause != null
                && cache.appliedIndex() < cause.index()
                && cause.index() <= entry.index()) {
            throw cause;
        }
        if (entry.data().isEmpty()) {
            cache.publish(cache.state().skip(entry.index(), entry.stampMicros()));
            return;
        }
        MetadataEntry decoded = decode(entry);
        MetadataView before = cache.view();
        MetadataState.Step step = cache.state().apply(entry.index(), entry.stampMicros(), decoded);
        cache.publish(step.state());
        if (step.outcome() instanceof MetadataOutcome.Applied) {
            cache.record(entry.index(), decoded);
        }
        boolean isChanged = !before.sameFacts(cache.view());
        if (isChanged) {
            listener.changed(before, cache.view());
        }
        // a repeated proposal is applied without an effect
        if (before.catalogEntriesApplied() < cache.view().catalogEntriesApplied()) {
            announce(entry, decoded);
        }
        boolean isRepeated =
                decoded instanceof CatalogEntry.Once once && before.catalog().hasApplied(once.id());
        if (!isChanged && (isRepeated || step.outcome() instanceof MetadataOutcome.Rejected)) {
            listener.ignored(entry.index());
        }
        listener.decided(entry.index(), step.outcome());
    }

    /// Notifies the listener of catalog changes, including those inside batches.
    private void announce(CommittedEntry committed, MetadataEntry entry) {
        switch (entry) {
            case MetadataEntry.Batch batch -> {
                for (MetadataEntry child : batch.entries()) {
                    announce(committed, child);
                }
            }
            case CatalogEntry.Once once -> announce(committed, once.entry());
            case MetadataEntry.CatalogDdl ddl ->
                    listener.catalogChanged(
                            new CatalogChange(
                                    committed.index(),
                                    committed.stampMicros(),
                                    ddl.payload(),
                                    /* author= */ null));
            case MetadataEntry.CatalogDdlAudited ddl ->
                    listener.catalogChanged(
                            new CatalogChange(
                                    committed.index(),
                                    committed.stampMicros(),
                                    ddl.payload(),
                                    ddl.author()));
            case MetadataEntry _ -> {}
        }
    }

    private MetadataEntry decode(CommittedEntry entry) {
        try {
            return MetadataCodec.decode(entry.data());
        } catch (MetadataFormatException e) {
            MetadataApplyStopped cause = new MetadataApplyStopped(entry.index(), e);
            stopped = cause;
            throw cause;
        }
    }
}
