package dev.quorate.entity.wire;

import dev.quorate.entity.Tasks;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Delivers the messages and runs the tasks of the groups that a node leads, and serves operators.
/// Thread-safe.
public interface OutboxHost {
    /// See [dev.quorate.node.Quorate#register(Tasks)].
    void register(Tasks tasks);

    /// Whether tasks were registered on this node.
    boolean hasTasks();

    /// The items in the whole cluster, by type of senders and kind.
    List<OutboxReport.Backlog> backlog();

    /// For each type of senders, its oldest item that fails, is parked or is kept aside.
    List<OutboxItem> oldestFailures();

    /// Any `max` items, sorted by their age.
    ///
    /// @param type of the senders; null for all
    /// @param key of the sender; null for all
    List<OutboxItem> items(
            @Nullable String type, @Nullable String key, boolean onlyFailing, int max);

    /// Makes an item due. One that was kept aside is sent or started again.
    ///
    /// @return whether it exists
    boolean retry(String type, String key, String id);

    /// Removes a task, an item that is kept aside, or the first message of a queue that fails.
    ///
    /// @return whether it existed
    boolean drop(String type, String key, String id);

    /// Removes some items of a type that is being deleted: those of its entities, and the messages
    /// to it. A message to another type that does not fail is left to its delivery.
    ///
    /// @return how many it has found
    int dropSome(String type);

    /// Why tasks wait for an operator (rule M13); empty if they run.
    String pause();

    /// Lets them run.
    void resume();

    /// Starts nothing more, and gives running tasks a few seconds to store their results.
    void drain();
}
