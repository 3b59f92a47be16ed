package dev.quorate.entity;

import java.time.Instant;

/// What the handler of a write or a timer changes. Reads see the changes at once. If the handler
/// throws, all of them are undone.
///
/// An [EntityException] of these methods ends the write even if the handler catches it.
///
/// @param <S> the value
public interface EntityHandle<S> extends EntityView<S> {
    /// Whether every node has a [version][dev.quorate.service.Since] of this type. Ask before you
    /// store a field of that version: otherwise the write waits until the rollout has ended. The
    /// first question after the rollout activates the version, which takes a moment and is final.
    default boolean isActive(int version) {
        return version <= 1;
    }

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
