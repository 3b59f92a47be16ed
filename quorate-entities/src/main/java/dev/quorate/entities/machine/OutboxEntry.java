package dev.quorate.entities.machine;

import dev.quorate.entity.wire.EntityRequest;
import dev.quorate.entity.wire.TimerFailure;
import dev.quorate.kv.keyspace.EntityHead;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import org.jspecify.annotations.Nullable;

/// A stored message or task. Its layout does not depend on the application's classes.
///
/// @param target the type to which a message goes; empty for a task
/// @param key the target's key, or the id of a task
/// @param name of the class of the message or task
/// @param version of the target's type that a message needs
/// @param generation of the sender when it was sent (rule M11)
/// @param isResult whether it is the result of a task, on its way to the task's entity
/// @param failure null unless it is a task that has failed, or is kept aside
record OutboxEntry(
        String target,
        String key,
        String name,
        int version,
        Bytes payload,
        long createdMicros,
        long generation,
        boolean isResult,
        @Nullable TimerFailure failure) {
    static OutboxEntry ofMessage(
            EntityRequest.Call call, long micros, long generation, boolean isResult) {
        return new OutboxEntry(
                call.type(),
                call.key(),
                call.message(),
                call.version(),
                call.payload(),
                micros,
                generation,
                isResult,
                null);
    }

    static OutboxEntry ofTask(String id, String name, Bytes payload, long micros, long generation) {
        return new OutboxEntry(
                "", id, name, 1, payload, micros, generation, /* isResult= */ false, null);
    }

    boolean isTask() {
        return target.isEmpty();
    }

    /// The message.
    EntityRequest.Call call() {
        return new EntityRequest.Call(target, key, name, version, payload, null);
    }

    /// What it counts in the limit of its outbox.
    long bytes() {
        return (long) payload.length() + key.length();
    }

    OutboxEntry with(long otherGeneration, @Nullable TimerFailure last) {
        return new OutboxEntry(
                target,
                key,
                name,
                version,
                payload,
                createdMicros,
                otherGeneration,
                isResult,
                last);
    }

    Bytes encode() {
        BytesWriter out =
                new BytesWriter()
                        .text(target)
                        .text(key)
                        .text(name)
                        .i32(version)
                        .bytes(payload)
                        .i64(createdMicros)
                        .i64(generation)
                        .u8(isResult ? 1 : 0);
        return (failure == null ? out : out.bytes(failure.encode())).finish();
    }

    /// Null if the row is absent.
    static @Nullable OutboxEntry in(EntityHead head) {
        if (head.value() == null) {
            return null;
        }
        BytesReader in = new BytesReader(head.value());
        return new OutboxEntry(
                in.text(),
                in.text(),
                in.text(),
                in.i32(),
                in.bytes(),
                in.i64(),
                in.i64(),
                in.below(2) == 1,
                in.hasMore() ? TimerFailure.decode(in.bytes()) : null);
    }
}
