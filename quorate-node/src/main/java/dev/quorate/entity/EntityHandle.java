package dev.quorate.entity;

import java.time.Instant;

/// What the handler of a write or a timer changes. Reads see the changes at once. If the handler
/// throws, all of them are undone.
///
/// An [EntityException] of these methods ends the write even if the handler catches it.
///
/// @param <S> the value
public interface EntityHandle<S> extends EntityView<S> {
    /// Replaces the value.
    ///
    /// @return its argument
    S set(S value);

    /// Adds or replaces an element.
    <K, V> void put(Sorted<K, V> collection, K key, V value);

    /// Removes an element.
    ///
    /// @return whether it existed
    <K> boolean remove(Sorted<K, ?> collection, K key);

    /// Removes all elements, in constant time. Their space is freed in the background.
    void clear(Sorted<?, ?> collection);

    /// Sets the entity's one timer, in place of an earlier one. It fires once, at this time or
    /// later.
    void wakeAt(Instant time);

    /// Removes the timer.
    void cancelTimer();

    /// Removes the value, all elements and the timer.
    void delete();
}
