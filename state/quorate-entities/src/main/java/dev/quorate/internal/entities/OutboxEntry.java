package dev.quorate.internal.entities;

import dev.quorate.internal.entity.wire.EntityRequest;
import dev.quorate.internal.entity.wire.TimerFailure;
import dev.quorate.internal.rows.keyspace.EntityHead;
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
/// @param trace see [dev.quorate.internal.observation.TraceText]
record OutboxEntry(
        String target,
        String key,
        String name,
        int version,
        Bytes payload,
        long createdMicros,
        long generation,
        boolean isResult,
        @Nullable TimerFailure failure,
        Order order,
        TaskProgress progress,
        String trace) {
    // flags; only the first precedes cluster version 7
    private static final int IS_RESULT = 1;
    private static final int HAS_ORDER = 2;
    private static final int HAS_PROGRESS = 4;
    private static final int HAS_TRACE = 8;

    /// What decides the turn of a task.
    ///
    /// @param queue the name of its queue, which its stored result has too; empty for none
    /// @param previous the id of the task before it among those that wait in the queue; empty for
    ///   none
    /// @param next the id of the task behind it; empty for none
    /// @param keyHash of its fairness key; 0 for none
    record Order(String queue, String previous, String next, long keyHash) {
        static final Order NONE = of("", 0);

        static Order of(String queue, long keyHash) {
            return new Order(queue, "", "", keyHash);
        }

        Order between(String before, String behind) {
            return new Order(queue, before, behind, keyHash);
        }
    }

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
                null,
                Order.NONE,
                TaskProgress.NONE,
                call.trace());
    }

    static OutboxEntry ofTask(String id, String name, Bytes payload, long micros, long generation) {
        return new OutboxEntry(
                "",
                id,
                name,
                1,
                payload,
                micros,
                generation,
                /* isResult= */ false,
                null,
                Order.NONE,
                TaskProgress.NONE,
                /* trace= */ "");
    }

    boolean isTask() {
        return target.isEmpty();
    }

    /// The message.
    EntityRequest.Call call() {
        return new EntityRequest.Call(target, key, name, version, payload, null, trace);
    }

    /// What it counts in the limit of its outbox.
    long bytes() {
        return (long) payload.length() + key.length() + order.queue().length();
    }

    /// The attempts of a task that have failed, or never ended.
    int attempts() {
        return (failure == null ? 0 : failure.attempts()) + progress.unended();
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
                last,
                order,
                progress,
                trace);
    }

    OutboxEntry with(Order other) {
        return new OutboxEntry(
                target,
                key,
                name,
                version,
                payload,
                createdMicros,
                generation,
                isResult,
                failure,
                other,
                progress,
                trace);
    }

    OutboxEntry with(TaskProgress other) {
        return new OutboxEntry(
                target,
                key,
                name,
                version,
                payload,
                createdMicros,
                generation,
                isResult,
                failure,
                order,
                other,
                trace);
    }

    OutboxEntry traced(String context) {
        return context.equals(trace)
                ? this
                : new OutboxEntry(
                        target,
                        key,
                        name,
                        version,
                        payload,
                        createdMicros,
                        generation,
                        isResult,
                        failure,
                        order,
                        progress,
                        context);
    }

    Bytes encode() {
        boolean hasOrder = !order.equals(Order.NONE);
        boolean hasProgress = !progress.equals(TaskProgress.NONE);
        BytesWriter out =
                new BytesWriter()
                        .text(target)
                        .text(key)
                        .text(name)
                        .i32(version)
                        .bytes(payload)
                        .i64(createdMicros)
                        .i64(generation)
                        .u8(
                                (isResult ? IS_RESULT : 0)
                                        | (hasOrder ? HAS_ORDER : 0)
                                        | (hasProgress ? HAS_PROGRESS : 0)
                                        | (trace.isEmpty() ? 0 : HAS_TRACE));
        if (hasOrder) {
            out.text(order.queue()).text(order.previous()).text(order.next()).i64(order.keyHash());
        }
        if (hasProgress) {
            progress.write(out);
        }
        if (!trace.isEmpty()) {
            out.text(trace);
        }
        return (failure == null ? out : out.bytes(failure.encode())).finish();
    }

    /// Null if the row is absent.
    static @Nullable OutboxEntry in(EntityHead head) {
        if (head.value() == null) {
            return null;
        }
        BytesReader in = new BytesReader(head.value());
        String target = in.text();
        String key = in.text();
        String name = in.text();
        int version = in.i32();
        Bytes payload = in.bytes();
        long createdMicros = in.i64();
        long generation = in.i64();
        int flags = in.below(2 * HAS_TRACE);
        Order order =
                (flags & HAS_ORDER) == 0
                        ? Order.NONE
                        : new Order(in.text(), in.text(), in.text(), in.i64());
        TaskProgress progress =
                (flags & HAS_PROGRESS) == 0 ? TaskProgress.NONE : TaskProgress.read(in);
        String trace = (flags & HAS_TRACE) == 0 ? "" : in.text();
        return new OutboxEntry(
                target,
                key,
                name,
                version,
                payload,
                createdMicros,
                generation,
                (flags & IS_RESULT) != 0,
                in.hasMore() ? TimerFailure.decode(in.bytes()) : null,
                order,
                progress,
                trace);
    }
}
