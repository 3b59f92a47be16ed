package dev.quorate.internal.listener.request;

/// Size class of a reply, for which the server reserves memory before it executes the command.
public enum ReplySize {
    /// At most a number or status for each argument.
    NUMBERS,
    /// One value or element.
    ONE_VALUE,
    /// One element, or many if a count follows the key.
    ONE_OR_COUNT,
    /// One step of a scan.
    PAGE,
    /// Up to the limit for replies.
    MANY_VALUES
}
