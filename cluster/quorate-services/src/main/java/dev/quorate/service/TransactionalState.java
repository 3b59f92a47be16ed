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
///
/// These details follow from the copies:
///
/// - A command sees only its own key, and a stored key loses its place in an insertion order across
///   keys. Creating an empty instance should be cheap.
/// - Keys are woken up to the time of their lock, and again after it; the timers of other keys
///   continue. Without [#keysDue], a wake encodes all keys of the locked slots.
/// - Watches get each command and its reply, with the index of the entry that has stored the key.
/// - A command that uses a [Since] addition releases the locks, waits for all nodes, and runs the
///   body again.
/// - Every node must host the service as a [MovableState] before the first transaction. A replica
///   without that stops until it is upgraded.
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
