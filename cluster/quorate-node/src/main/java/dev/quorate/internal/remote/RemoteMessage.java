package dev.quorate.internal.remote;

import dev.quorate.entity.EntityException;
import dev.quorate.entity.EntityLimits;
import dev.quorate.internal.entity.EntityChecks;
import dev.quorate.internal.json.ClientJson;
import dev.quorate.internal.observation.TraceText;
import dev.quorate.internal.types.PrintableText;
import dev.quorate.types.Bytes;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A client's message to an entity or a service, as it has arrived.
///
/// @param type the name of the entity type or service
/// @param name the simple name of the message's class
/// @param isWrite what the client has declared, and has the right for
/// @param trace see [dev.quorate.internal.observation.TraceText]
public record RemoteMessage(
        String type, String key, String name, Bytes json, boolean isWrite, String trace) {
    /// The same message within a trace, unless the client's text for that is invalid.
    public RemoteMessage traced(String context) {
        return context.isEmpty()
                ? this
                : new RemoteMessage(type, key, name, json, isWrite, TraceText.checked(context));
    }

    /// Decodes the JSON of a message with this name.
    ///
    /// @throws RemoteError if it is none
    static <T extends @Nullable Object> T decode(ClientJson<T> format, String name, Bytes json) {
        EntityChecks.require(json, EntityLimits.VALUE_BYTES, "the message");
        try {
            return format.decode(name, json);
        } catch (IllegalArgumentException malformed) {
            throw RemoteError.malformed(
                    "the JSON is no message " + name + ": " + malformed.getMessage());
        }
    }

    /// The error for a name that the receiver does not declare.
    EntityException unknownTo(Object receiver, Set<String> known) {
        return new EntityException(
                EntityException.Kind.UNKNOWN_MESSAGE,
                "%s has no %s \"%s\", only %s"
                        .formatted(
                                receiver,
                                isWrite ? "write" : "read",
                                PrintableText.line(name),
                                known));
    }
}
