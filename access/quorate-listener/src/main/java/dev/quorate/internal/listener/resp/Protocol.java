package dev.quorate.internal.listener.resp;

/// Protocol versions of a connection.
public enum Protocol {
    /// The version of every connection until the client sends `HELLO 3`.
    RESP2,
    /// The version with maps and a separate null.
    RESP3,
}
