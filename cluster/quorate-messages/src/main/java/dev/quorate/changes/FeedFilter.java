package dev.quorate.changes;

/// Which changes a reader of a [ChangeFeed] gets. Transactions keep only these.
///
/// @param name a prefix of keys, or a type of entities
public record FeedFilter(Scope scope, FeedBytes name) {
    /// All keys and entities.
    public static final FeedFilter EVERYTHING = new FeedFilter(Scope.EVERYTHING, FeedBytes.of(""));

    /// What the name means.
    public enum Scope {
        /// Nothing.
        EVERYTHING,
        /// A prefix of Redis keys.
        KEYS,
        /// A type of entities.
        ENTITIES
    }

    /// The Redis keys with a prefix, in all databases.
    public static FeedFilter keys(String prefix) {
        return new FeedFilter(Scope.KEYS, FeedBytes.of(prefix));
    }

    /// The entities of a type.
    public static FeedFilter entities(String type) {
        return new FeedFilter(Scope.ENTITIES, FeedBytes.of(type));
    }

    /// Whether the reader gets a change.
    public boolean accepts(FeedChange change) {
        return switch (scope) {
            case EVERYTHING -> true;
            case KEYS -> change.entity().isEmpty() && change.key().startsWith(name);
            case ENTITIES -> !change.entity().isEmpty() && change.entity().equals(name.toString());
        };
    }
}
