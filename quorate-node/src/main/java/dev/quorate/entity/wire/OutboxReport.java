package dev.quorate.entity.wire;

import java.util.List;

/// The outboxes in the replicas of one node, as JSON over the links.
///
/// @param failing the types of senders with items that fail, are parked or are kept aside
/// @param delayMicros how long the oldest item that this node should start has been due
/// @param delayed names that item, and why it waits; empty for none
public record OutboxReport(
        List<Backlog> backlog, List<Failing> failing, long delayMicros, String delayed) {
    /// Follows the sender's type in the types of these rows.
    public static final String ROWS = "#outbox";

    /// Empty outboxes.
    public static final OutboxReport NONE = new OutboxReport(List.of(), List.of(), 0, "");

    /// Whether the sizes of a type count rows of outboxes, and no entities.
    public static boolean isOfOutbox(String type) {
        return type.contains(ROWS);
    }

    /// The items of one kind.
    ///
    /// @param type of the senders
    /// @param kind `message.` and a type of targets, `task.` and a class of tasks, or `aside`
    public record Backlog(String type, String kind, long count, long bytes) {
        /// Whether these are tasks.
        public boolean hasTasks() {
            return kind.startsWith("task.");
        }
    }

    /// The failing items of one type of senders; a queue counts once.
    public record Failing(long count, OutboxItem oldest) {}
}
