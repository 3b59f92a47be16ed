package dev.quorate.internal.indexes;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Where the values of a declared column come from. Thread-safe.
sealed interface ColumnContent permits ComponentPath, Computation {
    /// The classes of the components; of a collection, those of its elements.
    Set<Class<?>> shown();

    /// The component of a stored value; null if there is none.
    ///
    /// @throws dev.quorate.tables.InvalidInput if the application's code throws
    @Nullable Object in(Object root);
}
