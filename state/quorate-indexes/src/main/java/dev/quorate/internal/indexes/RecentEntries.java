package dev.quorate.internal.indexes;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// The present entries of the keys that have changed since an index was pinned. Not thread-safe.
interface RecentEntries {
    /// Memory of an entry or a term besides its content, roughly.
    int ENTRY_BYTES = 128;

    /// Adds or replaces one.
    ///
    /// @param entry null if the key has none
    /// @return the memory that it may have added
    long put(String key, ColumnIndex.@Nullable Entry entry) throws IOException;
}
