package dev.quorate.entity;

import dev.quorate.message.Write;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Ordinary code that runs a class of tasks on a node. It may block, and call the cluster.
///
/// A task runs at least once, and perhaps on two nodes at a time. Its result is applied exactly
/// once.
///
/// @param <T> the class of the tasks
@FunctionalInterface
public interface TaskHandler<T> {
    /// Runs one attempt. After an exception or the timeout, another one follows as the
    /// [#retryPolicy] or a [RetryLater] says. A [dev.quorate.message.Refusal] ends the task, and
    /// reaches [Entity#onRefused].
    ///
    /// @return a message to the entity that has started the task; null for none
    @Nullable Write<?> run(Task task, T input) throws Exception;

    /// How many run at once on each node, from 1 to 1,000; 32 by default.
    default int concurrency() {
        return 32;
    }

    /// After this time, an attempt is interrupted and has failed; a minute by default.
    default Duration timeout() {
        return Duration.ofMinutes(1);
    }

    /// When a task that has failed runs again, and how often.
    default RetryPolicy retryPolicy() {
        return RetryPolicy.DEFAULT;
    }

    /// The key, such as the tenant, by which tasks take turns; null, the default, for their entity.
    /// It runs inside the entity's handler that starts the task, so it must not block.
    default @Nullable String fairnessKey(T input) {
        return null;
    }
}
