package dev.quorate.api;

/// A [StateMachine] that can be read as of one moment while it applies further commands. Optional.
///
/// Queries over many vShards read views on threads of their own, so they do not delay writes.
///
/// A snapshot of the cluster opens a view of each group and releases its locks at once, if the
/// views are [MaskedReader]s.
///
/// A snapshot reads a view on its machine's lane, so a slow query delays writes. The view is closed
/// after its last user, or 10 seconds after the caller's node has stopped. If its replica is lost,
/// the body runs again on a new snapshot.
///
/// @param <V> the views
public interface Viewable<V extends AutoCloseable> {
    /// Opens a view of the applied state. Called on the machine's lane while writers wait, so it
    /// must be cheap.
    ///
    /// The view is immutable and thread-safe. It stays valid when vShards are removed and after
    /// [StateMachine#restore], and is closed before its machine, on any thread.
    V view();
}
