package dev.quorate.internal.remote;

import dev.quorate.types.Bytes;

/// A change of a watched key, for a client. Only a write has a message and a reply.
///
/// @param message the simple name of the message's class
public record RemoteEvent(Kind kind, long logMicros, String message, Bytes json, Bytes reply) {
    /// What has changed the key. The names, in lower case, are part of the protocol.
    public enum Kind {
        WRITE,
        TIMER,
        /// A command of a service has thrown, and may have changed its key.
        FAILED
    }

    static RemoteEvent of(Kind kind, long logMicros) {
        return new RemoteEvent(kind, logMicros, "", Bytes.EMPTY, Bytes.EMPTY);
    }
}
