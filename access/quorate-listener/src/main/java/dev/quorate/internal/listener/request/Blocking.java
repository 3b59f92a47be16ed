package dev.quorate.internal.listener.request;

/// What a command waits for if it finds no element.
public enum Blocking {
    /// It does not wait.
    NEVER,
    /// An element of any key; the timeout is the last argument.
    ON_ANY_KEY,
    /// An element of its first key; the timeout is the last argument.
    ON_SOURCE,
    /// An element of any key; the timeout and the number of keys precede them.
    ON_COUNTED_KEYS,
    /// An entry of any stream, if it has the option `BLOCK`.
    ON_STREAMS
}
