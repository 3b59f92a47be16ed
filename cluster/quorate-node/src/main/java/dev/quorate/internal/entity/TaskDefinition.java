package dev.quorate.internal.entity;

import dev.quorate.entity.TaskHandler;
import java.time.Duration;

/// One class of tasks.
///
/// @param name stored with each task: the simple name of the class, or its alias
public record TaskDefinition(
        String name,
        Class<?> type,
        int concurrency,
        Duration timeout,
        TaskHandler<Object> handler) {}
