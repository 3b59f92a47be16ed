package dev.quorate.service;

import dev.quorate.types.Bytes;

/// One change of a group's state, for those who watch it.
///
/// @param index the log entry that made it; several changes of one entry follow each other
/// @param stampMicros that entry's log time
/// @param key what has changed
/// @param content how, in the state machine's own format
public record Change(long index, long stampMicros, Bytes key, Bytes content) {
    private static final int OVERHEAD_BYTES = 64;

    /// Approximate memory.
    public int bytes() {
        return OVERHEAD_BYTES + key.length() + content.length();
    }
}
