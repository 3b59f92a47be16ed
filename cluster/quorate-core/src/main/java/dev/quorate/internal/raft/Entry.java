package dev.quorate.internal.raft;

import dev.quorate.types.Bytes;
import dev.quorate.types.LogPosition;

/// One entry of a group's log.
///
/// @param term the term whose leader appended it
/// @param index position in the log; the first entry has index 1
/// @param stampMicros log time in microseconds since the epoch; strictly increasing along a log
///   (rule R14), and the only clock that state machines may use
/// @param payload the command, or empty
public record Entry(long term, long index, long stampMicros, Kind kind, Bytes payload) {
    /// Kind of entry. The numbers are used on disk and in messages: only add new ones.
    public enum Kind {
        /// The first entry of a leader's term (thesis §6.4): commits the entries before it.
        NOOP,
        /// A client's command.
        COMMAND,
        /// Advances log time, for state machines that wait for it.
        TICK,
        /// A [Configuration], encoded: in force from the moment it is in the log (thesis §4.1).
        CONFIGURATION,
        /// A client's command that is applied once even if it is sent repeatedly (thesis §6.3).
        SESSION_COMMAND,
    }

    private static final int OVERHEAD_BYTES = 48;

    public Entry {
        if (term <= 0 || index <= 0) {
            throw new IllegalArgumentException(
                    "invalid position of an entry: " + term + "/" + index);
        }
    }

    /// The entry's position.
    public LogPosition position() {
        return new LogPosition(term, index);
    }

    /// Approximate size of the entry in memory and on disk, in bytes.
    public int sizeBytes() {
        return OVERHEAD_BYTES + payload.length();
    }
}
