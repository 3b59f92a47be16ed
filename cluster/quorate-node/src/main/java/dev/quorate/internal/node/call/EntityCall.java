package dev.quorate.internal.node.call;

import dev.quorate.api.Outcome;
import dev.quorate.api.StateMachineFactory;
import dev.quorate.entity.Entity;
import dev.quorate.entity.EntityException;
import dev.quorate.internal.entity.EntityType;
import dev.quorate.internal.entity.wire.EntityRequest;
import dev.quorate.internal.entity.wire.EntityResult;
import dev.quorate.message.Message;
import dev.quorate.types.Bytes;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A message on its way to an entity, and the decoding of its reply.
public record EntityCall<R extends @Nullable Object>(
        EntityType type, EntityType.Handler handler, EntityRequest.Call request) {
    /// Checks and encodes a message.
    ///
    /// @param machines what the caller's node hosts
    /// @throws EntityException if it cannot be executed
    public static <R extends @Nullable Object> EntityCall<R> of(
            StateMachineFactory machines,
            Entity<?> entity,
            String key,
            Message<R> message,
            EntityRequest.@Nullable Once once) {
        EntityType hosted = hosted(machines, entity.name());
        EntityRequest.Call request = EntityRequest.Call.of(entity.type(), key, message, once);
        if (!hosted.handlers().containsKey(request.message())) {
            throw hosted.unknown(request.message());
        }
        return new EntityCall<R>(entity.type(), entity.type().handlerOf(message), request);
    }

    /// The type with a name.
    ///
    /// @throws EntityException if the node does not host it
    public static EntityType hosted(StateMachineFactory machines, String name) {
        return hosted(machines instanceof EntityHost host ? host.types() : Map.of(), name);
    }

    /// The type with a name, among these types.
    public static EntityType hosted(Map<String, EntityType> types, String name) {
        EntityType type = types.get(name);
        if (type == null) {
            throw new EntityException(
                    EntityException.Kind.UNKNOWN_TYPE,
                    "this node hosts no entity %s%s: a type must be in Entities.of when the node starts"
                            .formatted(name, types.isEmpty() ? "" : ", only " + types.keySet()));
        }
        return type;
    }

    /// The same call within a trace.
    public EntityCall<R> traced(String context) {
        return context.isEmpty() ? this : new EntityCall<R>(type, handler, request.traced(context));
    }

    /// What all nodes must have before the message is sent.
    public RolloutGate.Need need() {
        return new RolloutGate.Need(type.name(), request.version(), handler.isWrite());
    }

    /// The reply in a result; throws the other results.
    public R reply(EntityResult result) {
        return handler.replies().decode(valueOf(type, result));
    }

    /// The encoded reply in a result; throws the other results.
    public static Bytes valueOf(EntityType type, EntityResult result) {
        return switch (result) {
            case EntityResult.Value(Bytes reply) -> reply;
            case EntityResult.Refused refused -> throw refused.toRefusal(type.formats());
            case EntityResult.Failed(EntityException cause) -> throw cause;
            case EntityResult.Unsupported(String sentence) ->
                    throw BodyScope.rejection(Outcome.Code.UNSUPPORTED, sentence);
        };
    }
}
