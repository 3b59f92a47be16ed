package dev.quorate.internal.entity.wire;

import dev.quorate.api.Outcome;
import dev.quorate.internal.machine.CauseWords;
import java.util.List;

/// The outboxes in the replicas of one node, as JSON over the links.
///
/// @param failing the types of senders with items that fail, are parked or are kept aside
/// @param delayMicros how long the oldest item that this node should start has been due
/// @param delayed names that item, and why it waits; empty for none
/// @param full the types of senders with outboxes that are almost full
public record OutboxReport(
        List<Backlog> backlog,
        List<Failing> failing,
        long delayMicros,
        String delayed,
        List<Full> full) {
    /// Follows the sender's type in the types of these rows.
    public static final String ROWS = "#outbox";

    /// Empty outboxes.
    public static final OutboxReport NONE =
            new OutboxReport(List.of(), List.of(), 0, "", List.of());

    /// The rejection of a write whose outbox is full.
    ///
    /// @param key such as `key ada`
    public static Outcome.Rejected whyFull(String type, String key) {
        return new Outcome.Rejected(
                Outcome.Code.OVERLOADED,
                Outcome.Retry.LATER,
                /* leader= */ null,
                CauseWords.OUTBOX_FULL
                        + "%s, %s is full: retry later, and see `quorate outbox`"
                                .formatted(type, key),
                Outcome.Cause.OUTBOX_FULL);
    }

    /// Whether the sizes of a type count rows of outboxes, and no entities.
    public static boolean isOfOutbox(String type) {
        return type.contains(ROWS);
    }

    /// The items of one kind.
    ///
    /// @param type of the senders
    /// @param kind `message.` and a type of targets, `task.` and a class of tasks, `queued`,
    ///   `delayed` or `aside`
    public record Backlog(String type, String kind, long count, long bytes) {
        /// Whether these are tasks.
        public boolean hasTasks() {
            return kind.startsWith("task.");
        }
    }

    /// The failing items of one type of senders; a queue counts once.
    public record Failing(long count, OutboxItem oldest) {}

    /// The outboxes of one type that are almost full.
    ///
    /// @param key of one of their entities
    public record Full(String type, String key, long count) {}
}
