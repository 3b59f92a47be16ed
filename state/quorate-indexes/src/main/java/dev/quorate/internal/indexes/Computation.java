package dev.quorate.internal.indexes;

import dev.quorate.tables.InvalidInput;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The function of a computed column.
///
/// @param type of its results; `Object` if that is not declared
/// @param codeHash see [CodeIdentity#ofFunction]
record Computation(String column, Class<?> type, Function<Object, ?> function, long codeHash)
        implements ColumnContent {
    @Override
    public Set<Class<?>> shown() {
        return Set.of(type);
    }

    @Override
    public @Nullable Object in(Object root) {
        try {
            Object result = function.apply(root);
            return result instanceof Optional<?> optional ? optional.orElse(null) : result;
        } catch (Exception | AssertionError | LinkageError | StackOverflowError failure) {
            // Kotlin throws checked exceptions, too
            throw new InvalidInput(
                    InvalidInput.Problem.WRONG_TYPE, column, "its function has thrown " + failure);
        }
    }
}
