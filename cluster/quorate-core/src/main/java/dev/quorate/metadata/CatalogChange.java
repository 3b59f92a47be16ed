package dev.quorate.metadata;

import dev.quorate.types.Bytes;
import org.jspecify.annotations.Nullable;

/// A committed change of the embedding application's own catalog.
///
/// @param index entry of group 0's log; several changes of one batch share it, in order
/// @param stampMicros log time of that entry
/// @param author the user who made it; null if none was given
public record CatalogChange(long index, long stampMicros, Bytes payload, @Nullable Author author) {
    /// The user who made a change, and the statement.
    public record Author(String userId, String userName, String statement) {
        /// Maximum number of characters of the id and of the name.
        public static final int NAME_LENGTH_MAX = 256;

        public Author {
            if (userId.length() > NAME_LENGTH_MAX || userName.length() > NAME_LENGTH_MAX) {
                throw new IllegalArgumentException(
                        "id and name of a user have at most " + NAME_LENGTH_MAX + " characters");
            }
        }
    }
}
