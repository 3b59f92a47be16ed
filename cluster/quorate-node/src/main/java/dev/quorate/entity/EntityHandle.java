package dev.quorate.entity;

import dev.quorate.message.Write;
import java.time.Duration;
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
    boolean isActive(int version);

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
    /// goes out, but its results and refusals are then kept aside. Only its delayed messages to
    /// itself end like the timer.
    void delete();

    /// Sends a message to an entity, with the commit of this call. It is applied exactly once, and
    /// after the earlier ones from this entity to that one. Its reply is discarded; a refusal
    /// reaches [Entity#onRefused].
    ///
    /// @param type the name of the target's type
    void send(String type, String key, Write<?> message);

    /// Like [#send(String, String, Write)], with the target's type.
    default void send(Entity<?> type, String key, Write<?> message) {
        send(type.name(), key, message);
    }

    /// Sends a message at a time, or as soon as possible if it has passed. It follows the earlier
    /// ones to that entity whose time is not later.
    ///
    /// @return an id for [#cancel]
    /// @throws IllegalArgumentException if the time is more than 100 years ahead
    String send(String type, String key, Write<?> message, Instant time);

    /// Like [#send(String, String, Write, Instant)], with the target's type.
    default String send(Entity<?> type, String key, Write<?> message, Instant time) {
        return send(type.name(), key, message, time);
    }

    /// Sends a message after a delay.
    ///
    /// @return an id for [#cancel]
    /// @throws IllegalArgumentException if the delay is negative, or exceeds 100 years
    default String send(String type, String key, Write<?> message, Duration delay) {
        return send(type, key, message, time().plus(Delays.require(delay)));
    }

    /// Like [#send(String, String, Write, Duration)], with the target's type.
    default String send(Entity<?> type, String key, Write<?> message, Duration delay) {
        return send(type.name(), key, message, delay);
    }

    /// Starts a task with the commit of this call. A node runs it with its handler in [Tasks].
    ///
    /// @param task stored like a message
    /// @return its [id][Task#id]
    String start(Object task);

    /// Starts a task at a time, or as soon as possible if it has passed.
    ///
    /// @return its [id][Task#id], also for [#cancel]
    /// @throws IllegalArgumentException if the time is more than 100 years ahead
    String start(Object task, Instant time);

    /// Starts a task after a delay.
    ///
    /// @return its [id][Task#id], also for [#cancel]
    /// @throws IllegalArgumentException if the delay is negative, or exceeds 100 years
    default String start(Object task, Duration delay) {
        return start(task, time().plus(Delays.require(delay)));
    }

    /// Appends a task to a queue of this entity. It starts when all earlier tasks of that queue
    /// have ended, and their results are applied.
    ///
    /// @param queue any name that is not empty; a queue exists while it has tasks
    /// @return its [id][Task#id], also for [#cancel]
    String enqueue(String queue, Object task);

    /// Cancels a task or a delayed message of this entity, if it still waits for its time or behind
    /// another task of its queue, or if this call has created it.
    ///
    /// @return true if it will never run or arrive. False if it may have begun, has ended, was
    ///   cancelled before, or is not known
    boolean cancel(String id);
}
