package dev.quorate.internal.entity.wire;

import dev.quorate.entity.EntityEvent;
import dev.quorate.internal.entity.EntityType;
import dev.quorate.internal.entity.LogTime;
import dev.quorate.message.Write;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// An [EntityEvent] as the content of a [dev.quorate.service.Change].
public final class EventContent {
    private EventContent() {}

    /// A write has succeeded.
    public static Bytes written(EntityRequest.Call call, long micros, Bytes reply) {
        return new BytesWriter()
                .text(call.type())
                .i64(micros)
                .text(call.message())
                .bytes(call.payload())
                .bytes(reply)
                .finish();
    }

    /// A timer has fired.
    public static Bytes fired(String type, long micros) {
        return new BytesWriter().text(type).i64(micros).finish();
    }

    /// An entity is erased. Replicas drop its earlier events, and watches see this one like a
    /// timer.
    public static Bytes erased(String type, long micros) {
        return new BytesWriter().text(type).i64(micros).text("").finish();
    }

    /// Whether an event is from [#erased].
    public static boolean isErasure(Bytes content) {
        if (content.isEmpty() || content.at(content.length() - 1) != 0) {
            return false; // most end with JSON
        }
        BytesReader in = new BytesReader(content);
        in.bytes();
        in.i64();
        return in.hasMore() && in.bytes().isEmpty();
    }

    /// The type of an event's entity.
    public static String typeOf(Bytes content) {
        return new BytesReader(content).text();
    }

    /// Decodes an event; null if it is of another type with the same key.
    public static @Nullable EntityEvent decode(EntityType type, Bytes content) {
        BytesReader in = new BytesReader(content);
        if (!in.text().equals(type.name())) {
            return null;
        }
        Instant time = LogTime.instant(in.i64());
        if (!in.hasMore() || isErasure(content)) {
            return new EntityEvent.TimerFired(time);
        }
        String message = in.text();
        EntityType.Handler handler = type.handlers().get(message);
        if (handler == null) {
            throw type.unknown(message);
        }
        return new EntityEvent.Written(
                time,
                handler.messages().<Write<?>>decode(in.bytes()),
                handler.replies().decode(in.bytes()));
    }
}
