package dev.quorate.indexes;

import java.io.Serializable;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Computes a column from a stored value. It is never serialized.
@FunctionalInterface
public interface ColumnFunction<V, T extends @Nullable Object>
        extends Function<V, T>, Serializable {}
