package dev.quorate.internal.metadata;

import dev.quorate.metadata.CommittedEntry;
import dev.quorate.metadata.MetadataApplier;
import dev.quorate.metadata.MetadataState;
import java.util.List;

/// Acknowledges entries without applying them, for applications that need no metadata.
public final class NoopMetadataApplier implements MetadataApplier {
    /// Creates the applier.
    public NoopMetadataApplier() {}

    /// Acknowledges the entries.
    ///
    /// @return the last entry's index; 0 when there is none
    @Override
    public long apply(List<CommittedEntry> entries) {
        return entries.isEmpty() ? 0 : entries.getLast().index();
    }

    /// Ignores the state.
    @Override
    public void install(MetadataState state) {}
}
