package dev.quorate.entity;

/// One attempt at a task that an entity has [started][EntityHandle#start].
public interface Task {
    /// A random UUID that all attempts of this task share. Pass it to other systems as their
    /// idempotency key. Work that is done again after a restore starts tasks with new ids.
    String id();

    /// The name of the type of the entity that has started it.
    String type();

    /// The key of that entity.
    String key();

    /// 1, plus the number of earlier attempts: those that have failed, and those that never ended.
    /// A new leader cannot know whether a task that was due had begun, and counts it as if it had.
    int attempt();
}
