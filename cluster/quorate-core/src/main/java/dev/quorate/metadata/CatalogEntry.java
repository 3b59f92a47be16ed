package dev.quorate.metadata;

import dev.quorate.types.Bytes;
import dev.quorate.types.RequestId;

/// Entries about the embedding application's catalog besides the changes themselves
/// ([MetadataEntry.CatalogDdl]).
public sealed interface CatalogEntry extends MetadataEntry {
    /// Applies an entry at most once, even if it is proposed repeatedly after an unknown outcome. A
    /// repetition counts as applied and changes nothing.
    ///
    /// @param id the same for all repetitions; rejected once it has expired
    record Once(RequestId id, MetadataEntry entry, UnknownFields unknown) implements CatalogEntry {
        /// Creates an entry without unknown fields.
        public Once(RequestId id, MetadataEntry entry) {
            this(id, entry, UnknownFields.NONE);
        }
    }

    /// Replaces the changes up to an index by the whole catalog as it was then, so that they need
    /// not be kept any more.
    ///
    /// @param upTo index of the last change that the catalog includes
    /// @param catalog in the application's format
    record Checkpoint(long upTo, Bytes catalog, UnknownFields unknown) implements CatalogEntry {
        public Checkpoint {
            GroupInfo.requireNotNegative("index", upTo);
        }

        /// Creates an entry without unknown fields.
        public Checkpoint(long upTo, Bytes catalog) {
            this(upTo, catalog, UnknownFields.NONE);
        }
    }

    /// A condition for the batch that contains it: rejected if the catalog has a change after an
    /// index.
    record Unchanged(long after, UnknownFields unknown) implements CatalogEntry {
        public Unchanged {
            GroupInfo.requireNotNegative("index", after);
        }

        /// Creates an entry without unknown fields.
        public Unchanged(long after) {
            this(after, UnknownFields.NONE);
        }
    }
}
