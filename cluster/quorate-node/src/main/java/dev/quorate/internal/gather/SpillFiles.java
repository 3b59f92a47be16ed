package dev.quorate.internal.gather;

import dev.quorate.types.Bytes;

/// The files of rows that do not fit in memory. Blocking and thread-safe; methods throw a
/// [dev.quorate.query.QueryFailure] if the disk fails or is nearly full.
public interface SpillFiles {
    /// Creates an empty file.
    Opened create();

    /// One file.
    interface Opened {
        /// Appends a block, and returns its position.
        long append(Bytes block);

        /// Reads a block.
        Bytes read(long position, int length);

        /// Deletes the file.
        void delete();
    }
}
