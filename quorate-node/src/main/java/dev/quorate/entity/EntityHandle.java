package dev.quorate.entity;

import dev.quorate.message.Write;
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

    /// Removes the value, all elements and the timer. What the entity has sent or started still
    /// goes out, but its results and refusals are then kept aside.
    void delete();

    /// Sends a message to an entity, with the commit of this call. It is applied exactly once, and
    /// after the earlier ones from this entity to that one. Its reply is discarded; a refusal
    /// reaches [Entity#onRefused].
    ///
    /// @param type the name of the target's type
    default void send(String type, String key, Write<?> message) {
        throw new UnsupportedOperationException("this handle has no outbox");
    }

    /// Starts a task with the commit of this call. A node runs it with its handler in [Tasks].
    ///
    /// @param task stored like a message
    /// @return its [id][Task#id]
    default String start(Object task) {
        throw new UnsupportedOperationException("this handle has no outbox");
    }
}
