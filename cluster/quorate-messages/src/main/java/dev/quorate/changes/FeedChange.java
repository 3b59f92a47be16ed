package dev.quorate.changes;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A Redis key or an entity as it is after a transaction. Applying a change twice does no harm.
///
/// @param entity the type of an entity; empty for a Redis key
/// @param database of a Redis key
/// @param type `string`, `hash`, `list`, `set`, `zset`, `stream` or `entity`; `none` if it was
///   deleted
/// @param value a string, or an entity's JSON. Null for an entity with its initial value, for a
///   collection, and for a long string of which only some pages have changed
/// @param expires null for never
/// @param parts all collections that it has now: one for a Redis collection or a long string, and
///   any number for an entity
public record FeedChange(
        String entity,
        int database,
        FeedBytes key,
        String type,
        @Nullable FeedBytes value,
        @Nullable Instant expires,
        List<Part> parts) {
    /// The type of a key that does not exist any more.
    public static final String NONE = "none";

    /// Copies the list.
    public FeedChange {
        parts = List.copyOf(parts);
    }

    /// Whether the key was deleted, or has expired.
    public boolean isDeleted() {
        return type.equals(NONE);
    }

    /// A collection, and those of its elements that have changed.
    ///
    /// @param name in an entity; otherwise empty
    /// @param id keep the elements under it: a collection that replaces this one has another id,
    ///   and a renamed one keeps it
    /// @param size number of all its elements; for a string, its length
    public record Part(String name, String id, long size, List<Element> elements) {
        /// Copies the list.
        public Part {
            elements = List.copyOf(elements);
        }
    }

    /// An element of a collection.
    ///
    /// | type | name | values |
    /// |---|---|---|
    /// | `hash` | field | value |
    /// | `set` | member | an empty one |
    /// | `zset` | member | score |
    /// | `list` | a number that ascends from head to tail | element |
    /// | `stream` | ID | fields and values |
    /// | `string` | offset of a page of 8 KiB | its bytes; the rest of the page is zeros |
    /// | `entity` | the key in its stored form; see [#key] | JSON |
    ///
    /// @param values none if it was removed
    /// @param key of an entity's element as JSON, such as `7` or `{"day":"2026-01-05","number":7}`;
    ///   null for the elements of Redis keys
    public record Element(FeedBytes name, List<FeedBytes> values, @Nullable String key) {
        /// Copies the list.
        public Element {
            values = List.copyOf(values);
        }

        /// An element without a [#key].
        public Element(FeedBytes name, List<FeedBytes> values) {
            this(name, values, /* key= */ null);
        }

        /// The same element with its [#key].
        public Element withKey(String json) {
            return new Element(name, values, json);
        }
    }
}
