package dev.quorate.internal.entity.wire;

import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;

/// A task, a queue of messages to one entity, or an item that is delayed or kept aside, as
/// operators see it.
///
/// @param type of the sender
/// @param key of the sender
/// @param id such as `to.stock#apple`, `task.Charge#…`, `queued#…`, `delayed#…` or `aside#…`
/// @param what the class of the task, or of the first message
/// @param count of a queue's messages; otherwise 1
/// @param createdMicros log time at which the task or the first message was stored
/// @param retryMicros log time of the next attempt; [Long#MAX_VALUE] if it waits for an operator,
///   or in its queue
/// @param error of the last attempt; empty for none
/// @param target the type to which a message goes; empty for a task
public record OutboxItem(
        String type,
        String key,
        String id,
        String what,
        long count,
        long createdMicros,
        int attempts,
        long retryMicros,
        String error,
        String target) {
    /// The kind of the items that are kept aside.
    public static final String ASIDE = "aside";

    /// The kind of the tasks that wait behind another one of their queue.
    public static final String QUEUED = "queued";

    /// Whether it is kept aside.
    public boolean isAside() {
        return id.startsWith(ASIDE + "#");
    }

    /// Whether it is a task that waits behind another one of its queue.
    public boolean isQueued() {
        return id.startsWith(QUEUED + "#");
    }

    /// Whether it stands for the messages to one entity.
    public boolean isQueueOfMessages() {
        return id.startsWith("to.");
    }

    /// Whether it is a task that has run without a result that can be stored, or that ends its
    /// process.
    public boolean isParkedTask() {
        return id.startsWith("task.") && retryMicros == Long.MAX_VALUE;
    }

    /// Encodes it for a query.
    public Bytes encode() {
        return new BytesWriter()
                .text(type)
                .text(key)
                .text(id)
                .text(what)
                .i64(count)
                .i64(createdMicros)
                .i32(attempts)
                .i64(retryMicros)
                .text(error)
                .text(target)
                .finish();
    }

    /// Decodes what [#encode] wrote.
    public static OutboxItem decode(Bytes encoded) {
        BytesReader in = new BytesReader(encoded);
        return new OutboxItem(
                in.text(),
                in.text(),
                in.text(),
                in.text(),
                in.i64(),
                in.i64(),
                in.i32(),
                in.i64(),
                in.text(),
                in.hasMore() ? in.text() : "");
    }
}
