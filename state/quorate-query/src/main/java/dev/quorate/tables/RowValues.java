package dev.quorate.tables;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The values of one row, by position. Engines override the methods for numbers to avoid boxing.
public interface RowValues {
    /// A value, of the class of its [ValueType].
    @Nullable Object get(int column);

    /// Whether a value is null.
    default boolean isNull(int column) {
        return get(column) == null;
    }

    /// A value of a `LONG` column that is not null.
    default long getLong(int column) {
        return (Long) Objects.requireNonNull(get(column));
    }

    /// The nanoseconds that a time of an entity has beyond the milliseconds of its column; 0 if the
    /// row does not know them.
    default int nanosOf(int column) {
        return 0;
    }

    /// A value of a `DOUBLE` column that is not null.
    default double getDouble(int column) {
        return (Double) Objects.requireNonNull(get(column));
    }
}
