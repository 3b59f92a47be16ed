package dev.quorate.check;

import java.util.Locale;

/// What a digest covers. The order is part of the format: append only.
public enum Aspect {
    /// The results of log entries.
    RESULTS,
    /// The rows of the state machine.
    DATA,
    /// The rows that record whether the group owns a vShard, and the steps of its move.
    OWNERSHIP,
    /// Which session writes were applied.
    SESSIONS;

    /// The name in messages.
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
