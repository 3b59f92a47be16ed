package dev.quorate.entity;

import dev.quorate.message.Refusal;

/// What an entity does when its message or task is refused; see [Entity#onRefused].
///
/// @param <S> the value of the entity
/// @param <M> the class of the message or task
@FunctionalInterface
public interface RefusalHandler<S, M> {
    /// Runs like the handler of a write.
    void refused(EntityHandle<S> sender, M sent, Refusal refusal);
}
