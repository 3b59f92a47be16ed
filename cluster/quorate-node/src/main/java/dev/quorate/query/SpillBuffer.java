package dev.quorate.query;

import dev.quorate.types.Bytes;

/// Numbered lists of rows, in memory while the budget allows it and otherwise in a file.
public interface SpillBuffer extends AutoCloseable {
    /// Appends a row to a list; lists are numbered from 0.
    ///
    /// @throws QueryFailure if the space for spill files is used up
    void add(int list, Bytes row);

    /// The rows that a list has now, in their order.
    Iterable<Bytes> rows(int list);

    /// The size of a list.
    long bytes(int list);

    /// Returns the memory and deletes the file.
    @Override
    void close();
}
