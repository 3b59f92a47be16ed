package dev.quorate.service;

import org.jspecify.annotations.Nullable;

/// A [MovableState] whose keys may be used in transactions.
///
/// A transaction copies each key into a new instance on the caller's node (`save(key)`, `add`),
/// applies its commands there, and stores the key back (`remove`, `add`). So a service that
/// implements this interface accepts three differences from plain writes:
///
/// - Commands share a [ServiceCommand#index]. Derive ids from the key and
///   [ServiceCommand#stampMicros], which increases strictly for each key.
/// - A command may be applied to several copies, of which at most one is stored.
/// - A key is not woken while it is locked, so a command may find a timer that is overdue.
public interface TransactionalState<
                C,
                Q extends @Nullable Object,
                A extends @Nullable Object,
                S extends @Nullable Object>
        extends MovableState<C, Q, A, S> {
    /// Whether a key has a state. Called for each key of a transaction: override it if [#keys] is
    /// not a view of a map.
    default boolean contains(String key) {
        return keys().contains(key);
    }
}
