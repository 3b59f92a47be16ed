package dev.quorate.entity;

import java.time.Instant;
import java.util.Optional;

/// What a handler reads: its own entity. Only the handler's thread may use it, until it returns.
///
/// Each call returns new objects, so changing them changes nothing that is stored.
///
/// @param <S> the value
public interface EntityView<S> {
    /// The key of this entity.
    String key();

    /// The cluster's time, which increases with each write of an entity. A read gets the present
    /// time, and may get a later one than a write that is still under way. So let a write decide
    /// that a lease has expired.
    Instant time();

    /// Whether a value was set, or there is an element or a timer.
    boolean exists();

    /// The value; the initial one until another is set.
    S get();

    /// An element.
    <K, V> Optional<V> get(Sorted<K, V> collection, K key);

    /// The number of elements, without reading them.
    long size(Sorted<?, ?> collection);

    /// All elements in the order of their keys. Nothing is read until the range is listed.
    <K, V> Range<K, V> range(Sorted<K, V> collection);

    /// When the timer fires; empty if it is not set.
    Optional<Instant> timer();
}
