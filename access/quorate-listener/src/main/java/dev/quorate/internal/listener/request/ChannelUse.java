package dev.quorate.internal.listener.request;

/// The arguments for which a user needs the right to a channel.
public enum ChannelUse {
    NONE,
    FIRST,
    ALL,
    /// All, and they are patterns, which a rule must name literally.
    PATTERNS
}
