package dev.quorate.metadata;

import dev.quorate.types.Bytes;
import org.jspecify.annotations.Nullable;

/// A committed change of the embedding application's own catalog.
///
/// @param index the position to store with the change: the index of its entry in group 0's log. All
///   but the last change of a batch have the index before, so a listener that stops within a batch
///   gets all of it again
/// @param stampMicros log time of that entry
/// @param author the user who made it; null if none was given
/// @param isLast whether it ends its batch, or is alone. A listener that commits only then applies
///   each batch once, and atomically
public record CatalogChange(
        long index, long stampMicros, Bytes payload, @Nullable Author author, boolean isLast) {
    /// Creates a change that is alone in its entry.
    public CatalogChange(long index, long stampMicros, Bytes payload, @Nullable Author author) {
        this(index, stampMicros, payload, author, /* isLast= */ true);
    }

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
