package dev.quorate.entity.wire;

import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;

/// A task, a queue of messages to one entity, or an item that is kept aside, as operators see it.
///
/// @param type of the sender
/// @param key of the sender
/// @param id such as `to.stock#apple`, `task.Charge#…` or `aside#…`
/// @param what the class of the task, or of the first message
/// @param count of a queue's messages; otherwise 1
/// @param createdMicros log time at which the task or the first message was stored
/// @param retryMicros log time of the next attempt; [Long#MAX_VALUE] if it waits for an operator
/// @param error of the last attempt; empty for none
public record OutboxItem(
        String type,
        String key,
        String id,
        String what,
        long count,
        long createdMicros,
        int attempts,
        long retryMicros,
        String error) {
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
                .finish();
    }

    /// Decodes what [#encode] wrote.
    public static OutboxItem decode(Bytes encoded) {
        BytesReader in = new BytesReader(encoded);
        return new OutboxItem(
                in.text(), in.text(), in.text(), in.text(), in.i64(), in.i64(), in.i32(), in.i64(),
                in.text());
    }
}
