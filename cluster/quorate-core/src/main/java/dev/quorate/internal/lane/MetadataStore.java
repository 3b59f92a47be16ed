package dev.quorate.internal.lane;

import dev.quorate.internal.core.MetadataSnapshot;

/// The durable copy of group 0's state.
public interface MetadataStore {
    /// Maximum size of the state, in bytes.
    int STATE_BYTES_MAX = 48 << 20;

    /// Replaces the saved state durably and atomically.
    ///
    /// @throws NoSpace if the disk is full; retry later
    /// @throws RuntimeException if that fails; the state saved before is unchanged
    void save(MetadataSnapshot state);

    /// Deletes the saved state.
    ///
    /// @throws RuntimeException if that fails
    void delete();
}
