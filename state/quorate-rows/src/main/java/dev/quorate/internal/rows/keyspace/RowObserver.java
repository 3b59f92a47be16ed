package dev.quorate.internal.rows.keyspace;

import dev.quorate.types.Bytes;
import java.util.Optional;

/// Receives every row of a group that was written or removed.
public interface RowObserver {
    /// A row has changed.
    ///
    /// @param value empty if it was removed
    void changed(Bytes row, Optional<Bytes> value);

    /// An entity gets another value, or is created or removed. Its write follows, and may fail.
    default void replacing(EntityName name, EntityHead old, EntityHead next) {}
}
