package dev.quorate.tables.relation;

import dev.quorate.tables.RowValues;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import org.jspecify.annotations.Nullable;

/// The state of one [Aggregate] for one group. States of different rows merge in any order.
public interface Accumulator {
    /// Adds a row.
    void add(RowValues row);

    /// Appends the state.
    void writeTo(BytesWriter out);

    /// Adds a state that an accumulator of the same function has written.
    void merge(BytesReader in);

    /// The result.
    @Nullable Object result();

    /// Its memory, roughly. Must be cheap.
    default long memoryBytes() {
        return 64;
    }
}
