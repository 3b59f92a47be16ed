package dev.quorate.kv.request;

/// What the listener for clients without cluster support does with keys in several slots.
public enum AcrossSlots {
    /// It replies `CROSSSLOT`.
    REFUSED,
    /// It divides the keys among vShards, and adds up the replies.
    JOIN_SUM,
    /// It divides them, and returns the values in the order of the keys.
    JOIN_VALUES,
    /// It divides them, and replies `OK`.
    JOIN_OK,
    /// It copies the value of the first key to the second.
    COPY,
    /// It copies the value and deletes the first key.
    RENAME,
    /// The same, unless the second key exists.
    RENAME_IF_ABSENT
}
