package dev.quorate.internal.entity.wire;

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

    /// Any `max` items that pass a filter, sorted by their age.
    List<OutboxItem> items(OutboxFilter filter, int max);

    /// Any `max` items, sorted by their age.
    ///
    /// @param type of the senders; null for all
    /// @param key of the sender; null for all
    default List<OutboxItem> items(
            @Nullable String type, @Nullable String key, boolean onlyFailing, int max) {
        return items(
                new OutboxFilter(type, key, null, null, onlyFailing, /* onlyAside= */ false), max);
    }

    /// One part of a change in bulk.
    ///
    /// @param skipped items that have passed the filter, but must not be changed
    /// @param nextVShard where the change continues; [dev.quorate.types.VShardId#COUNT] at its end
    record Bulk(List<OutboxItem> changed, int skipped, int nextVShard) {}

    /// Makes the failing items that pass a filter due, from a vShard on. It skips [parked
    /// tasks][OutboxItem#isParkedTask], and what is kept aside unless the filter asks for that.
    Bulk retryAll(OutboxFilter filter, int fromVShard);

    /// Like [#drop] for the items that pass a filter, from a vShard on.
    Bulk dropAll(OutboxFilter filter, int fromVShard);

    /// Makes an item due. One that was kept aside is sent or started again.
    ///
    /// @return whether it exists
    boolean retry(String type, String key, String id);

    /// Removes a task, an item that is delayed or kept aside, or the first message of a queue that
    /// fails.
    ///
    /// @return whether it existed
    boolean drop(String type, String key, String id);

    /// Removes some items of a type that is being deleted: those of its entities, and the messages
    /// to it. Its messages to other types are left to their delivery.
    ///
    /// @return how many it has found
    int dropSome(String type);

    /// Why tasks wait for an operator (rule M13); empty if they run.
    String pause();

    /// Lets them run.
    void resume();

    /// The classes of tasks that an operator has paused.
    List<String> pausedClasses();

    /// Lets no further task of a class begin, once each node has seen that.
    ///
    /// @throws IllegalArgumentException if there is no such class, or the cluster version is too
    ///   low
    void pauseClass(String name);

    /// Ends that pause.
    ///
    /// @throws IllegalArgumentException if there is no such class
    void resumeClass(String name);

    /// Starts nothing more, and gives running tasks a few seconds to store their results.
    void drain();
}
